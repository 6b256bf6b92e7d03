// Serves the tarballs of a folder as the npm registry of @ponos, while a command runs: registry.mjs FOLDER npm install …
import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";

const [folder, program, ...args] = process.argv.slice(2);
const bodies = new Map();
const server = createServer((request, response) => {
  const body = bodies.get(decodeURIComponent(request.url));
  response.writeHead(body ? 200 : 404).end(body);
});
await once(server.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${server.address().port}`;

for (const file of readdirSync(folder)) {
  const path = join(folder, file);
  const tarball = readFileSync(path);
  const manifest = JSON.parse(execFileSync("tar", ["-xOf", path, "package/package.json"]));
  const { name, version } = manifest;
  const integrity = `sha512-${createHash("sha512").update(tarball).digest("base64")}`;
  const versions = { [version]: { ...manifest, dist: { tarball: `${url}/${file}`, integrity } } };
  bodies.set(`/${file}`, tarball);
  bodies.set(`/${name}`, JSON.stringify({ name, "dist-tags": { latest: version }, versions }));
}

const [status] = await once(
  spawn(program, [...args, `--@ponos:registry=${url}`], { stdio: "inherit" }),
  "exit",
);
process.exit(status ?? 1);
