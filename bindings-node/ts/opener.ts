// Opens maps, streams, pools and stores by name, with a codec for their values.

import { checked, show } from "./checks.js";
import { bytes, type Codec, type Values, valuesOf } from "./codec.js";
import type { Handle } from "./handle.js";
import { Held, NATIVE, OPEN } from "./held.js";
import { type CallOptions, call, origins } from "./queue.js";

type Opened<O> = new (native: Handle, values: Values<unknown>) => O;
type Options = CallOptions & { codec?: Codec<unknown> | undefined };

/** An object that opens others by name. */
export abstract class Opener extends Held {
  readonly #always: { scope?: string };

  /** @internal `always` is added to the options of each call. */
  constructor(native: Handle, always: { scope?: string } = {}) {
    super(native);
    this.#always = always;
  }

  /** @internal */
  async [OPEN]<O>(op: string, Opened: Opened<O>, name: string, options: Options): Promise<O> {
    const { codec = bytes as Codec<unknown>, ...named } = checked(options);
    if (typeof codec?.encode !== "function" || typeof codec.decode !== "function")
      throw new TypeError(
        `a codec has a name, encode and decode; write json(), for example, not ${show(codec)}`,
      );
    const handle = await call<Handle>(this[NATIVE], op, [name, codec.name], { ...named, ...this.#always });
    const values = valuesOf(codec, op.slice(op.indexOf(".") + 1), name);
    const origin = { client: this[NATIVE], path: JSON.stringify([this.#always.scope ?? name, name]) };
    origins.set(handle, origin);
    origins.set(values, origin);
    return new Opened(handle, values);
  }
}
