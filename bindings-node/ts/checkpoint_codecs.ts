// Checkpoints and signals have types of their own, and may be empty.

import { type Codec, forms, Values, valuesOf } from "./codec.js";
import type { Content } from "./packed.js";

/** How the value of a checkpoint, a signal or a message is written and read. */
export interface CheckpointOptions<V> {
  /** Default: the codec of the pool, which takes any JSON if it is one for JSON. */
  codec?: Codec<V> | undefined;
}

/** @internal The values of a checkpoint. They refuse little, because the work is done. */
export function checkpointValues(pool: Values<unknown>, own?: Codec<unknown>): Values<unknown> {
  if (own === undefined) return pool.results ?? pool;
  const known = forms.get(own);
  return new Values(known?.ofKind ?? known?.results ?? own, pool.of, pool.name);
}

/** @internal The values of a signal. A type that the codec of the pool declares is that of payloads, and does not bind it. */
export function signalValues(pool: Values<unknown>, own?: Codec<unknown>): Values<unknown> {
  if (own !== undefined) return valuesOf(own, pool.of, pool.name);
  const known = forms.get(pool.codec);
  return known?.ofKind ? new Values(known.results, pool.of, pool.name) : pool;
}

/** @internal Decodes a checkpoint. An empty one is `nothing`, unless the codec knows a value that is written so. */
export function decodeCheckpoint(values: Values<unknown>, content: Content, nothing?: null): unknown {
  try {
    return values.decode(content);
  } catch (error) {
    if (content.data.length > 0) throw error;
    return nothing;
  }
}
