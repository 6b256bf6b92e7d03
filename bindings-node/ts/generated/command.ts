// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { unlessAborted } from "../checks.js";
import { Held, NATIVE, VALUES } from "../held.js";
import type { Content } from "../packed.js";
import { read } from "../queue.js";
import type * as Options from "./options.js";

/**
 * A call of a command with the state of its key, as a handler of `define` gets it. Its changes are stored
 * when the handler returns, and dropped if it fails.
 */
export class Command<T> extends Held<T> {
  /** Returns the name that it was defined under. */
  get name(): string {
    return read(this[NATIVE], "command.name");
  }

  /** Returns its key. */
  get key(): string {
    return read(this[NATIVE], "command.key");
  }

  /** Returns the payload that the caller has sent. */
  get payload(): T {
    return this[VALUES].decode(read<Content>(this[NATIVE], "command.payload"));
  }

  /**
   * Returns the time of the command, to the millisecond. Use it in place of the clock of the machine, which
   * may be behind that of the peer that had the key before.
   */
  get now(): Date {
    return read(this[NATIVE], "command.now");
  }

  /**
   * Returns a copy of the state of the key; nothing if the key is absent. Only `keep` and `delete` change the
   * state.
   */
  get state(): T | undefined {
    const found = read<Content | undefined>(this[NATIVE], "command.state");
    return found === undefined ? undefined : this[VALUES].decode(found);
  }

  /** Returns the time until the key expires, if it does. */
  get ttlMs(): number | undefined {
    const found = read<bigint | undefined>(this[NATIVE], "command.ttl");
    return found === undefined ? undefined : Number(found) / 1e3;
  }

  /** Replaces the state of the key. */
  keep(state: T, options?: Options.KeepOptions): void {
    read(this[NATIVE], "command.keep", [this[VALUES].encode(state), unlessAborted(options ?? {})]);
  }

  /** Removes the key, and its time to live. */
  delete(): void {
    read(this[NATIVE], "command.delete");
  }
}
