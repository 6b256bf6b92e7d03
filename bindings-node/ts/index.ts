/**
 * Ponos: the same primitives for distributed programs in Node, Python, Go and Rust.
 *
 * A **map** is replicated: every process reads its own copy with no round trip, writes are atomic operations,
 * and changes arrive in order, with data, without gaps. A **stream** is a log of events: readers see all of it, and
 * sinks share the work and answer for each event. The same program runs in memory, on SQLite, Postgres or Redis,
 * by changing a URL.
 *
 * @example
 * import { json, open } from "@ponos/ponos";
 *
 * const client = await open("memory://"); // redis://host:6379 runs the same program
 * const prices = await client.map("prices", { codec: json<number>() });
 * await prices.set("btc", 64_000); // when it resolves, get() here shows it
 * prices.get("btc"); // 64000
 *
 * const orders = await client.stream("orders", { codec: json<{ id: number }>() });
 * await using billing = await orders.sink("billing");
 * await orders.publish("created", { id: 7 });
 * for await (const event of billing) {
 *   if (event.kind === "event") await event.ack();
 *   break; // gives back what is not acknowledged
 * }
 * await client.close();
 *
 * @packageDocumentation
 */

export type { CheckpointOptions } from "./checkpoint_codecs.js";
export type { Client } from "./client.js";
export { type BytesCodec, bytes, type Codec, json, str, type TextCodec, text } from "./codec.js";
export type { Changed, Conditions, PublishConditions, ReadFrom, RemoveEvent } from "./deprecated_types.js";
export { type SqlConnection, submit, viaDrizzle } from "./drivers.js";
export type { EnqueueRequest } from "./enqueuing.js";
export { type ErrorCode, PonosError, TaskCancelledError } from "./error.js";
export { exactJson } from "./exact.js";
export type { Feed, Opening } from "./feed.js";
export * from "./generated/exports.js";
export type * from "./given.js";
export type { CommandHandler, Handler, HandlerContext, Invocation, TaskHandler } from "./handling.js";
export type { StreamEvent, StreamItem } from "./item.js";
export type { KindCodecs } from "./kind_codecs.js";
export { type LogLevel, type LogRecord, setLogger } from "./log.js";
export { type ManyHandler, many } from "./many.js";
export type { PonosMap, Status } from "./map.js";
export type { Middleware } from "./middleware.js";
export type { OnceOptions } from "./once.js";
export type * from "./option_values.js";
export { type CallOptions, version } from "./queue.js";
export { SignalKind } from "./signal_kind.js";
export type { Delivery, SinkItem } from "./sink.js";
export type { Snapshot } from "./snapshot.js";
export { Step } from "./step.js";
export { typedJson } from "./typed.js";
