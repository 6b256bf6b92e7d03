// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import type { Values } from "../codec.js";
import { unpackEvents } from "../event.js";
import { Feed, LEFT } from "../feed.js";
import type { Handle } from "../handle.js";
import { NATIVE } from "../held.js";
import { StreamEvent, type StreamItem, unpackItems } from "../item.js";
import { type CallOptions, call, read } from "../queue.js";
import { Delivery, type SinkItem, tickets } from "../sink.js";
import * as records from "./records.js";

/** An item of one of several streams. */
export interface Merged<T> {
  /** The number of its stream, in the order in which the streams were given, from 0. */
  readonly stream: number;
  /** Whether it came too late: an event that belongs after it was already returned. */
  readonly late: boolean;
  /** The item. */
  readonly item: StreamItem<T>;
}

/**
 * The changes of a map, in order, with their data and without gaps, until the map or the watcher is closed.
 *
 * It records changes from the moment it is created, not from the first read. If the program is slow and more
 * than `watchQueue` events wait, events of the same key are merged into one. No change is lost silently.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a
 * call waits for items, the process stays alive.
 */
export class Watcher<T> extends Feed<records.MapEvent<T>> {
  /** @internal */
  constructor(native: Handle, values: Values<T>, signal?: AbortSignal) {
    super(native, { kind: "watch", unpack: (data: Uint8Array) => unpackEvents(data, values), signal });
  }
}

/**
 * A subscriber's queue of messages and gaps. A payload that the codec cannot read is an error of that
 * message alone. It ends when it is closed, or its peer has ended.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a
 * call waits for items, the process stays alive.
 */
export class Subscription<T> extends Feed<records.TopicEvent<T>> {
  /** @internal */
  constructor(native: Handle, values: Values<T>, signal?: AbortSignal) {
    super(native, {
      kind: "subscription",
      unpack: (data: records.TopicEventFields[]) => data.map((each) => records.topicEvent(each, values)),
      signal,
    });
  }

  /**
   * Unsubscribes. Unread messages go to the other members of its queue group, or are dropped. A second call
   * does nothing.
   */
  override async close(): Promise<void> {
    super.close();
    await call(this[NATIVE], "subscription.close", []);
  }
}

/**
 * A consumer of a group. The consumers of a group share the events of a stream. Acknowledge each event, or
 * give it back. Gaps and deletions, as a reader gets them, need no answer.
 *
 * The `ackWaitMs` of an event begins when the program gets it, not when it is prefetched. Closing the sink
 * gives all events that are not acknowledged to other consumers at once. If the engine cannot be reached for
 * most of its `leaseMs`, the sink delivers nothing: by then other consumers may have its events.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a
 * call waits for items, the process stays alive.
 */
export class Sink<T> extends Feed<SinkItem<T>> {
  /** @internal */
  constructor(native: Handle, values: Values<T>, signal?: AbortSignal) {
    super(native, {
      kind: "sink",
      unpack: (data: Uint8Array) => unpackItems(data, (head) => new Delivery(head, values, native)),
      signal,
    });
  }

  /**
   * Acknowledges several events. When this returns, none of them is delivered again. Gaps and deletions among
   * them are ignored.
   *
   * *Errors*: the first error, if there is one; the other events are acknowledged anyway.
   * *Cost*: one round trip for all.
   *
   * @example
   * for await (const events of billing.batches(100)) await billing.ack(events);
   */
  async ack(events: Iterable<SinkItem<T>>, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "sink.ack", [tickets(events)], options);
  }

  /**
   * Leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged go to
   * other consumers at once. A second call does nothing.
   *
   * *Errors*: `timeout` or `unavailable` if the engine cannot be reached; then others get the events after its
   * `leaseMs`.
   */
  override async close(): Promise<void> {
    super.close();
    await call(this[NATIVE], "sink.close", []);
  }
}

/**
 * Every event of a stream from its start on, in order, each once.
 *
 * Besides events, a reader returns two other items. A gap says that events were trimmed before they could be
 * read. A deletion says that the stream was deleted; what follows belongs to the new stream of that name. If
 * the engine cannot be reached, the reader waits. It ends when the stream or the reader is closed.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a
 * call waits for items, the process stays alive.
 */
export class Reader<T> extends Feed<StreamItem<T>> {
  /** @internal */
  constructor(native: Handle, values: Values<T>, signal?: AbortSignal) {
    super(native, {
      kind: "reader",
      unpack: (data: Uint8Array) => unpackItems(data, (head) => new StreamEvent(head, values)),
      signal,
    });
  }

  /**
   * Returns the position of the reader. Another reader that starts there continues after the last item that
   * this one has returned. In a stream with parts, it has an id for each part.
   */
  get position(): string {
    return read(this[NATIVE], "reader.position", [this[LEFT]]);
  }
}

/**
 * Several streams, read as one. Events are ordered by time, then by the number of the stream; events of one
 * stream always keep their order. Gaps and deletions come at their place in the stream. It ends when all
 * streams are closed, or when this reader is.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it, and so does its signal. While a
 * call waits for items, the process stays alive.
 */
export class MergedReader<T> extends Feed<Merged<T>> {
  /** @internal */
  constructor(native: Handle, values: Values<T>[], signal?: AbortSignal) {
    super(native, {
      kind: "merged",
      unpack: (data: Uint8Array) =>
        unpackItems(data, (head) => new StreamEvent(head, values[head.count] as Values<T>)),
      signal,
    });
  }
}
