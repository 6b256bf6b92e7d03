// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { unlessAborted } from "../checks.js";
import { Held, NATIVE } from "../held.js";
import { type CallOptions, call, read } from "../queue.js";
import type * as Options from "./options.js";
import * as records from "./records.js";

/**
 * A rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at an
 * even rate. A peer that joins or leaves lets nothing extra through.
 */
export class Limiter extends Held {
  /**
   * Returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes from
   * all limits or from none. This limiter is not changed.
   *
   * *Errors*: `invalid` if the count, the period or the burst is zero, or if it has a limit with this period.
   * *Cost*: none.
   */
  also(count: number, perMs: number, options?: Options.AlsoOptions): Limiter {
    return new Limiter(read(this[NATIVE], "limiter.also", [count, perMs, unlessAborted(options ?? {})]));
  }

  /**
   * Returns whether `take` would be allowed, and takes nothing.
   *
   * *Errors*: as `take`.
   * *Cost*: a round trip to the first peer that keeps the key.
   */
  async peek(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.peek", [key], options));
  }

  /**
   * Takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.
   *
   * *Errors*: `invalid` for a bad key, or a cost above the burst; `quorum`, `unavailable` or `limited` in an
   * outage, unless `whenDown` decides; `closed`.
   * *Consistency*: as the `mode` of the limiter says.
   * *Cost*: a round trip to the first peer that keeps the key; none for a leased token.
   */
  async take(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.take", [key], options));
  }

  /**
   * Waits until a key has enough tokens, and takes them. It returns a refusal as soon as the `timeoutMs`
   * cannot suffice.
   *
   * *Errors*: as `take`.
   * *Consistency*: callers of one process are served in order, and processes take turns. Cancelling it gives
   * its tokens back.
   * *Cost*: one to three calls, and one in each second for the first caller of a key.
   */
  async wait(key: string, options?: Options.WaitOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.wait", [key], options));
  }

  /**
   * Gives tokens back to a key, up to its burst.
   *
   * *Errors*: as `take`.
   * *Cost*: as `peek`.
   */
  async refund(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.refund", [key], options));
  }

  /**
   * Gives a key its whole burst again.
   *
   * *Errors*: as `take`, but an outage is always an error.
   * *Cost*: as `peek`.
   */
  async reset(key: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "limiter.reset", [key], options);
  }
}
