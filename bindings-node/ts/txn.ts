// Transactions on one map, and steps on several maps and streams.

import type { Stream } from "./calls.js";
import type { Values } from "./codec.js";
import { bindEdits } from "./deprecated.js";
import { type Message, messages } from "./given.js";
import { ADD, type Handle, Held, NATIVE, PARTS, VALUES } from "./held.js";
import type { Txn } from "./parts.js";
import { type CallOptions, call } from "./queue.js";

/** The operations of a transaction. */
export abstract class Parts<T> extends Held<T> {
  /** @internal The conditions, and the operations of the two branches. */
  readonly [PARTS]: [unknown[][], unknown[][], unknown[][]] = [[], [], []];
  #branch: 1 | 2 = 1;

  /** @internal */
  constructor(native: Handle, values: Values<T>) {
    super(native, values);
    bindEdits(this);
  }

  /** From here on, operations are for the case that a condition does not hold. */
  otherwise(): this {
    this.#branch = 2;
    return this;
  }

  /** @internal */
  [ADD](...part: unknown[]): this {
    this[PARTS][this.#branch].push(part);
    return this;
  }
}

/**
 * What is done to maps and streams in one step, all or nothing; nothing happens before {@link commit}, or before an event
 * is acknowledged with it ({@link Delivery.ackWith}). They are of one scope, that of the event: see {@link Client.scope}.
 * What is wrong with it is told then.
 */
export class Step {
  /** @internal */
  readonly [PARTS]: unknown[][] = [];

  /**
   * Writes to a map what a transaction says, which is not committed by itself; its conditions are conditions of the
   * step, and it has no `otherwise`. Once for each map.
   */
  map<T>(txn: Txn<T>): this {
    this[PARTS].push([txn[NATIVE], ...txn[PARTS]]);
    return this;
  }

  /** Publishes to a stream, one after the other. Once for each stream. */
  publish<T>(stream: Stream<T>, ...events: Message<T>[]): this {
    this[PARTS].push([stream[NATIVE], messages(events, stream[VALUES])]);
    return this;
  }

  /**
   * Does it, without an event.
   *
   * *Errors*: `invalid` if it is empty, leaves its scope, has a bad part or over 1,000 parts; `conflict` if a condition does not hold:
   * nothing has changed then; those of its parts. *Consistency*: when it resolves, the maps show it here, and nobody
   * ever sees a part of it alone at the engine. *Cost*: one round trip.
   *
   * @example
   * await new Step().map(stock.txn().incr("pen", -1)).publish(sales, { topic: "sold", payload: "pen" }).commit();
   */
  async commit(options?: CallOptions): Promise<void> {
    await call(undefined, "step.commit", [this[PARTS]], options);
  }
}
