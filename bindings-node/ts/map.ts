// The replicated map.

import { keyed } from "./checks.js";
import type { Values } from "./codec.js";
import { data } from "./data.js";
import { bindEdits } from "./deprecated.js";
import { MapCalls } from "./generated/map_calls.js";
import type { Handle } from "./handle.js";
import { NATIVE, VALUES } from "./held.js";
import { Mirror } from "./mirror.js";
import { loop, note, read } from "./queue.js";

/**
 * How far the local copy is to be trusted.
 *
 * - `live`: it follows the engine.
 * - `stale`: the engine is out of reach `since` then; reads show the last known state.
 * - `resyncing`: it is being loaded again; reads show the state before.
 * - `closed`: reads show the last state.
 */
export type Status =
  | {
      /** The state of the local copy. */
      readonly state: "live" | "resyncing" | "closed";
    }
  | {
      /** The state of the local copy. */
      readonly state: "stale";
      /** Since when the engine is out of reach. */
      readonly since: Date;
    };

/**
 * A replicated map: this process has its own copy, which it reads with no round trip; writes are atomic
 * operations at the engine, and changes arrive in order, with data, without gaps.
 *
 * Local reads are synchronous and do not fail. They go on, on the last known state, while the engine is out
 * of reach and after `close`.
 */
export class PonosMap<T> extends MapCalls<T> {
  /** Decoded values, if they are frozen. */
  #mirror: Mirror<T> | undefined;

  /** @internal */
  constructor(native: Handle, values: Values<T>) {
    super(native, values);
    bindEdits(this);
  }

  /**
   * The value of `key` in the local copy; `undefined` if it is absent.
   *
   * Of a list it is an array of the items, of a set a `Set` of the members: say so in the map's type, or use
   * {@link itemsOf}, which is typed.
   *
   * *Consistency*: shows every write of this map that has resolved, and others' as they arrive; never a value
   * past its deadline, by the engine's clock as known here. *Cost*: no round trip; what a codec made of a value that
   * has not changed is given again if nobody can change it: text, a number, what is frozen, as all that {@link json}
   * reads (up to 8,192 values and 32 MiB are kept so). Anything else is decoded again, and yours.
   *
   * @example
   * await prices.set("btc", 64_000);
   * prices.get("btc"); // 64000
   * prices.get("eth"); // undefined
   */
  get(key: string): T | undefined {
    const kept = this.#mirror?.get(key);
    return kept === undefined ? this.#load(key) : kept.value;
  }

  /**
   * The items of a list or the members of a set, in order; `undefined` if the key is absent or a plain value.
   * *Consistency* as {@link get}; decodes each time.
   */
  itemsOf(key: string): T[] | undefined {
    const found = loop.get(this[NATIVE].number, keyed(key), this[VALUES].codec.text === true);
    return found === null || note[3] === 0 ? undefined : this[VALUES].items(found as Uint8Array);
  }

  /** How far the local copy is to be trusted. */
  get status(): Status {
    const [state, since] = read<["live", undefined] | ["stale", Date]>(this[NATIVE], "map.status");
    return data(state === "stale" ? { state, since } : { state });
  }

  /** Reads a value from the core, and keeps it if possible. */
  #load(key: string): T | undefined {
    const found = loop.get(this[NATIVE].number, keyed(key), this[VALUES].codec.text === true);
    if (found === null) return undefined;
    // Before the codec runs: it might read another key, which overwrites the note.
    const [mayKeep, at, stamp, shape] = note as unknown as [number, number, number, number];
    const value = this[VALUES].read(found, shape);
    if (mayKeep === 1 && Object.isFrozen(value)) {
      this.#mirror ??= new Mirror(loop.stamps(this[NATIVE].number));
      this.#mirror.keep(key, { value, at, stamp, size: found.length });
    }
    return value;
  }
}
