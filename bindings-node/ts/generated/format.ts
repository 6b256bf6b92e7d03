// @generated from bindings-core/src/layout.rs by `make generate`: the numbers of what crosses the border.

/** Names the description that this package is made of. */
export const SCHEMA = "94b1ecf871b08a6e";

// What the byte in front of a value says that it is.
export const BYTES = 6;
export const COUNT = 12;
export const FALSE = 1;
export const FLOAT = 4;
export const LARGE = 14;
export const LIST = 9;
export const MANY = 7;
export const NIL = 0;
export const OBJECT = 10;
export const OTHER = 15;
export const RECORD = 11;
export const TEXT = 5;
export const TIME = 13;
export const TRUE = 2;
export const UNSIGNED = 7;
export const VALUE = 8;
export const WHOLE = 3;

/** How deep arguments are in lists at most: a header of a message of a step. */
export const DEEP = 8;

/** How many decoded values are kept of a map at most: one more, and all are forgotten. */
export const MOST_DECODED = 65536;

/** As a `max`, it lets the core choose how many items are fetched ahead of the program. */
export const READ_AHEAD = 2147483646;

/** The size of a ticket, which stands behind the head of an item. Its bytes mean something to the core alone. */
export const TICKET = 32;

/** The operations that give a pool work. */
export const OPERATIONS_ADDING_WORK = new Set([
  "pool.enqueue",
  "pool.enqueue_many",
  "pool.enqueue_batch",
  "pool.enqueue_batch_with",
  "pool.dispatch",
  "pool.notify",
  "pool.enqueue_and_notify",
  "task.notify",
  "task.notify_once",
  "task.run_again",
]);
