// A signal whose name and type the compiler checks.

import { checked } from "./checks.js";
import type { Codec } from "./codec.js";
import type { Job } from "./generated/job.js";
import type { SignalOptions } from "./generated/options.js";
import type { Statement } from "./generated/records.js";
import type { Task } from "./generated/task.js";
import type { CallOptions } from "./queue.js";

/**
 * The name of a signal with the type of its value. Define it once, and use it where the signal is sent and where it is awaited.
 *
 * @example
 * const client = await open("memory://");
 * const pool = await client.pool("orders", { codec: json() });
 * const approval = new SignalKind<{ by: string }>("approval");
 * await using worker = await pool.work({ order: async (job) => (await approval.wait(job))?.by });
 * const task = await pool.enqueue("order", 7);
 * await approval.send(task, { by: "ann" });
 * await task.result(); // "ann"
 */
export class SignalKind<S> {
  readonly #codec: Codec<S> | undefined;

  /** Takes the name that other programs and languages use. Values go through the codec of the pool, unless one is given. */
  constructor(
    /** The name of the signal. */
    readonly name: string,
    codec?: Codec<S>,
  ) {
    this.#codec = codec;
  }

  /** Does `task.signal` for this signal. */
  async send(task: Pick<Task<unknown>, "signal">, value: S, options: CallOptions = {}): Promise<void> {
    await task.signal(this.name, value, { ...checked(options), codec: this.#codec });
  }

  /** Does `task.signalStatement` for this signal. */
  statement(task: Pick<Task<unknown>, "signalStatement">, value: S): Statement {
    return task.signalStatement(this.name, value, { codec: this.#codec });
  }

  /** Does `job.wait` for this signal: `undefined` means a time-out. */
  async wait(job: Pick<Job<unknown>, "wait">, options: SignalOptions = {}): Promise<S | undefined> {
    return await job.wait(this.name, { ...checked(options), codec: this.#codec });
  }
}
