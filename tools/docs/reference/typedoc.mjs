// The settings of TypeDoc, for tools/docs/reference.sh. That copies this file into the package.

import { Converter, ReflectionKind } from "typedoc";

/** Names the modules after the package, and shows the options of a call beside that call. */
function arrange(app) {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const module of project.getReflectionsByKind(ReflectionKind.Module)) {
      module.name = module.name === "index" ? "ponos" : `ponos/${module.name}`;
    }
    for (const type of project.getReflectionsByKind(ReflectionKind.Interface)) {
      if (type.name.endsWith("Options")) type.comment?.modifierTags.add("@expand");
    }
  });
}

/** @type {import("typedoc").TypeDocOptions} */
export default {
  entryPoints: ["dist/index.d.ts", "dist/otel.d.ts"],
  tsconfig: "tsconfig.json",
  plugin: [arrange],
  readme: "none",
  includeVersion: true,
  disableSources: true,
  excludeExternals: true,
  logLevel: "Warn",
  treatWarningsAsErrors: true,
  // Signatures use these helper types, and programs have no need to name them.
  intentionallyNotExported: ["CodecOf", "Named", "PayloadOf", "Received", "StreamOf"],
  validation: { notDocumented: true },
};
