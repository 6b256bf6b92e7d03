// Transactions on one map.

import type { Values } from "./codec.js";
import { bindEdits } from "./deprecated.js";
import type { Handle } from "./handle.js";
import { ADD, Held, PARTS } from "./held.js";

/** The operations of a transaction. */
export abstract class Parts<T> extends Held<T> {
  /** @internal The conditions, and the operations of the two branches. */
  readonly [PARTS]: [unknown[][], unknown[][], unknown[][]] = [[], [], []];
  #branch: 1 | 2 = 1;

  /** @internal */
  constructor(native: Handle, values: Values<T>) {
    super(native, values);
    bindEdits(this);
  }

  /** From here on, operations are for the case that a condition does not hold. */
  otherwise(): this {
    this.#branch = 2;
    return this;
  }

  /** @internal */
  [ADD](...part: unknown[]): this {
    this[PARTS][this.#branch].push(part);
    return this;
  }
}
