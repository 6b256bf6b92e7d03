// The Node driver of the scenarios: does what requests say with the installed package, and asserts nothing.
//
// Requests and answers are JSON lines, as tests/programs/conductor/src/driver/session.rs describes them. An operation is called by its name, so a
// new one needs nothing here.

import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import * as ponos from "@ponos/ponos";

const codecs = { bytes: ponos.bytes, json: ponos.json(), text: ponos.text };
/** Numbers that a double cannot hold come and go as bigints. */
const exact = ponos.exactJson();

/** What requests have made, and what handlers were given, by name. */
const objects = new Map();

/** What waits for the next item of an iterator: what came too late is the first that the next request gets. */
const waiting = new Map();

/** What JavaScript has another name for. */
const others = { contains: "has", len: "size", time_left: "timeLeftMs", ttl: "ttlMs" };
const camel = (name) => others[name] ?? name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

const say = (what) => process.stdout.write(`${exact.encode(what)}\n`);

/** What JSON has for it. */
function show(of) {
  if (of === undefined) return null;
  if (of instanceof Uint8Array) return { hex: Buffer.from(of).toString("hex") };
  if (of === null || typeof of !== "object" || of instanceof Date) return of;
  if (Symbol.iterator in of) return Array.from(of, show);
  if ("late" in of) return { ...show(of.item), stream: of.stream, late: of.late };
  return Object.fromEntries(Object.entries(of).map(([name, value]) => [name, show(value)]));
}

/** What JSON stands for. */
function read(given) {
  if (Array.isArray(given)) return given.map(read);
  if (given === null || typeof given !== "object") return given;
  if ("hex" in given) return Buffer.from(given.hex, "hex");
  if ("bigint" in given) return BigInt(given.bigint);
  if ("object" in given) return objects.get(given.object);
  if ("handler" in given) return (of, { signal }) => handle(given.handler, of, signal);
  if ("do" in given) return call(given);
  const fields = Object.entries(given).map(([name, value]) => [name, read(value)]);
  return Object.fromEntries(fields);
}

/** Handlers fail because they are told to. */
console.error = () => {};

/** A handler: it ends as a request says. */
function handle(by, given, signal) {
  const call = `${by}/${objects.size}`;
  objects.set(call, given);
  return new Promise((resolve, reject) => {
    objects.set(`${call}/end`, { resolve, reject });
    signal.addEventListener("abort", () => reject(signal.reason));
    say({ called: call, event: "topic" in given ? show(given) : null });
  });
}

/** Arguments without options if none are given. */
function given(args) {
  const options = args.at(-1);
  if ("codec" in options) options.codec = codecs[options.codec];
  return Object.keys(options).length > 0 ? args : args.slice(0, -1);
}

/** What JavaScript has a form of its own for. */
const forms = {
  "call.end": (call, result, failure) =>
    failure === null ? call.resolve(result ?? undefined) : call.reject(new Error(failure)),
  step: () => new ponos.Step(),
};

/** The next item, which requests name by its number; none at the end. */
async function next(of, { as, within_ms: within }) {
  const item = waiting.get(of) ?? of.next();
  waiting.set(of, item);
  const got = await Promise.race([item, setTimeout(within, "late", { ref: false })]);
  if (got === "late") throw Object.assign(new Error("nothing came in time"), { kind: "timeout" });
  waiting.delete(of);
  if (got.done) return [];
  if (got.value.kind === "event") objects.set(`${as}/${got.value.seq}`, got.value);
  return [got.value];
}

/** Calls the method of an object, or a function of the package. */
function call({ do: operation, on, args }) {
  const [of, list] = [read(on) ?? ponos, given(read(args))];
  if (forms[operation]) return forms[operation](of, ...list);
  const name = camel(operation.split(".").at(-1));
  return typeof of[name] === "function" ? of[name](...list) : of[name];
}

async function run(request) {
  if (request.within_ms) return next(read(request.on), request);
  const done = await call(request);
  if (!request.as) return done;
  objects.set(request.as, done);
  return null;
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, ...request } = exact.decode(line);
  run(request).then(
    (ok) => say({ id, ok: show(ok) }),
    ({ kind = "invalid", message, maybeApplied = false }) =>
      say({ id, error: { kind, message, maybeApplied } }),
  );
}
process.exit(0);
