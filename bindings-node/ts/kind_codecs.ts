// The codecs of a kind of task, in place of that of its pool.

import { type Codec, forms, Values, valuesOf } from "./codec.js";
import { used } from "./enqueuing.js";
import type { Handle } from "./handle.js";
import { type Held, NATIVE, VALUES } from "./held.js";
import { origins } from "./queue.js";

/** The codecs of a `TaskKind`. Each defaults to the pool's codec, and has to have the same name, such as `json`. */
export interface KindCodecs<P, R> {
  /** The codec of its payloads. */
  readonly payload?: Codec<P>;
  /** The codec of its results. */
  readonly result?: Codec<R>;
}

/** @internal The same pool or job with these codecs. */
export function withCodecs<H extends Held<unknown>>(held: H, codecs?: KindCodecs<unknown, unknown>): H {
  if (codecs === undefined) return held;
  const opened = held[VALUES];
  const payloads = inPlaceOf(opened, codecs.payload);
  const values = new Values(payloads.codec, opened.of, opened.name, resultsOf(opened, codecs.result));
  const middleware = used.get(opened);
  if (middleware !== undefined) used.set(values, middleware);
  origins.set(values, origins.get(opened));
  const Same = held.constructor as new (native: Handle, values: Values<unknown>) => H;
  return new Same(held[NATIVE], values);
}

function resultsOf(opened: Values<unknown>, codec: Codec<unknown> | undefined): Values<unknown> {
  const values = inPlaceOf(opened, codec);
  const declared = codec && forms.get(codec)?.ofKind;
  return declared ? new Values(declared, opened.of, opened.name) : (values.results ?? values);
}

function inPlaceOf(opened: Values<unknown>, codec: Codec<unknown> | undefined): Values<unknown> {
  if (codec === undefined) return opened;
  if (codec.name !== opened.codec.name)
    throw new TypeError(
      `the codec "${codec.name}" of a kind needs a pool with that codec, not "${opened.codec.name}"`,
    );
  return valuesOf(codec, opened.of, opened.name);
}

const typedJobs = new WeakMap<object, object>();

/** @internal As `withCodecs`, for the job of a handler: its worker then uses them too. */
export function handleWith<H extends Held<unknown>>(job: H, codecs?: KindCodecs<unknown, unknown>): H {
  const typed = withCodecs(job, codecs);
  if (typed !== job) typedJobs.set(job, typed);
  return typed;
}

/** @internal A job with the codecs that its handler has used. */
export function asHandled<H extends object>(job: H): H {
  return (typedJobs.get(job) ?? job) as H;
}
