// The events of sinks.

import type { Values } from "./codec.js";
import { DeliveryCalls } from "./generated/delivery_calls.js";
import type { ItemHead } from "./generated/heads.js";
import type { Deleted, Gap } from "./generated/records.js";
import type { Handle } from "./handle.js";
import { NATIVE } from "./held.js";
import { StreamEvent } from "./item.js";

/** An item of a {@link Sink}: an event to acknowledge, a gap, or a notice that the stream was deleted. */
export type SinkItem<T> = Delivery<T> | Gap | Deleted;

/**
 * An event that a sink has handed out, to be answered: with {@link ack}, {@link nack}, {@link term} or
 * {@link ackWith}. Unanswered it is delivered again when its `ackWaitMs` is over, or its sink is closed.
 *
 * *Errors* of all answers: `fenced` if it is not this consumer's any more, because it was answered before or not in
 * time, or its stream is deleted; `conflict` while an earlier answer is on its way; `closed`, `timeout`, `unavailable`
 * (see {@link PonosError.maybeApplied}); the signal's reason. *Cost*: a round trip, which all answers that meet share.
 * A cancelled answer may still count.
 */
export class Delivery<T> extends DeliveryCalls<T> {
  /** How often it has been delivered, this time included. */
  readonly count: number;
  readonly #sink: Handle;

  /** @internal */
  constructor(head: ItemHead, values: Values<T>, sink: Handle) {
    super(head, values);
    this.count = head.count;
    this.#sink = sink;
  }

  /** @internal */
  get [NATIVE](): Handle {
    return this.#sink;
  }
}

/** @internal The tickets of events. Gaps and deletions have none and are left out. The core refuses anything else. */
export function tickets(events: Iterable<SinkItem<unknown>>): unknown[] {
  const answered = [...events].filter((event) => event?.kind !== "gap" && event?.kind !== "deleted");
  return answered.map((event) => (event instanceof Delivery ? StreamEvent.ticket(event) : event));
}
