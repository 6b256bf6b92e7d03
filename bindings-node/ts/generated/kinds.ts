// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { type SqlConnection, submit } from "../drivers.js";
import type { HandlerContext, TaskHandler } from "../handling.js";
import { handleWith, type KindCodecs, withCodecs } from "../kind_codecs.js";
import type { Job } from "./job.js";
import type * as Options from "./options.js";
import type { Pool } from "./pool.js";
import type { Task } from "./task.js";

/** A task whose result has a type of its own. */
export type TypedTask<P, R> = Omit<Task<P>, "result"> & {
  /** Waits until it has ended, and returns its result: see {@link Task.result}. */
  result(options?: Options.ResultOptions): Promise<R>;
};

/**
 * A kind of task with the types of its payload and its result. Define it once, and use it where tasks are
 * added and where they run. The types are for the compiler: values go through the codec of the pool, unless
 * the kind has codecs of its own.
 *
 * @example
 * const send = new TaskKind<{ to: string }, number>("send");
 * const mails = await client.pool("mails", { codec: json() });
 * await using worker = await mails.work({ ...send.handler((mail) => mail.to.length) });
 * const length: number = await (await send.enqueue(mails, { to: "ann" })).result();
 */
export class TaskKind<P, R = void> {
  readonly #codecs: KindCodecs<unknown, unknown> | undefined;

  /** Takes the name that other programs and languages use for the kind. */
  constructor(
    /** The name of the kind. */
    readonly name: string,
    codecs?: KindCodecs<P, R>,
  ) {
    this.#codecs = codecs;
  }

  /** Does `job.results` for a job whose predecessors are of this kind. */
  results(job: Job<unknown>): Promise<(R | undefined)[]> {
    return withCodecs(job, this.#codecs).results() as Promise<(R | undefined)[]>;
  }

  /** Does `pool.schedule` for this kind. */
  schedule(pool: Pool<unknown>, name: string, payload: P, options?: Options.ScheduleOptions): Promise<void> {
    return withCodecs(pool, this.#codecs).schedule(name, this.name, payload, options);
  }

  /** Does `job.call` for this kind. */
  call(job: Job<unknown>, name: string, payload: P, options?: Options.ChildOptions): Promise<R> {
    return withCodecs(job, this.#codecs).call(name, this.name, payload, options) as Promise<R>;
  }

  /** Does `job.start` for this kind. */
  start(job: Job<unknown>, name: string, payload: P, options?: Options.TaskOptions): Promise<string> {
    return withCodecs(job, this.#codecs).start(name, this.name, payload, options);
  }

  /** Does `job.join` for a child of this kind. */
  join(job: Job<unknown>, name: string, options?: Options.SignalOptions): Promise<R> {
    return withCodecs(job, this.#codecs).join(name, options) as Promise<R>;
  }

  /**
   * As `enqueue`, in the Postgres transaction of a connection: the task exists when that commits. See
   * {@link Pool.enqueueStatement} for what differs, and {@link submit} for the errors.
   */
  async enqueueIn(
    connection: SqlConnection,
    pool: Pool<unknown>,
    payload: P,
    options?: Options.TaskOptions,
  ): Promise<TypedTask<P, R>> {
    const typed = withCodecs(pool, this.#codecs);
    const statement = await typed.enqueueStatement(this.name, payload, options);
    const task = typed.task(statement.taskId);
    await submit(connection, statement);
    return task as TypedTask<P, R>;
  }

  /** Makes a handler for this kind, to be spread into those of `pool.work`. */
  handler(
    run: (payload: P, job: Job<unknown>, context: HandlerContext) => R | Promise<R>,
  ): Record<string, TaskHandler<unknown>> {
    return { [this.name]: (job, context) => run(handleWith(job, this.#codecs).payload as P, job, context) };
  }

  /** Does `pool.enqueue` for this kind. */
  enqueue(pool: Pool<unknown>, payload: P, options?: Options.TaskOptions): Promise<TypedTask<P, R>> {
    return withCodecs(pool, this.#codecs).enqueue(this.name, payload, options) as Promise<TypedTask<P, R>>;
  }

  /** Does `pool.dispatch` for this kind. */
  dispatch(
    pool: Pool<unknown>,
    key: string,
    payload: P,
    options?: Options.DispatchOptions,
  ): Promise<TypedTask<P, R>> {
    return withCodecs(pool, this.#codecs).dispatch(this.name, key, payload, options) as Promise<
      TypedTask<P, R>
    >;
  }

  /** Does `pool.enqueueAndNotify` for this kind. */
  enqueueAndNotify(
    pool: Pool<unknown>,
    payload: P,
    name: string,
    message: unknown,
    options?: Options.TaskOptions,
  ): Promise<TypedTask<P, R>> {
    return withCodecs(pool, this.#codecs).enqueueAndNotify(
      this.name,
      payload,
      name,
      message,
      options,
    ) as Promise<TypedTask<P, R>>;
  }
}
