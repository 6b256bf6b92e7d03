// Decodes the events and entries of maps. The core sends many in one buffer.

import type { Values } from "./codec.js";
import { data, later, unreadable } from "./data.js";
import { EventHead } from "./generated/heads.js";
import type { MapEvent } from "./generated/records.js";
import { EVENT_KINDS, REASONS, SHAPES } from "./generated/words.js";
import { unpack } from "./packed.js";

/** An event. The old value is decoded when it is read, because few programs need it. */
class Changed<T> {
  [field: string]: unknown;

  constructor(head: EventHead, values: Values<T>) {
    const { of, detail, revision, key, value, old, end } = head;
    this.kind = EVENT_KINDS[head.kind];
    this.revision = revision;
    this.coalesced = head.coalesced;
    if (value > key) this.key = of.text.toString("utf8", key, value);
    if (this.kind === "set") {
      this.shape = SHAPES[detail];
      try {
        this.value = values.read(of.bytes.subarray(value, old), detail);
      } catch (error) {
        unreadable(this, "value", error);
      }
    }
    if (head.hasOld === 1) later(this, "old", () => values.read(of.bytes.subarray(old, end), head.oldShape));
    if (this.kind !== "resynced") return;
    const number = (at: number) => of.view.getBigUint64(value + at, true);
    this.reason = REASONS[detail];
    this.from = data({ generation: number(0), revision: number(8) });
    this.to = data({ generation: number(16), revision });
  }
}
data(Changed.prototype, true);

/** @internal Decodes all events of a buffer. */
export function unpackEvents<T>(bytes: Uint8Array, values: Values<T>): MapEvent<T>[] {
  return unpack(EventHead, bytes, (head) => new Changed(head, values) as unknown as MapEvent<T>);
}

/** @internal Decodes the entries of a buffer one by one. Each has the form of the event that set it. */
export function* unpackEntries<T>(bytes: Uint8Array, values: Values<T>): Generator<[string, T], undefined> {
  for (const { of, detail, key, value, old } of unpack(EventHead, bytes, (head) => head))
    yield [of.text.toString("utf8", key, value), values.read(of.bytes.subarray(value, old), detail)];
}
