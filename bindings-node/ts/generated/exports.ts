// @generated from bindings-core/src/api by `make generate`: the generated names that a program can import.

export type { Channel } from "./channel.js";
export type { Command } from "./command.js";
export type * from "./feeds.js";
export { connectRing, joinRing, merge, open } from "./functions.js";
export type * from "./handler_options.js";
export type { Job } from "./job.js";
export { TaskKind, type TypedTask } from "./kinds.js";
export type { Limiter } from "./limiter.js";
export type { Multistore } from "./multistore.js";
export type * from "./options.js";
export type { Pool } from "./pool.js";
export type { PubSub } from "./pubsub.js";
export type * from "./records.js";
export type { Ring } from "./ring.js";
export type { Scope } from "./scope.js";
export type { Serving } from "./serving.js";
export type { Store } from "./store.js";
export type { Stream } from "./stream.js";
export type { Task } from "./task.js";
export type { Txn } from "./txn.js";
export type * from "./words.js";
export type { Worker } from "./worker.js";
