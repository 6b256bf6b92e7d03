// A value arrives as it was given, or is refused when it is given.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { exactJson, json, open, setLogger, TaskKind, typedJson } from "@ponos/ponos";
import { redis } from "./server.mjs";

const LIMIT = { timeout: 600_000 };
const SEED = BigInt(process.env.PONOS_SEED ?? 1);

async function opened(context, codec) {
  const client = await open("memory://");
  context.after(() => client.close());
  return client.pool("p", { codec });
}

let state = SEED;
function bits() {
  state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
  return state;
}
const below = (limit) => Number(bits() >> 32n) % limit;
const pick = (all) => all[below(all.length)];
const some = (draw) => Array.from({ length: below(4) }, draw);

/** A type draws its values, and restores them from plain JSON. */
const LEAVES = [
  { draw: () => BigInt.asIntN(1 + below(64), bits()), restore: BigInt },
  { draw: () => (below(1e9) + 1) * 2 ** (below(200) - 100), restore: Number },
  { draw: () => pick(["", "null", '"\0', "é😀", "\ud800", "12345678901234567890"]), restore: String },
  { draw: () => new Date(below(2e9) * 999), restore: (text) => new Date(text) },
  { draw: () => Buffer.from(some(() => below(256))), restore: (text) => Buffer.from(text, "base64") },
];

const CONTAINERS = [
  (of) => ({ draw: () => some(of.draw), restore: (all) => all.map(of.restore) }),
  (of) => ({ draw: () => new Set(some(of.draw)), restore: (all) => new Set(all.map(of.restore)) }),
  (of) => ({
    draw: () => new Map(some(() => [bits(), of.draw()])),
    restore: (all) => new Map(Object.entries(all).map(([key, each]) => [BigInt(key), of.restore(each)])),
  }),
  (left, right) => ({
    draw: () => (below(2) ? { left: left.draw() } : { right: right.draw() }),
    restore: (it) => ("left" in it ? { left: left.restore(it.left) } : { right: right.restore(it.right) }),
  }),
];

const drawType = (depth) =>
  depth ? pick(CONTAINERS)(drawType(depth - 1), drawType(depth - 1)) : pick(LEAVES);

test("drawn values of drawn types arrive as they were given", LIMIT, async (context) => {
  for (let types = 0; types < 28; types++) {
    const type = drawType(types % 4);
    const pool = await opened(context, typedJson(type.restore));
    const worker = await pool.work({
      echo: (job) => job.payload,
      follow: async (job) => (await job.results())[0],
    });
    for (const given of Array.from({ length: 5 }, type.draw)) {
      const first = await pool.enqueue("echo", given);
      const second = await pool.enqueue("follow", type.draw(), { after: [first.id] });
      assert.deepEqual(await second.result(), given, `PONOS_SEED=${SEED}`);
    }
    await worker.close();
  }
});

test("typedJson refuses what its function does not restore", LIMIT, async (context) => {
  const pool = await opened(
    context,
    typedJson((plain) => plain),
  );
  for (const part of [new Date(0), 1n, new Map(), new Set([1]), [undefined], new Uint8Array(1), Number.NaN])
    await assert.rejects(pool.enqueue("a", { part }), { name: "TypeError", message: /"part"/ });
  assert.deepEqual(await (await pool.enqueue("a", { part: undefined })).payload(), {});
});

test("json refuses what it would lose, and warns once of what it changes", LIMIT, async (context) => {
  const warnings = [];
  setLogger(({ target, message }) => target === "ponos" && warnings.push(message), "warn");
  const client = await open("memory://");
  context.after(() => client.close());
  const pool = await client.pool("p", { codec: json() });
  const exact = await client.pool("p", { codec: exactJson() });
  await (await pool.enqueue("a", { plain: [1e18, null, " 9007199254740993"], absent: undefined })).payload();
  for (const part of [new Map([[1, 2]]), new Set([1])])
    await assert.rejects(pool.enqueue("a", [{ part }]), TypeError);
  assert.deepEqual(warnings, []);

  const dated = await pool.enqueue("a", [new Date(0), new Date(0)]);
  assert.equal((await dated.payload())[0], "1970-01-01T00:00:00.000Z");
  await pool.task((await exact.enqueue("a", 2n ** 53n + 1n)).id).payload();
  await pool.work({ set: () => new Set([1]) });
  assert.deepEqual(await (await pool.enqueue("set", 0)).result(), {});
  assert.match(warnings.join("\n"), /^a Date .*\na whole number .*\na Set .*$/);
});

for (const codec of [json, exactJson]) {
  test(`a resident may change what ${codec.name} gives it, also after a move`, LIMIT, async (context) => {
    async function cart(job) {
      const items = job.kept ?? job.payload;
      for await (const message of job) {
        items.push(message.pop());
        job.keep(items);
        job.answer(items);
      }
    }
    const pool = await opened(context, codec());
    await pool.dispatch("cart", "ann", []);
    for (const items of [["pen"], ["pen", "ink"]]) {
      const worker = await pool.work({ cart });
      assert.deepEqual(await pool.ask("ann", items.slice(-1), 60_000), items);
      await worker.close();
    }
  });
}

test("a worker declines what it cannot read, and may return another type", LIMIT, async (context) => {
  const declined = new Promise((resolve) =>
    setLogger(({ message }) => /declines/.test(message) && resolve()),
  );
  const client = await open("memory://");
  context.after(() => client.close());
  const newer = await client.pool("p", { codec: json() });
  const pool = await client.pool("p", { codec: typedJson(({ user }) => ({ user: BigInt(user) })) });
  await pool.work({ greet: (job) => `hello ${job.payload.user}` }, { onError() {} });
  const task = await newer.enqueue("greet", { user: "ann" }, { retries: 1, retryAfterMs: 1 });
  await assert.rejects(task.result(), /cannot read/);
  await declined;
  assert.equal(await (await pool.enqueue("greet", { user: 7n })).result(), "hello 7");
});

test("a kind with codecs of its own restores its values on a pool without types", LIMIT, async (context) => {
  const declined = new Promise((resolve) =>
    setLogger(({ message }) => /declines/.test(message) && resolve()),
  );
  const pool = await opened(context, json());
  pool.use({
    enqueue: ({ options }, next) => next({ ...options, priority: 9 }),
    handle: (_, next) => next(),
  });
  const ids = typedJson((all) => new Set(all.map(BigInt)));
  const wrap = new TaskKind("wrap", { payload: typedJson(BigInt), result: ids });
  const follow = async (job) => (await wrap.results(job))[0].has(7n);
  await pool.work({ ...wrap.handler((id) => new Set([id])), follow }, { onError() {} });
  const task = await wrap.enqueue(pool, 7n);
  assert.deepEqual([await task.result(), (await task.info()).priority], [new Set([7n]), 9]);
  assert.equal(await (await pool.enqueue("follow", 0, { after: [task.id], retries: 0 })).result(), true);
  await pool.enqueue("wrap", "ann");
  await declined;
});

class Money {
  #cents;
  constructor(cents) {
    this.#cents = cents;
  }
  get cents() {
    return this.#cents;
  }
}

class Price extends Money {
  toJSON() {
    return { cents: this.cents };
  }
}

test("typedJson refuses private fields that would be lost", () => {
  class Tip extends Money {}
  for (const Type of [Money, Tip]) {
    const codec = typedJson((all) => new Set(all.map((plain) => new Type(plain.cents))));
    assert.throws(() => codec.encode(new Set([new Type(5)])), { name: "TypeError", message: /toJSON/ });
  }
  const careless = typedJson((plain) => new Price(plain.amount));
  assert.throws(() => careless.encode(new Price(5)), { name: "TypeError", message: /"cents"/ });
  const codec = typedJson((plain) => new Price(plain.cents));
  assert.equal(codec.decode(codec.encode(new Price(5))).cents, 5);
});

test("a private method is no private field", () => {
  class Tag {
    name = "a";
    #shout() {
      return this.name.toUpperCase();
    }
    toString() {
      return this.#shout();
    }
  }
  assert.equal(typedJson(() => new Tag()).encode(new Tag()), '{"name":"a"}');
});

test("a result that loses private fields is stored with a warning", LIMIT, async (context) => {
  const warnings = [];
  setLogger(({ target, message }) => target === "ponos" && warnings.push(message), "warn");
  const pool = await opened(context, json());
  const pay = new TaskKind("pay", { result: typedJson((plain) => new Money(plain.cents)) });
  await pool.work(pay.handler(() => new Money(5)));
  await (await pay.enqueue(pool, 0)).result();
  assert.match(warnings.join("\n"), /a result, a signal or a message does not arrive/);
});

test("a result of another type than the pool has arrives as it is", LIMIT, async (context) => {
  const client = await open("memory://");
  context.after(() => client.close());
  const untyped = await client.pool("p", { codec: json() });
  const typed = await client.pool("p", { codec: typedJson((plain) => ({ at: new Date(plain.at) })) });
  await untyped.work({ echo: (job) => job.payload });
  const read = async (result) => typed.task((await untyped.enqueue("echo", result)).id).result();
  const at = "1970-01-01T01:00:00+01:00";
  for (const other of ["sent", 7, [], {}, { count: 3 }, { at: 3 }, { at: "gate 3" }, { at, count: 3 }])
    assert.deepEqual(await read(other), other);
  for (const own of [{ at }, { at, note: null }]) assert.deepEqual(await read(own), { at: new Date(0) });
});

test("a kind does not pass another type off as its result", LIMIT, async (context) => {
  const pool = await opened(context, json());
  await pool.work({ count: () => "many" });
  const task = await new TaskKind("count", { result: typedJson(BigInt) }).enqueue(pool, 0);
  await assert.rejects(task.result(), /cannot read/);
});

test("a wait may be endless", LIMIT, async (context) => {
  const pool = await opened(context, json());
  await pool.work({ one: () => 1 });
  for (const timeoutMs of [Number.POSITIVE_INFINITY, Number.MAX_SAFE_INTEGER])
    assert.equal(await (await pool.enqueue("one", 0)).result({ timeoutMs }), 1);
});

test("an enqueue that nobody awaits is stored, or says that it may not be", LIMIT, async (context) => {
  const { url } = await redis(context);
  const client = await open(url);
  context.after(() => client.close());
  const run = (name, end) => {
    const program = `import { open } from "@ponos/ponos";
      const client = await open(${JSON.stringify(url)});
      const pool = await client.pool("${name}");
      const pause = () => new Promise((resolve) => setTimeout(resolve, 20));
      if (${name.startsWith("late")}) pool.use({ enqueue: (_, next) => pause().then(() => next()) });
      for (let count = 0; count < 50; count++) pool.enqueue("a", new Uint8Array(100_000));
      ${end}`;
    return spawnSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" })
      .stderr;
  };
  const ends = { ends: "", closes: "await client.close();", late: "await client.close(); process.exit();" };
  for (const [name, end] of Object.entries(ends)) {
    assert.doesNotMatch(run(name, end), /may not be stored/);
    assert.equal((await (await client.pool(name)).tasks("queued", 100)).length, 50);
  }
  for (const name of ["exits", "late exit"]) assert.match(run(name, "process.exit();"), /may not be stored/);
});

test("close waits only for the middleware of what it closes", LIMIT, async (context) => {
  const [own, other] = [await open("memory://"), await open("memory://")];
  context.after(() => own.close());
  const pool = await own.pool("p", { codec: json() });
  const gate = {};
  const opens = new Promise((resolve) => Object.assign(gate, { open: resolve }));
  pool.use({ enqueue: (_, next) => opens.then(() => next()) });
  const added = new TaskKind("a", { payload: typedJson(BigInt) }).enqueue(pool, 7n);
  // A close that waits sets a timer for its limit.
  const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
  const namesake = await other.pool("p", { codec: json() });
  const unrelated = [namesake, other, await own.pool("q"), await own.scope("s").pool("p")];
  for (const each of unrelated) {
    const before = timers();
    const closed = each.close();
    assert.equal(timers(), before);
    await closed;
  }
  const same = await own.pool("p", { codec: json() });
  const before = timers();
  const closed = same.close();
  assert.equal(timers(), before + 1);
  gate.open();
  await Promise.all([added, closed]);
});

test("a resident moves to the worker that reads its message", LIMIT, async (context) => {
  const client = await open("memory://");
  context.after(() => client.close());
  const older = await client.pool("p", { codec: typedJson(BigInt) });
  const newer = await client.pool("p", { codec: json() });
  const echo = async (job) => {
    while (await job.receive()) job.answer(job.message);
  };
  for (const pool of [older, newer]) await pool.work({ echo }, { onError() {} });
  for (const key of "abcdefgh") {
    await newer.dispatch("echo", key, 1);
    assert.equal(await newer.ask(key, "text", 60_000), "text");
  }
});

test("typedJson compares what internal slots hold, or refuses it", () => {
  const at = Temporal.Instant.from("2020-01-01T00:00:00.123456789Z");
  const rounded = (text) => new Date(text).toTemporalInstant();
  assert.equal(typedJson(Temporal.Instant.from).encode(at), `"${at}"`);
  assert.throws(() => typedJson(rounded).encode(at), /would not arrive/);
  assert.throws(
    () => typedJson((all) => new Set(all.map(rounded))).encode(new Set([at])),
    /would not arrive/,
  );
  assert.throws(() => typedJson(() => new Intl.Locale("fr")).encode(new Intl.Locale("de")), /of a Locale/);
  assert.throws(() => typedJson(() => [].values()).encode([1].values()), /of an Iterator/);
  class Tagged {
    id = 1;
  }
  Object.defineProperty(Tagged.prototype, Symbol.toStringTag, { value: "Tagged" });
  assert.equal(typedJson(() => new Tagged()).encode(new Tagged()), '{"id":1}');
});

test("maps and streams warn once of what json empties, and a warning names the class", LIMIT, async () => {
  const warnings = [];
  setLogger(({ target, message }) => target === "ponos" && warnings.push(message.split(":")[0]), "warn");
  await using client = await open("memory://");
  const map = await client.map("emptied", { codec: json() });
  const stream = await client.stream("emptied", { codec: exactJson() });
  const pool = await client.pool("emptied", { codec: json() });
  await map.set("k", [{}, "{}", new Set(), new Date(0)]);
  await map.set("k", { ids: new Set([1]) });
  await map.set("k", { ids: new Set([2]) });
  assert.deepEqual(map.get("k"), { ids: {} });
  await stream.publish("t", [new Map([[1, 2]])]);
  await stream.publish("t", [1].values());
  await pool.enqueue("a", [Temporal.Now.instant(), (function* () {})()]);
  assert.deepEqual(warnings, [
    "a Set is stored as an empty object",
    "a Map is stored as an empty object",
    "an Iterator is stored as an empty object",
    "an Instant arrives as plain JSON, without its class",
    "a Generator arrives as plain JSON, without its class",
  ]);
});
