// Objects that belong to an object of the core. What they need for that is stored under symbols, and is not enumerable: so it does not
// appear when they are printed or copied.

import type { Values } from "./codec.js";
import type { Handle } from "./handle.js";

/** The handle of an object. */
export const NATIVE = Symbol("native");
/** What encodes and decodes the values of an object. */
export const VALUES = Symbol("values");
/** The operations of a transaction or step, as the core expects them. */
export const PARTS = Symbol("parts");
/** The method that adds an operation to a transaction. */
export const ADD = Symbol("add");
/** The method that opens an object by its name. */
export const OPEN = Symbol("open");

/** An object with a handle. `T` is the type of its values, if it has values. */
export abstract class Held<T = never> {
  /** @internal */
  declare readonly [NATIVE]: Handle;
  /** @internal */
  declare readonly [VALUES]: Values<T>;

  /** @internal */
  constructor(native: Handle, values?: Values<T>) {
    Object.defineProperties(this, { [NATIVE]: { value: native }, [VALUES]: { value: values } });
  }
}

/** An object that was opened by its name. */
export abstract class Named<T> extends Held<T> {
  /** Its name. */
  readonly name: string = this[VALUES].name;

  /** The name of its codec. */
  get codec(): string {
    return this[VALUES].codec.name;
  }
}
