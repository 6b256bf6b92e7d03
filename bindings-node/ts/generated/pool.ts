// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { type CheckpointOptions, signalValues } from "../checkpoint_codecs.js";
import { checked, unlessAborted } from "../checks.js";
import { addThrough } from "../enqueuing.js";
import * as give from "../given.js";
import type { Handle } from "../handle.js";
import { callable, type TaskHandler } from "../handling.js";
import { NATIVE, Named, VALUES } from "../held.js";
import { addMiddleware, handleThrough, type Middleware } from "../middleware.js";
import type { Content } from "../packed.js";
import { type CallOptions, call, read } from "../queue.js";
import type * as HandlerOptions from "./handler_options.js";
import type * as Options from "./options.js";
import * as records from "./records.js";
import { Task } from "./task.js";
import type { TaskState } from "./words.js";
import { Worker } from "./worker.js";

/**
 * A worker pool. Programs add tasks to it, and workers, in the same or in other programs, run them.
 *
 * An accepted task runs until it has ended, as long as there is a worker with a handler for its kind. Two
 * workers never own a task at the same time: a worker that cannot reach the engine stops its handlers before
 * others take over. After a failure, or the death of its worker, a handler starts again (at least once), but
 * only the result of one run counts.
 *
 * *Errors*: `invalid` for a bad name or a payload over `max_value`; `not_found` if the task has ended long
 * ago; `closed`, `timeout`, `unavailable`.
 *
 * *Errors*: `invalid` for a bad name, state or cursor, or an empty filter; `closed`, `timeout`,
 * `unavailable`.
 */
export class Pool<T> extends Named<T> {
  /**
   * Adds a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
   *
   * *Errors*: `conflict` if its `unique` name is taken, or a task of another kind has its `taskId`; `limited`
   * if too many wait; `not_found` if a task in `after` is not kept any more.
   * *Consistency*: when this returns, the task is stored until it has ended. If the error says `maybeApplied`,
   * call it again with the same `taskId`.
   * *Cost*: one round trip, which concurrent calls share; about 400 bytes at the engine, plus the payload.
   */
  enqueue(kind: string, payload: T, options?: Options.TaskOptions): Promise<Task<T>> {
    return addThrough(this[VALUES], kind, [payload], options, async (options) => {
      return new Task(
        await call(this[NATIVE], "pool.enqueue", [kind, this[VALUES].encode(payload)], options),
        this[VALUES],
      );
    });
  }

  /**
   * Adds 1 to 1,000 tasks of a kind in one atomic step: all or none. The `taskId` is the id of them together;
   * `unique` and `after` do not apply.
   *
   * *Errors*: as `enqueue`. `invalid` also for another number of tasks, or more than 8 MiB; `limited` if a
   * tenant or a kind may not have so many more waiting tasks.
   * *Consistency*: as `enqueue`.
   * *Cost*: one round trip for all.
   */
  enqueueMany(kind: string, payloads: Iterable<T>, options?: Options.TaskOptions): Promise<records.Batch> {
    return addThrough(this[VALUES], kind, payloads, options, async (options, payloads) => {
      return records.batch(
        await call(this[NATIVE], "pool.enqueue_many", [kind, this[VALUES].encodeAll(payloads)], options),
      );
    });
  }

  /**
   * Adds tasks as `enqueueMany` does, and one of the kind `then` that starts when all of them have ended.
   * `batchSucceeded` and `batchFailed` tell its handler how they ended, and `results` what they returned. It
   * has their tenant, headers, priority and version.
   *
   * *Errors*: as `enqueueMany`.
   * *Cost*: one round trip for all.
   */
  enqueueBatch(
    kind: string,
    payloads: Iterable<T>,
    then: string,
    thenPayload: T,
    options?: Options.TaskOptions,
  ): Promise<records.Batch> {
    return addThrough(this[VALUES], kind, payloads, options, async (options, payloads) => {
      return records.batch(
        await call(
          this[NATIVE],
          "pool.enqueue_batch",
          [kind, this[VALUES].encodeAll(payloads), then, this[VALUES].encode(thenPayload)],
          options,
        ),
      );
    });
  }

  /** Adds tasks as `enqueueBatch` does, with options of its own for the last one. */
  enqueueBatchWith(
    kind: string,
    payloads: Iterable<T>,
    then: string,
    thenPayload: T,
    options?: Options.ThenOptions,
  ): Promise<records.Batch> {
    return addThrough(this[VALUES], kind, payloads, options, async (options, payloads) => {
      return records.batch(
        await call(
          this[NATIVE],
          "pool.enqueue_batch_with",
          [kind, this[VALUES].encodeAll(payloads), then, this[VALUES].encode(thenPayload)],
          options,
        ),
      );
    });
  }

  /**
   * Ends a task that its handler left open, with this result. Any program can do this, once. If the handler
   * has not returned yet, this waits for it.
   *
   * *Errors*: `conflict` if the task is not open any more.
   * *Cost*: two round trips.
   */
  async complete(token: string, result: T, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.complete", [token, this[VALUES].encode(result)], options);
  }

  /**
   * Reports that a task failed that its handler left open. It is retried, as after a failure of the handler.
   *
   * *Errors*: `conflict` if nobody waits for that any more.
   * *Cost*: two round trips.
   */
  async fail(token: string, reason: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.fail", [token, reason], options);
  }

  /**
   * Starts a resident: a task that stays, with one handler in the whole pool for its key. It runs until it is
   * stopped, or its handler returns. If its worker dies, it continues on another one, with the state that it
   * has kept.
   *
   * *Errors*: `conflict` if the key has a resident.
   * *Consistency*: as `enqueue`.
   * *Cost*: one round trip.
   *
   * @example
   * const client = await open("memory://");
   * const rooms = await client.pool("rooms", { codec: json<number>() });
   * const worker = await rooms.work({
   *   room: async (job) => { // one for each key, on one of all workers
   *     let guests = job.kept ?? 0;
   *     while (await job.receive()) {
   *       if (job.asks) job.answer(guests);
   *       else job.keep((guests += job.message)); // stored with the messages: another worker continues from here
   *     }
   *   },
   * });
   * await rooms.dispatch("room", "blue", 0);
   * await rooms.notify("blue", 2);
   * await rooms.ask("blue", 0, 5_000); // 2
   * await worker.close();
   */
  async dispatch(kind: string, key: string, payload: T, options?: Options.DispatchOptions): Promise<Task<T>> {
    return new Task(
      await call(this[NATIVE], "pool.dispatch", [kind, key, this[VALUES].encode(payload)], options),
      this[VALUES],
    );
  }

  /**
   * Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all
   * others of this tenant. Without keys it stops all.
   *
   * Call it from the handler of a schedule to follow a list that changes. A key is skipped while its resident
   * is still stopping, or is of another kind.
   * *Consistency*: not atomic; after an error, call it again.
   * *Cost*: it reads all residents of the pool; then a `stop` or a `dispatch` for each difference.
   */
  async reconcile(
    kind: string,
    keys: Iterable<string>,
    payload: T,
    options?: Options.TenantOptions,
  ): Promise<records.Reconciled> {
    return records.reconciled(
      await call(this[NATIVE], "pool.reconcile", [kind, [...keys], this[VALUES].encode(payload)], options),
    );
  }

  /**
   * Does what `reconcile` does, with a payload for each key. A resident that is there keeps the payload that
   * it was started with.
   * *Consistency*: as `reconcile`.
   * *Cost*: as `reconcile`.
   */
  async reconcileEach(
    kind: string,
    payloads: Readonly<Record<string, T>> | ReadonlyMap<string, T>,
    options?: Options.ReconcileOptions,
  ): Promise<records.Reconciled> {
    return records.reconciled(
      await call(this[NATIVE], "pool.reconcile_each", [kind, give.payloads(payloads, this[VALUES])], options),
    );
  }

  /**
   * Sends a message to the resident of a key. It gets all messages in order, each once.
   *
   * *Errors*: `not_found` if there is none; `conflict` if it was stopped; `limited` if too many messages wait
   * for it.
   * *Consistency*: when this returns, the message is stored until the resident has processed it.
   * *Cost*: one round trip, which concurrent calls share.
   */
  async notify(key: string, payload: T, options?: Options.TenantOptions): Promise<void> {
    await call(this[NATIVE], "pool.notify", [key, this[VALUES].encode(payload)], options);
  }

  /**
   * Sends a request to the resident of a key, and returns its answer.
   *
   * *Errors*: as `notify`; `not_found` also if it gives no answer; `timeout` if no answer came in this time.
   * *Cost*: as `notify`, and the time of the resident.
   */
  async ask(key: string, payload: T, withinMs: number, options?: Options.TenantOptions): Promise<T> {
    return this[VALUES].decode(
      await call<Content>(this[NATIVE], "pool.ask", [key, this[VALUES].encode(payload), withinMs], options),
    );
  }

  /**
   * Stops the resident of a key, after it has processed all earlier messages. A handler that does not ask for
   * messages is cancelled after the `graceMs` of its worker.
   *
   * *Errors*: `not_found` if there is none.
   * *Cost*: as `notify`.
   */
  async stop(key: string, options?: Options.TenantOptions): Promise<void> {
    await call(this[NATIVE], "pool.stop", [key], options);
  }

  /**
   * Creates a schedule, which adds a task of this kind at each of its times, however many workers there are.
   * It replaces its tenant's schedule of the same name. The same call again changes nothing, so a program can
   * make it at each start.
   *
   * *Errors*: `invalid` without `cron` and `everyMs`, for an invalid expression, or for an unknown `zone`;
   * `conflict` if it has a higher `scheduleVersion`.
   * *Consistency*: it adds tasks while there is a worker.
   * *Cost*: one round trip, and four for each task.
   */
  async schedule(name: string, kind: string, payload: T, options?: Options.ScheduleOptions): Promise<void> {
    await call(this[NATIVE], "pool.schedule", [name, kind, this[VALUES].encode(payload)], options);
  }

  /**
   * Adds the tasks of a schedule for past times, from the start to before the end. The id of each ends with
   * "@" and its time in milliseconds since 1970. They run one after the other, unless the schedule allows
   * overlap. A schedule with `everyMs` has no times before it was set.
   *
   * *Errors*: `not_found` if there is none; `invalid` for more than 1,000 times.
   * *Consistency*: not atomic; a time whose task is still kept gets no second one; see `keepDone` of the
   * workers.
   * *Cost*: one round trip, and one for each task.
   */
  async backfill(
    name: string,
    start: Date | number,
    end: Date | number,
    options?: Options.TenantOptions,
  ): Promise<records.Batch> {
    return records.batch(await call(this[NATIVE], "pool.backfill", [name, start, end], options));
  }

  /**
   * Removes a schedule, and its task if that has not started.
   *
   * *Errors*: `not_found` if there is none.
   * *Cost*: one round trip.
   */
  async unschedule(name: string, options?: Options.TenantOptions): Promise<void> {
    await call(this[NATIVE], "pool.unschedule", [name], options);
  }

  /**
   * Limits the tasks of a tenant. This replaces all earlier limits of the tenant. A task that waits for a
   * limit does not fail.
   * *Consistency*: when this returns, no worker starts anything that exceeds it; running tasks continue. The
   * same limits again change nothing.
   * *Cost*: one round trip.
   */
  async limitTenant(tenant: string, options?: Options.LimitOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_tenant", [tenant], options);
  }

  /** Limits the tasks of a kind, as `limitTenant` does. */
  async limitKind(kind: string, options?: Options.LimitOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_kind", [kind], options);
  }

  /**
   * Limits the tasks of a key, of all tenants together, as `limitTenant` does. It applies to tasks that are
   * added while the key has a limit. Without options it removes the limit.
   */
  async limitKey(key: string, options?: Options.LimitOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_key", [key], options);
  }

  /**
   * Limits the tasks of one tenant's key, as `limitKey` does and in the place of that limit.
   *
   * *Errors*: `conflict` while programs of 0.2.0 use the pool.
   */
  async limitTenantKey(tenant: string, key: string, options?: Options.LimitOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_tenant_key", [tenant, key], options);
  }

  /**
   * Limits how many tasks and residents may wait in the whole pool. It counts those that are added while the
   * pool has a limit. Without options it removes the limit.
   * *Consistency*: when this returns, it holds for all programs; only schedules and retries may exceed it.
   * *Cost*: one round trip.
   */
  async limitQueue(options?: Options.QueueOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_queue", [], options);
  }

  /**
   * Resumes the tasks in a state (`dead`, `parked` or `retrying`), at most `max`, and returns how many.
   *
   * *Errors*: `invalid` for another state.
   * *Consistency*: not atomic; a task is skipped if it has changed meanwhile, or if its unique name is taken.
   * *Cost*: that of `tasks`, and one round trip for each.
   */
  async resumeAll(state: TaskState, max: number, options?: CallOptions): Promise<number> {
    return await call(this[NATIVE], "pool.resume_all", [state, max], options);
  }

  /**
   * Assigns a tenant to a group of workers: from now on, only workers of this group run its tasks and
   * residents. The group "default" serves all tenants that were never assigned.
   *
   * Those that wait follow it, and those that run do so when they next start. If the group has no workers,
   * tasks wait for one: `counts` returns how many, and `workers` which groups have workers.
   * *Consistency*: when this returns, no program adds a task of the tenant to another group.
   * *Cost*: one round trip.
   */
  async assignTenant(tenant: string, group: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.assign_tenant", [tenant, group], options);
  }

  /**
   * Closes all workers of the pool, in all programs, and waits until they have ended. Tasks that wait are
   * kept, and run when there are workers again.
   */
  async shutdown(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.shutdown", [], options);
  }

  /**
   * Returns the statement that adds a task in a Postgres transaction of your own. The task exists when that
   * commits, and not at all if it rolls back.
   *
   * Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead
   * letter if its `unique` name is taken or a task in `after` is unknown.
   *
   * *Errors*: `invalid` as for `enqueue`, and on other engines; `closed`.
   * *Cost*: none; the statement inserts one row.
   */
  enqueueStatement(kind: string, payload: T, options?: Options.TaskOptions): Promise<records.Statement> {
    return addThrough(this[VALUES], kind, [payload], options, async (options) => {
      return records.statement(
        read(this[NATIVE], "pool.enqueue_statement", [
          kind,
          this[VALUES].encode(payload),
          unlessAborted(options ?? {}),
        ]),
      );
    });
  }

  /**
   * Returns the task with this id, which any program may have added.
   *
   * *Errors*: `invalid` if this is not the id of a task.
   * *Cost*: none; the first call on the task shows whether it exists.
   */
  task(id: string): Task<T> {
    return new Task(read(this[NATIVE], "pool.task", [id]), this[VALUES]);
  }

  /**
   * Returns the resident of a key, whether it runs or waits for a worker.
   *
   * *Errors*: `not_found` if there is none; `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async resident(key: string, options?: Options.TenantOptions): Promise<Task<T>> {
    return new Task(await call(this[NATIVE], "pool.resident", [key], options), this[VALUES]);
  }

  /**
   * Returns the tasks in a state, at most `max`; for example the dead letters (`dead`).
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Consistency*: each task as it was at some moment of the search.
   * *Cost*: a few round trips for some hundreds, however many other tasks there are.
   */
  async tasks(state: TaskState, max: number, options?: CallOptions): Promise<records.TaskInfo[]> {
    return (await call<records.TaskInfoFields[]>(this[NATIVE], "pool.tasks", [state, max], options)).map(
      records.taskInfo,
    );
  }

  /**
   * Returns the state of a schedule.
   *
   * *Errors*: `not_found` if there is none; `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async scheduleInfo(name: string, options?: Options.TenantOptions): Promise<records.ScheduleInfo> {
    return records.scheduleInfo(await call(this[NATIVE], "pool.schedule_info", [name], options));
  }

  /**
   * Returns the schedules of all tenants, sorted by name.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Consistency*: each as it was at some moment of the search.
   * *Cost*: two round trips for some hundreds.
   */
  async schedules(options?: CallOptions): Promise<records.ScheduleInfo[]> {
    return (await call<records.ScheduleInfoFields[]>(this[NATIVE], "pool.schedules", [], options)).map(
      records.scheduleInfo,
    );
  }

  /**
   * Returns the number of tasks of each tenant, and that of each kind. So each task is counted twice.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async counts(options?: CallOptions): Promise<records.TaskCount[]> {
    return (await call<records.TaskCountFields[]>(this[NATIVE], "pool.counts", [], options)).map(
      records.taskCount,
    );
  }

  /**
   * Returns how many tasks are due and have not started, and how long the oldest has waited: for each tenant,
   * kind and priority, sorted by these.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Consistency*: each task as it was at some moment of the search.
   * *Cost*: it reads all waiting tasks without their payloads, some hundreds at a time; `counts` takes one
   * round trip.
   */
  async backlog(options?: CallOptions): Promise<records.Backlog[]> {
    return (await call<records.BacklogFields[]>(this[NATIVE], "pool.backlog", [], options)).map(
      records.backlog,
    );
  }

  /**
   * Returns the workers of the pool in all programs. One that died is listed until its lease ends.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips.
   */
  async workers(options?: CallOptions): Promise<records.WorkerInfo[]> {
    return (await call<records.WorkerInfoFields[]>(this[NATIVE], "pool.workers", [], options)).map(
      records.workerInfo,
    );
  }

  /**
   * Starts a worker: it runs tasks with these handlers, one for each kind, until it is closed. What a handler
   * returns is the result of the task; if it fails, the task is retried. Any number of programs can do this,
   * also with handlers for other kinds. A task without a key starts on any worker that has room.
   *
   * *Errors*: `invalid` without handlers; `closed`, `timeout`, `unavailable`.
   * *Consistency*: at least once: the tasks of a killed program run elsewhere after the lease.
   * *Cost*: some round trips to join; an idle worker sends about one command a second. It holds only the tasks
   * that it runs.
   *
   * @example
   * await using worker = await pool.work({ greet: (job) => `hello ${job.payload}` });
   */
  async work(
    handlers: Record<string, TaskHandler<T>>,
    options: HandlerOptions.WorkOptions<T> = {},
  ): Promise<Worker> {
    const { onError, retryIf, ...given } = options;
    const known = callable(handlers);
    const native = await call<Handle>(this[NATIVE], "pool.work", [Object.keys(handlers)], given);
    return new Worker(native, this[VALUES], "worker", handleThrough(this[VALUES], known), options);
  }

  /** Ends this handle, and closes its workers. Other handles of the pool go on, and tasks that wait are kept. */
  async release(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.release", [], options);
  }

  /**
   * Ends all handles of the pool in this client, each as `release` does. It warns if that ends a worker of
   * another handle. A second call does nothing.
   */
  async close(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.close", [], options);
  }

  /**
   * Returns the settings of the pool, for each kind how many tasks are in each state, and why tasks wait.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: about ten round trips, and one for each long queue. Tasks that run, or wait for their key or for
   * other tasks, are read one by one: up to 20,000 of each sort.
   */
  async info(options?: CallOptions): Promise<records.PoolInfo> {
    return records.poolInfo(await call(this[NATIVE], "pool.info", [], options));
  }

  /**
   * Returns a page of the tasks that match a filter. They come state by state; those that have ended come
   * newest first.
   *
   * *Errors*: `invalid` for a wrong cursor; `closed`, `timeout`, `unavailable`.
   * *Consistency*: a task that changes its state meanwhile may come twice or not at all.
   * *Cost*: two to four round trips for each 250 tasks that it looks at. A state, a full id, and the time of
   * an end narrow the search without a scan.
   */
  async find(options?: Options.FindOptions): Promise<records.TaskPage> {
    return records.taskPage(await call(this[NATIVE], "pool.find", [], options));
  }

  /**
   * Groups tasks by their kind, their state and the cause of their error. They are dead, parked or retrying,
   * or have a step that fails. The largest group is first.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: it reads all these tasks with their errors: four round trips for each 250.
   */
  async errorGroups(options?: Options.ErrorGroupOptions): Promise<records.ErrorGroup[]> {
    return (await call<records.ErrorGroupFields[]>(this[NATIVE], "pool.error_groups", [], options)).map(
      records.errorGroup,
    );
  }

  /**
   * Returns the numbers of the pool over the last day, oldest first: one sample a minute for the last hour,
   * and four an hour before that. Its workers store them, so there are none of a time without workers, or in
   * which nothing changed.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async history(options?: CallOptions): Promise<records.PoolSample[]> {
    return (await call<records.PoolSampleFields[]>(this[NATIVE], "pool.history", [], options)).map(
      records.poolSample,
    );
  }

  /**
   * Returns the next page of the pool's feed: the tasks that became done, dead, parked or cancelled, in the
   * order of time.
   *
   * *Errors*: as `find`.
   * *Consistency*: a cursor stays valid across restarts. A task is left out if it was resumed, or is no longer
   * kept.
   * *Cost*: seven round trips for up to 250 tasks; while it waits, it polls up to four times a second.
   */
  async events(options?: Options.FeedOptions): Promise<records.TaskPage> {
    return records.taskPage(await call(this[NATIVE], "pool.events", [], options));
  }

  /**
   * Says what keeps the tasks of a key waiting: why the task that holds the key has not ended, or its
   * resident.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: about ten round trips; if no task of this tenant holds the key, a scan of the tasks that have not
   * ended.
   */
  async whyKey(key: string, options?: Options.TenantOptions): Promise<records.Why> {
    return records.why(await call(this[NATIVE], "pool.why_key", [key], options));
  }

  /**
   * Returns all limits and pauses that are set.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips for some hundreds.
   */
  async limits(options?: CallOptions): Promise<records.LimitInfo[]> {
    return (await call<records.LimitInfoFields[]>(this[NATIVE], "pool.limits", [], options)).map(
      records.limitInfo,
    );
  }

  /**
   * Returns the last five runs of a schedule that have ended or are parked, oldest first. One that was no
   * longer kept at the next tick is left out.
   *
   * *Errors*, *cost*: as `scheduleInfo`.
   */
  async scheduleRuns(name: string, options?: Options.TenantOptions): Promise<records.ScheduleRun[]> {
    return (await call<records.ScheduleRunFields[]>(this[NATIVE], "pool.schedule_runs", [name], options)).map(
      records.scheduleRun,
    );
  }

  /**
   * Returns the payload of a schedule's tasks.
   *
   * *Errors*: `not_found` if there is no such schedule; `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async schedulePayload(name: string, options?: Options.TenantOptions): Promise<T> {
    return this[VALUES].decode(await call<Content>(this[NATIVE], "pool.schedule_payload", [name], options));
  }

  /**
   * Retries the dead and parked tasks that match, oldest first, or with that state the cancelled ones. With
   * the state "retrying" or "delayed", it runs those now.
   * *Consistency*: not atomic. Tasks that are enqueued or fail again meanwhile are left alone.
   * *Cost*: that of `find`, and a round trip for about 20 changes.
   */
  async resumeWhere(options?: Options.BulkOptions): Promise<records.BulkResult> {
    return records.bulkResult(await call(this[NATIVE], "pool.resume_where", [], options));
  }

  /**
   * Cancels the tasks that match and have not ended.
   * *Consistency*: as `resumeWhere`.
   */
  async cancelWhere(options?: Options.BulkOptions): Promise<records.BulkResult> {
    return records.bulkResult(await call(this[NATIVE], "pool.cancel_where", [], options));
  }

  /**
   * Deletes the tasks that match. The filter needs an id, or a state other than "running".
   * *Consistency*: as `resumeWhere`.
   */
  async deleteWhere(options?: Options.BulkOptions): Promise<records.BulkResult> {
    return records.bulkResult(await call(this[NATIVE], "pool.delete_where", [], options));
  }

  /**
   * Pauses the pool, a kind or a tenant. Its limits stay as they are, and setting them does not end the pause.
   * *Consistency*: when this returns, no worker claims such a task; running tasks continue.
   * *Cost*: one round trip.
   */
  async pause(options?: Options.PauseOptions): Promise<void> {
    await call(this[NATIVE], "pool.pause", [], options);
  }

  /**
   * Ends a pause, also one that was set with a limit. The other limits stay, and so do pauses of other kinds
   * and tenants.
   */
  async resume(options?: Options.PauseOptions): Promise<void> {
    await call(this[NATIVE], "pool.resume", [], options);
  }

  /**
   * Pauses a schedule, also if a program declares it again. Runs in between are not made up for.
   *
   * *Errors*: `not_found` if there is none.
   */
  async pauseSchedule(name: string, options?: Options.TenantOptions): Promise<void> {
    await call(this[NATIVE], "pool.pause_schedule", [name], options);
  }

  /**
   * Ends the pause of a schedule, also one that it was declared with.
   *
   * *Errors*: `not_found` if there is none.
   */
  async resumeSchedule(name: string, options?: Options.TenantOptions): Promise<void> {
    await call(this[NATIVE], "pool.resume_schedule", [name], options);
  }

  /**
   * Adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is.
   *
   * *Errors*: `not_found` if there is none.
   */
  async trigger(name: string, options?: Options.TenantOptions): Promise<Task<T>> {
    return new Task(await call(this[NATIVE], "pool.trigger", [name], options), this[VALUES]);
  }

  /**
   * Closes the worker with this id, in any program: it takes nothing new, and its handlers have their grace.
   * This does not wait.
   *
   * *Errors*: `not_found` if there is no such worker.
   */
  async drain(worker: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "pool.drain", [worker], options);
  }

  /**
   * Sets a budget, such as the tokens of a provider, which handlers `spend` over all workers. All units of a
   * period may be spent at once.
   *
   * *Errors*: `invalid`, `closed`, `timeout`, `unavailable`.
   * *Consistency*: when this returns, no spend exceeds it. What was spent still counts, and the same budget
   * again changes nothing.
   * *Cost*: one round trip; a few more if it changes.
   */
  async limitBudget(name: string, options?: Options.BudgetOptions): Promise<void> {
    await call(this[NATIVE], "pool.limit_budget", [name], options);
  }

  /**
   * Returns the budgets that are set, sorted by name.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: two round trips.
   */
  async budgets(options?: CallOptions): Promise<records.BudgetInfo[]> {
    return (await call<records.BudgetInfoFields[]>(this[NATIVE], "pool.budgets", [], options)).map(
      records.budgetInfo,
    );
  }

  /**
   * Sends a message to the mailbox `name` of the task with this `taskId`, and adds that task in the same step
   * if it does not exist. One that is done or cancelled is replaced.
   *
   * *Errors*: `invalid` without a `taskId`, or with `unique` or `after`; `conflict` if the task is a dead
   * letter; those of `enqueue`.
   * *Consistency*: a task that ends without this message begins again with it.
   * *Cost*: one round trip; four to replace a task.
   */
  async enqueueAndNotify<S = T>(
    kind: string,
    payload: T,
    name: string,
    message: S,
    options: Options.TaskOptions & CheckpointOptions<S> = {},
  ): Promise<Task<T>> {
    const { codec, ...ofTask } = checked(options);
    return await addThrough(this[VALUES], kind, [payload], ofTask, async (options) => {
      const args = [
        kind,
        this[VALUES].encode(payload),
        name,
        signalValues(this[VALUES], codec).encode(message),
      ];
      return new Task(await call(this[NATIVE], "pool.enqueue_and_notify", args, options), this[VALUES]);
    });
  }

  /**
   * Replays each unfinished workflow that has run before, and returns those that diverge; their `error` says
   * how. Open the client with "memory://?replay=check", import an export of real tasks, and start a worker
   * with the new code. No step runs there. It first removes the pauses and limits of that copy. Tasks without
   * a worker are left out, with a warning.
   *
   * *Errors*: `invalid` on any other URL, and without a worker; `timeout` if a task does not start; `closed`.
   * *Cost*: one run of each task, and three seconds more if it diverges.
   */
  async checkReplays(options?: CallOptions): Promise<records.TaskInfo[]> {
    return (await call<records.TaskInfoFields[]>(this[NATIVE], "pool.check_replays", [], options)).map(
      records.taskInfo,
    );
  }

  /**
   * Adds middleware around the calls that add tasks, around handlers, or both. The first one added is the
   * outermost. It applies to this object, and to the workers that it starts from now on.
   *
   * @example
   * const mails = await client.pool("mails", { codec: json() });
   * mails.use({
   *   enqueue: ({ options }, next) => next({ tenant: "acme", ...options }),
   *   handle: (job, next) => next().finally(() => console.log(job.id, "has ended")),
   * });
   */
  use(middleware: Middleware<T>): this {
    addMiddleware(this[VALUES], middleware);
    return this;
  }

  /** What `await using` calls: {@link release}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }
}
