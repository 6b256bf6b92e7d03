// The async iterators of this package: watchers, readers, merged readers, sinks and subscriptions.

import { show } from "./checks.js";
import { READ_AHEAD } from "./generated/format.js";
import type { Handle } from "./handle.js";
import { Held, NATIVE } from "./held.js";
import { type CallOptions, call, onAbort, pause, read } from "./queue.js";

/** How many items are fetched at once by default. */
const BATCH = 256;

/** How many items `next` fetches. A sink fetches one: the time to acknowledge an event begins when it is fetched. */
const AHEAD = {
  watch: READ_AHEAD,
  reader: READ_AHEAD,
  merged: READ_AHEAD,
  sink: 1,
  subscription: READ_AHEAD,
};

/** @internal The word of the object in the core, what decodes its items, and what closes it. */
interface Source<I> {
  readonly kind: keyof typeof AHEAD;
  unpack(data: ArrayLike<unknown>): I[];
  readonly signal: AbortSignal | undefined;
}

/** The number of items that were fetched and not returned yet. */
export const LEFT = Symbol("left");

/**
 * The base of {@link Watcher}, {@link Reader}, {@link MergedReader}, {@link Sink} and {@link Subscription}: an async iterator, also for batches.
 *
 * Leaving a `for await` loop by `break`, `return` or an exception closes it; so does its signal, and then calls fail
 * with the signal's reason. While a call waits, the process stays alive.
 */
export abstract class Feed<I> extends Held implements AsyncIterableIterator<I, undefined>, AsyncDisposable {
  readonly #source: Source<I>;
  readonly #forget: (() => void) | undefined;
  #items: I[] = [];
  #loading: Promise<void> | undefined;
  #isClosed = false;

  /** @internal */
  constructor(native: Handle, source: Source<I>) {
    super(native);
    this.#source = source;
    this.#forget = source.signal && onAbort(source.signal, () => this.#end());
  }

  /**
   * Returns the next item.
   *
   * *Errors*: the reason of its signal, once that has fired.
   */
  async next(): Promise<IteratorResult<I, undefined>> {
    if (this.#items.length % 16 === 15) await pause();
    for (;;) {
      if (this.#atEnd()) return { done: true, value: undefined };
      if (this.#items.length > 0) return { done: false, value: this.#items.shift() as I };
      await this.#load(AHEAD[this.#source.kind]);
    }
  }

  /**
   * Returns the items in arrays of up to `max`, by default 256. This is faster for thousands of items a second.
   *
   * @example
   * for await (const events of prices.watch().batches()) console.log(events.length);
   */
  async *batches(max: number = BATCH): AsyncGenerator<I[], undefined> {
    if (!(max >= 1)) throw new RangeError(`max must be at least 1, not ${show(max)}`);
    try {
      while (!this.#atEnd()) {
        const items = this.#items.splice(0, max);
        if (items.length > 0) yield items;
        else await this.#load(max);
      }
    } finally {
      await this.close();
    }
  }

  /** Ends it at once. A call that waits gets the end of the iteration. A second call does nothing. */
  close(): void {
    this.#end();
  }

  /** Closes it: what leaving a `for await` loop calls. */
  async return(): Promise<IteratorResult<I, undefined>> {
    await this.close();
    return { done: true, value: undefined };
  }

  /** Lets `for await` loop over its items. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Closes it: what `await using` calls. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** @internal */
  get [LEFT](): number {
    return this.#items.length;
  }

  #end(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#forget?.();
    // The result does not matter here. `Sink.close` waits for it.
    (async () => call(this[NATIVE], `${this.#source.kind}.close`, []))().catch(() => {});
  }

  #atEnd(): boolean {
    const { signal } = this.#source;
    if (signal?.aborted) throw signal.reason;
    return this.#isClosed;
  }

  /** Fetches a batch. Calls at the same time wait for the same batch. */
  #load(max: number): Promise<void> {
    this.#loading ??= this.#fetch(max).finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  /** Waits until there are items, and takes them in a second call. So no item is lost if the iterator is closed in between. */
  async #fetch(max: number): Promise<void> {
    await pause();
    const { kind, unpack } = this.#source;
    const take = () => read<ArrayLike<unknown> | undefined>(this[NATIVE], `${kind}.take`, [max]);
    let data = take();
    while (data?.length === 0) {
      await call(this[NATIVE], `${kind}.wait`, [max]);
      data = take();
    }
    if (data === undefined) return this.#end();
    this.#items = unpack(data);
  }
}

/** An iterator that is being opened: `await` it, or use it in a `for await` loop at once. The loop closes it at its end. */
export interface Opening<F, I> extends Promise<F>, AsyncIterable<I> {}

/** @internal Opens an iterator. */
export function opening<I, F extends Feed<I>>(open: () => Promise<F>): Opening<F, I> {
  const opened = open();
  return Object.assign(opened, {
    async *[Symbol.asyncIterator]() {
      yield* await opened;
    },
  });
}

/** @internal Waits for items, and takes them in a second call: so a signal that fires in between loses none. */
export async function waitThenTake<A extends unknown[]>(
  on: Handle,
  kind: string,
  options?: CallOptions,
): Promise<A> {
  for (;;) {
    await call(on, `${kind}.wait`, [], options);
    const taken = read<A>(on, `${kind}.take`);
    if (taken.length > 0) return taken;
  }
}
