// Which classes of errors this process has, and where they are declared. Only V8's inspector knows. Its session opens no port.

import type { Session } from "node:inspector";
import { createRequire } from "node:module";

/** The inspector reaches a value only by an expression, so it lies here for a moment. */
const SLOT = "ponos.inspected";

type Post = <A>(method: string, parameters: object) => A;

/** Nothing if the runtime has no such inspector, or does not permit its use. */
function inspect<A>(value: object, ask: (post: Post, objectId: string) => A): A | undefined {
  let session: Session | undefined;
  const post: Post = <R>(method: string, parameters: object): R => {
    let answer: object | undefined;
    // A session of the same thread answers at once.
    session?.post(method, parameters, (_, result) => {
      answer = result;
    });
    if (answer === undefined) throw new Error(`the inspector has not answered ${method}`);
    return answer as R;
  };
  try {
    session = new (createRequire(process.execPath)("node:inspector").Session)() as Session;
    session.connect();
    Reflect.set(globalThis, Symbol.for(SLOT), value);
    const expression = `globalThis[Symbol.for("${SLOT}")]`;
    return ask(
      post,
      post<{ result: { objectId: string } }>("Runtime.evaluate", { expression }).result.objectId,
    );
  } catch {
    return undefined;
  } finally {
    Reflect.deleteProperty(globalThis, Symbol.for(SLOT));
    session?.disconnect();
  }
}

/** @internal The script, line and column of a class. They mean nothing to another process. */
export function locationOf(kind: object): string | undefined {
  type Properties = { internalProperties: { name: string; value: { value: object } }[] };
  return inspect(kind, (post, objectId) => {
    const found = post<Properties>("Runtime.getProperties", { objectId, ownProperties: true });
    const location = found.internalProperties.find(({ name }) => name === "[[FunctionLocation]]");
    return location && Object.values(location.value.value).join(":");
  });
}

/** @internal The prototypes of all subclasses of `Error`. It walks the heap, which takes about as long as a full collection. */
export function errorPrototypes(): object[] | undefined {
  return inspect(Error.prototype, (post, prototypeObjectId) => {
    const { objects } = post<{ objects: { objectId: string } }>("Runtime.queryObjects", {
      prototypeObjectId,
    });
    const functionDeclaration = `function () { globalThis[Symbol.for("${SLOT}")] = this; }`;
    post("Runtime.callFunctionOn", { objectId: objects.objectId, functionDeclaration });
    const found: object[] = Reflect.get(globalThis, Symbol.for(SLOT));
    return found.filter(
      (each) => Object.getOwnPropertyDescriptor(each, "constructor")?.value?.prototype === each,
    );
  });
}
