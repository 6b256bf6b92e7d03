// The systems that are compared, each as a program with the roles that README.md describes.
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const here = fileURLToPath(new URL(".", import.meta.url));
const root = join(here, "..", "..");
const installed = process.env.PONOS_INSTALLED ?? join(root, "target", "installed");
const peers = join(root, "target", "peers");

/** Copies the program to where its package is found: an import is looked for upwards from the file that has it. */
function node(name, folder) {
  cpSync(join(here, "node"), join(folder, "bench-queues"), { recursive: true });
  return [process.execPath, join(folder, "bench-queues", "roles.mjs"), name];
}

/** Builds the program in a module that has its package. */
function go(name, cwd, env = process.env) {
  const program = join(peers, `queues-${name}`);
  const files = ["roles", name].map((file) => join(here, "go", `${file}.go`));
  mkdirSync(peers, { recursive: true });
  execFileSync("go", ["build", "-o", program, ...files], { cwd, env, stdio: ["ignore", 2, 2] });
  return [program];
}

function ours(language) {
  const folder = join(installed, language);
  if (!existsSync(folder)) throw new Error(`${folder} is missing; make package brings it`);
  return folder;
}

function bullmq() {
  const install = ["install", "--prefix", peers, "--no-audit", "--no-fund", "--loglevel=error"];
  if (!existsSync(join(peers, "node_modules", "bullmq")))
    execFileSync("npm", [...install, "bullmq@6", "ioredis"], { stdio: ["ignore", 2, 2] });
  return node("bullmq", peers);
}

function ponosGo() {
  const { GOPROXY, GOFLAGS, GONOSUMDB, ...env } = process.env; // they would override the file
  return go("ponos", ours("go"), { ...env, GOENV: join(ours("go"), "goenv") });
}

/** By their names in the results. `prepare` returns the command of the program. */
export const SYSTEMS = {
  "ponos node": { language: "node", prepare: () => node("ponos", ours("node")) },
  bullmq: { language: "node", prepare: bullmq },
  "ponos go": { language: "go", prepare: ponosGo },
  asynq: { language: "go", prepare: () => go("asynq", join(root, "benches", "peers", "asynq")) },
};
