// The producer of story.py on a driver of Node: node producer.mjs pg|drizzle|knex|postgres|prisma

import assert from "node:assert/strict";
import { once } from "node:events";
import { context, propagation, ROOT_CONTEXT } from "@opentelemetry/api";
import { NodeTracerProvider } from "@opentelemetry/sdk-trace-node";
import { json, open, submit, TaskKind, typedJson, viaDrizzle } from "@ponos/ponos";
import { instrument, send } from "@ponos/ponos/otel";
import pg from "pg";

const url = process.env.DATABASE_URL;
const INSERT = "INSERT INTO orders (item) VALUES ($1)";
const PLAIN = "SELECT ponos.enqueue('shop', 'receipt', jsonb_build_object('item', $1::text))";

/** Each gives `transaction`, whose body gets the connection for Ponos, the driver's own `execute`, and `transaction` for a savepoint. */
const drivers = {
  async pg() {
    const connection = new pg.Client(url);
    await connection.connect();
    const between = (begin, commit, rollback) => async (body) => {
      await connection.query(begin);
      try {
        await body(tx);
        await connection.query(commit);
      } catch (error) {
        await connection.query(rollback);
        throw error;
      }
    };
    const execute = (text, item) => connection.query(text, [item]);
    const tx = { connection, execute, transaction: between("SAVEPOINT s", "RELEASE s", "ROLLBACK TO s") };
    return { transaction: between("BEGIN", "COMMIT", "ROLLBACK"), end: () => connection.end() };
  },

  async knex() {
    const db = (await import("knex")).default({ client: "pg", connection: url });
    const wrap = (tx) => ({
      connection: tx,
      execute: (text, item) => tx.raw(text.replace("$1", "?"), [item]),
      transaction: (body) => tx.transaction((inner) => body(wrap(inner))),
    });
    return { ...wrap(db), end: () => db.destroy() };
  },

  async postgres() {
    const sql = (await import("postgres")).default(url);
    const wrap = (tx) => ({
      connection: tx,
      execute: (text, item) => tx.unsafe(text, [item]),
      transaction: (body) => (tx.savepoint ?? tx.begin)((inner) => body(wrap(inner))),
    });
    return { ...wrap(sql), end: () => sql.end() };
  },

  async drizzle() {
    const { sql } = await import("drizzle-orm");
    const db = (await import("drizzle-orm/node-postgres")).drizzle(url);
    const wrap = (tx) => ({
      connection: viaDrizzle(tx, sql),
      execute(text, item) {
        const [before, after] = text.split("$1");
        return tx.execute(sql`${sql.raw(before)}${item}${sql.raw(after)}`);
      },
      transaction: (body) => tx.transaction((inner) => body(wrap(inner))),
    });
    await assert.rejects(invoice.enqueueIn(db, shop, { item: "", day }), /from viaDrizzle/);
    assert.throws(() => viaDrizzle(db), /the function sql of drizzle-orm/);
    return { ...wrap(db), end: () => db.$client.end() };
  },

  async prisma() {
    const { PrismaPg } = await import("@prisma/adapter-pg");
    const { PrismaClient } = await import("@prisma/client");
    const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
    const wrap = (tx) => ({
      connection: tx,
      execute: (text, item) => tx.$executeRawUnsafe(text, item),
      transaction: (body) => tx.$transaction((inner) => body(wrap(inner)), { timeout: 180_000 }),
    });
    return { ...wrap(prisma), end: () => prisma.$disconnect() };
  },
};

new NodeTracerProvider().register();
const client = await open(url);
const shop = instrument(await client.pool("shop", { codec: json() }));
const orders = await client.stream("orders", { codec: json() });
// The codec of the pool would refuse a date.
const withDay = typedJson((plain) => ({ ...plain, day: new Date(plain.day) }));
const invoice = new TaskKind("invoice", { payload: withDay, result: withDay });
const day = new Date("2030-01-02");
const undo = new Error("undo");
const tasks = new Map();

async function place({ connection, execute }, item) {
  await execute(INSERT, item);
  await execute(PLAIN, item);
  await send(orders, (headers) =>
    submit(connection, orders.publishStatement("placed", { item }, { headers })),
  );
  await submit(connection, shop.task("t.cart").signalStatement(item, { item }));
  const options = { priority: 7, signal: new AbortController().signal };
  tasks.set(item, await invoice.enqueueIn(connection, shop, { item, day }, options));
}

async function placeAndUndo(outer, item) {
  const body = async (tx) => {
    await place(tx, item);
    throw undo;
  };
  await assert.rejects(outer.transaction(body), undo);
}

async function refuseWrongArguments({ connection }) {
  const order = { item: "wrong", day };
  for (const wrong of [undefined, null, url, {}, shop])
    await assert.rejects(invoice.enqueueIn(wrong, shop, order), /^TypeError: the connection must have query/);
  const unawaited = shop.enqueueStatement("invoice", {});
  await assert.rejects(
    submit(connection, unawaited),
    /^TypeError: submit takes a connection and a statement/,
  );
  await assert.rejects(invoice.enqueueIn(connection, shop, order, { priority: 300 }), /priority/);
  await assert.rejects(invoice.enqueueIn(connection, shop, order, { signal: AbortSignal.abort(undo) }), undo);
}

const db = await drivers[process.argv[2]]();
await context.with(propagation.extract(ROOT_CONTEXT, { traceparent: process.env.TRACEPARENT }), async () => {
  await db.transaction(refuseWrongArguments);
  await db.transaction((tx) => place(tx, "committed"));
  assert.deepEqual((await tasks.get("committed").result()).day, day);
  await placeAndUndo(db, "rolled back");
  await db.transaction(async (tx) => {
    await place(tx, "before");
    await placeAndUndo(tx, "undone");
    await tx.transaction((inner) => place(inner, "released"));
  });
  await db.transaction(async (tx) => {
    await place(tx, "slow");
    console.log("paused");
    await once(process.stdin.resume(), "end");
  });
});
await db.end();
await client.close();
