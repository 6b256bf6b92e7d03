// Decodes the items of streams. The core sends many in one buffer.

import type { Values } from "./codec.js";
import { later, unreadable } from "./data.js";
import { TICKET } from "./generated/format.js";
import { ItemHead } from "./generated/heads.js";
import type { Deleted, Gap } from "./generated/records.js";
import { type Packed, unpack } from "./packed.js";

/** What a {@link Reader} gives. `kind` tells which of them it is. */
export type StreamItem<T> = StreamEvent<T> | Gap | Deleted;

/**
 * An event of a stream: plain data, for `JSON.stringify`, `structuredClone` and `{...event}` too. If the codec cannot read
 * its payload, reading `value` throws, and copies have the `payload` instead.
 */
export class StreamEvent<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "event" = "event";
  /** Its id: a generation of the stream and a number. A reader can start behind it, and `remove` takes it. */
  readonly id: string;
  /** When it was published, by the engine's clock. */
  readonly at: Date;
  /** The topic that it was published to. */
  readonly topic: string;
  /** The key that it was published with. */
  readonly key: string | undefined;
  /** Names and values that were published with the payload, in that order. */
  readonly headers: [name: string, value: Uint8Array][];
  /** The payload, decoded by the codec of the stream. *Errors*: `invalid` if the codec cannot decode it. */
  declare readonly value: T;
  readonly #head: ItemHead;

  /** @internal */
  constructor(head: ItemHead, values: Values<T>) {
    const { of, topic, key, fields, payload, end } = head;
    this.#head = head;
    this.id = `${head.generation}-${head.seq}`;
    this.at = new Date(head.at);
    this.topic = of.text.toString("utf8", topic, key);
    this.key = key === fields ? undefined : of.text.toString("utf8", key, fields);
    this.headers = fields === payload ? [] : [...headers(of, fields, payload)];
    try {
      this.value = values.read(of.bytes.subarray(payload, end), 0);
    } catch (error) {
      unreadable(this, "value", error);
      later(this, "payload", () => of.bytes.slice(payload, end));
    }
  }

  /** Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted. */
  get seq(): bigint {
    return BigInt(this.#head.seq);
  }

  /** The first header of this name, as text. */
  header(name: string): string | undefined {
    const found = this.headers.find(([other]) => other === name);
    return found && Buffer.from(found[1]).toString();
  }

  /** A copy of the payload's bytes. */
  get payload(): Uint8Array {
    const { of, payload, end } = this.#head;
    return of.bytes.slice(payload, end);
  }

  /** @internal The bytes that identify a delivery. They stand before the topic. */
  static ticket(event: StreamEvent<unknown>): Uint8Array {
    const { of, topic } = event.#head;
    return of.bytes.subarray(topic - TICKET, topic);
  }
}

/** Decodes headers. The lengths of the name and the value stand before each. */
function* headers(of: Packed, from: number, end: number): Generator<[string, Uint8Array]> {
  for (let at = from; at < end;) {
    const value = at + 8 + of.view.getUint32(at, true);
    const next = value + of.view.getUint32(at + 4, true);
    yield [of.text.toString("utf8", at + 8, value), of.bytes.slice(value, next)];
    at = next;
  }
}

/** @internal Decodes all items of a buffer. `event` decodes an event. Items of a merged reader have the number of their stream. */
export function unpackItems<E, I = E | Gap | Deleted>(bytes: Uint8Array, event: (head: ItemHead) => E): I[] {
  return unpack(ItemHead, bytes, (head) => {
    const given = item(head, event);
    const isMerged = (head.flags & 2) !== 0;
    return (isMerged ? { stream: head.count, late: (head.flags & 4) !== 0, item: given } : given) as I;
  });
}

function item<E>(head: ItemHead, event: (head: ItemHead) => E): E | Gap | Deleted {
  if (head.kind === 0) return event(head);
  if (head.kind === 2) return { kind: "deleted" };
  const { of, payload, generation, seq } = head;
  const next = `${of.exact(payload)}-${of.exact(payload + 8)}`;
  return { kind: "gap", firstMissing: `${generation}-${seq}`, next, count: of.exact(payload + 16) };
}
