// @generated from bindings-core/src/api by `make generate`: what a program can import of it.

export type { Channel, Command, Limiter, PubSub } from "./applications.js";
export { merge, type Pool, type Serving, type Stream, type Worker } from "./calls.js";
export type * from "./feeds.js";
export { connectRing, joinRing, open } from "./functions.js";
export { TaskKind, type TypedTask } from "./kinds.js";
export type { EnqueueRequest, Middleware } from "./middleware.js";
export type * from "./options.js";
export type { Txn } from "./parts.js";
export type * from "./records.js";
export type { Multistore, Ring, Store } from "./rings.js";
export type { Scope } from "./scopes.js";
export type { Job, Task } from "./tasks.js";
