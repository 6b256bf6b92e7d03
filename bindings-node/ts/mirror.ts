// A cache of decoded values: a value that has not changed is read without a call of the native library.

import { MOST_DECODED } from "./generated/format.js";

/** A value, the size of its encoded form, the index of its stamp, and the stamp at the time of the read. */
type Kept<T> = { readonly value: T; readonly size: number; readonly at: number; readonly stamp: number };

/** The limit of the size of all encoded forms. When it or that of the number of values is reached, the cache is emptied. */
const MOST_SIZE = 32 << 20;

/**
 * The values of one map. The core has a stamp for each of 1,024 groups of keys: a number that rises when a key of the group changes.
 * JavaScript shares that memory, and a cached value is valid as long as its stamp is the same.
 */
export class Mirror<T> {
  readonly #stamps: Uint32Array;
  readonly #kept = new Map<string, Kept<T>>();
  /** The size of all values since the cache was empty, replaced ones included. */
  #size = 0;

  /** Without stamps, nothing is cached: some runtimes cannot share memory. */
  constructor(stamps: ArrayBuffer | null) {
    this.#stamps = new Uint32Array(stamps ?? []);
  }

  /** Returns the cached value of a key, if it is valid. */
  get(key: string): Kept<T> | undefined {
    const kept = this.#kept.get(key);
    // Other threads write the stamps, so the load has to be atomic.
    return kept !== undefined && Atomics.load(this.#stamps, kept.at) === kept.stamp ? kept : undefined;
  }

  /** Caches a value. */
  keep(key: string, kept: Kept<T>): void {
    if (kept.size > MOST_SIZE || kept.at >= this.#stamps.length) return;
    this.#size += kept.size;
    if (this.#kept.size >= MOST_DECODED || this.#size > MOST_SIZE) {
      this.#kept.clear();
      this.#size = kept.size;
    }
    this.#kept.set(key, kept);
  }
}
