// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import {
  type CheckpointOptions,
  checkpointValues,
  decodeCheckpoint,
  signalValues,
} from "../checkpoint_codecs.js";
import { checked } from "../checks.js";
import { addThrough } from "../enqueuing.js";
import { Held, NATIVE, PARTS, VALUES } from "../held.js";
import { type OnceOptions, runOnce } from "../once.js";
import { currentOrigin } from "../origin.js";
import type { Content } from "../packed.js";
import { type CallOptions, call, read } from "../queue.js";
import type { Step } from "../step.js";
import { unlessSentBack, unlessSuspended } from "../suspension.js";
import { readStored } from "../unreadable.js";
import { checkTimeout, durableWait } from "../waits.js";
import type * as Options from "./options.js";
import * as records from "./records.js";
import type { CancelLevel } from "./words.js";

/**
 * A task that a handler runs. Its writes are refused if another worker has the task by then.
 *
 * If the task is not done when the handler returns, call `giveUp`, `decline`, `postpone` or `leaveOpen`
 * before.
 *
 * *Errors*: `suspended` if the task goes on in a later run, and `fenced` if another worker has it: pass
 * these on; `invalid` for a name that is used twice in a run, and for a call inside a step of a workflow.
 *
 * *Errors*: `suspended` if the task goes on in a later run, and `fenced` if another worker has it: pass
 * these on.
 */
export class Job<T> extends Held<T> {
  /** Returns the id of its task. */
  get id(): string {
    return read(this[NATIVE], "job.id");
  }

  /** Returns its kind. */
  get kind(): string {
    return read(this[NATIVE], "job.kind");
  }

  /** Returns its kind, under the name that an `Invocation` of a command has for it. */
  get name(): string {
    return read(this[NATIVE], "job.name");
  }

  /** Returns its payload. */
  get payload(): T {
    return this[VALUES].decode(read<Content>(this[NATIVE], "job.payload"));
  }

  /** Returns the version of its payload. */
  get version(): number {
    return read(this[NATIVE], "job.version");
  }

  /** Returns whether this run or an earlier one has a checkpoint of this name that is done. */
  remembers(name: string): boolean {
    return read(this[NATIVE], "job.remembers", [name]);
  }

  /**
   * Returns the value that `remember` or `once` has stored under this name.
   *
   * *Errors*: `not_found` if there is none.
   */
  recall(name: string): T {
    return decodeCheckpoint(
      checkpointValues(this[VALUES]),
      read<Content>(this[NATIVE], "job.recall", [name]),
    ) as T;
  }

  /** Returns its key; empty if it has none. */
  get key(): string {
    return read(this[NATIVE], "job.key");
  }

  /** Returns its tenant; empty if it has none. */
  get tenant(): string {
    return read(this[NATIVE], "job.tenant");
  }

  /** Returns the number of this attempt, from 1: one more than the number of failures. */
  get attempt(): number {
    return read(this[NATIVE], "job.attempt");
  }

  /** Returns how many tasks of the batch succeeded, if this task was added to run after them. */
  get batchSucceeded(): bigint {
    return read(this[NATIVE], "job.batch_succeeded");
  }

  /** Returns how many tasks of the batch failed or were cancelled, if this task was added to run after them. */
  get batchFailed(): bigint {
    return read(this[NATIVE], "job.batch_failed");
  }

  /**
   * Returns a fencing token: a number that is higher for each later run in the pool. Send it with writes to
   * other systems. If they keep the highest one for each task or key, they can refuse writes of a worker that
   * has lost the task.
   */
  get fence(): bigint {
    return read(this[NATIVE], "job.fence");
  }

  /** Returns the headers that its task was added with, sorted by name. */
  get headers(): [name: string, value: Uint8Array][] {
    return read(this[NATIVE], "job.headers");
  }

  /** Returns the header of this name as text; empty if there is none. */
  header(name: string): string {
    return read(this[NATIVE], "job.header", [name]);
  }

  /** Returns the time until its `timeLimitMs` ends, if it has one. */
  get timeLeftMs(): number | undefined {
    const found = read<bigint | undefined>(this[NATIVE], "job.time_left");
    return found === undefined ? undefined : Number(found) / 1e3;
  }

  /**
   * Returns why its handler should stop, if it should: the worker closes and it may finish ("draining"), the
   * task was cancelled or its grace is over ("cancelled"), its time limit has ended ("deadline"), or the
   * worker has lost it or it is suspended ("fenced").
   *
   * It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an
   * effect that must not be repeated.
   */
  get stopReason(): CancelLevel | undefined {
    return read(this[NATIVE], "job.stop_reason");
  }

  /**
   * Returns the results of the tasks that it came `after`, or of its batch, in their order. There is nothing
   * in the place of a task that has failed, was cancelled or has returned nothing.
   *
   * *Errors*: `fenced` if another worker has the task by now: stop; `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  results(options?: CallOptions): Promise<(T | undefined)[]> {
    return unlessSuspended<(T | undefined)[]>(this[NATIVE], async () => {
      return (await call<(Content | undefined)[]>(this[NATIVE], "job.results", [], options)).map(
        (each) => each && this[VALUES].decodeResult(each),
      );
    });
  }

  /**
   * Reports the progress of the task; `info` and `watchProgress` of the task show it. A replay does not report
   * it again.
   *
   * *Errors*: `fenced` if another worker has the task by now: stop; `invalid` above `max_value`; `closed`,
   * `timeout`, `unavailable`.
   * *Cost*: one round trip, which concurrent calls share.
   */
  progress(text: string, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.progress", [text], options);
    });
  }

  /**
   * Reports that a resident has started well, which `waitReady` of its task waits for. One that calls
   * `receive` need not call this.
   *
   * *Errors*: `invalid` for a task that is no resident; `fenced` if another worker has it by now: stop.
   * *Cost*: one round trip, which concurrent calls share.
   */
  reportReady(options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.report_ready", [], options);
    });
  }

  /**
   * Adds a line to the log of the task, which `logs` of the task and its page in the dashboard show. A line is
   * cut after 2,000 bytes. A replay does not add it again.
   *
   * *Errors*: `fenced` if another worker has the task by now: stop.
   * *Consistency*: the line is sent at once, and is stored before the task ends. A crash loses at most the
   * last line.
   * *Cost*: one write; the call waits only for earlier lines.
   */
  log(text: string, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.log", [text], options);
    });
  }

  /**
   * Adds a child task to the same pool, unless another worker has this task by now, and returns its id. It has
   * the same tenant, if the options name none.
   *
   * *Errors*: `fenced` if another worker has the task by now: stop; those of the pool's `enqueue`.
   * *Consistency*: when this returns, the child is stored. A replay gets the same id, and adds nothing. A
   * retry adds those children again that no checkpoint has followed: give each a `taskId` to get it once.
   * *Cost*: one round trip.
   */
  enqueue(kind: string, payload: T, options?: Options.TaskOptions): Promise<string> {
    return unlessSuspended(this[NATIVE], () =>
      addThrough(this[VALUES], kind, [payload], options, async (options) => {
        return await call(this[NATIVE], "job.enqueue", [kind, this[VALUES].encode(payload)], options);
      }),
    );
  }

  /**
   * Stores the result of a finished part of the task, so that a retry can skip that part: see `remembers` and
   * `recall`. `once` does all three.
   *
   * *Errors*: as `progress`.
   * *Consistency*: it is kept until the task is done. If the worker dies before this returns, the part may run
   * again.
   * *Cost*: one round trip, which concurrent calls share.
   */
  remember(name: string, result: T, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.remember", [name, currentOrigin(), this[VALUES].encode(result)], options);
    });
  }

  /**
   * Waits for the next message to a resident, and returns whether there is one. If not, the resident ends
   * here, and its handler returns.
   *
   * Messages come in order. Several that wait are handed out one after the other, and count together: the
   * answers and the kept state are stored with them, in one atomic step, when the handler asks for more. If
   * the handler fails before that, its next run gets them again.
   *
   * *Errors*: `invalid` for a task that was not started by `dispatch`; `fenced` if another worker has the
   * resident by now: that one gets the messages.
   * *Cost*: one round trip, which concurrent calls share.
   */
  receive(options?: CallOptions): Promise<boolean> {
    return unlessSuspended<boolean>(this[NATIVE], async () => {
      return await call(this[NATIVE], "job.receive", [], options);
    });
  }

  /**
   * Ends the task with this result, together with a step on maps and streams: all is stored, or nothing. What
   * the handler returns after that changes nothing.
   *
   * So the effects of a task are exact, however often it runs. The pool and all maps and streams of the step
   * have to be in one scope.
   *
   * *Errors*: `fenced` if another worker has the task by now; `conflict` if a condition of the step does not
   * hold; `invalid` if a part of the step is not in the scope of the pool; the errors of its parts. Then
   * nothing was stored, and the task continues.
   * *Cost*: one round trip.
   *
   * @example
   * await job.doneWith("sold", new Step().map(stock.txn().incr("pens", -1)));
   */
  doneWith(result: T, step: Step, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.done_with", [this[VALUES].encode(result), step[PARTS]], options);
    });
  }

  /**
   * Ends the messages that the resident has received so far, together with a step on maps and streams: the
   * kept state, the answers and the step are stored, or nothing.
   *
   * *Errors*: as `doneWith`. After an error, `receive` returns the messages again.
   */
  ackWith(step: Step, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.ack_with", [step[PARTS]], options);
    });
  }

  /** Returns the payload of the last message to the resident. */
  get message(): T {
    return this[VALUES].decode(read<Content>(this[NATIVE], "job.message"));
  }

  /** Returns whether the last message is a request, which the resident has to `answer`. */
  get asks(): boolean {
    return read(this[NATIVE], "job.asks");
  }

  /**
   * Answers the last message, if it was a request. The caller gets the answer when the handler receives the
   * next message.
   */
  answer(payload: T): void {
    read(this[NATIVE], "job.answer", [this[VALUES].encode(payload)]);
  }

  /** Keeps the state of the resident, together with the last message. Its next run gets it, on whatever worker. */
  keep(state: T): void {
    read(this[NATIVE], "job.keep", [this[VALUES].encode(state)]);
  }

  /** Returns the state that the resident has kept last, also in an earlier run; nothing if there is none. */
  get kept(): T | undefined {
    const found = read<Content | undefined>(this[NATIVE], "job.kept");
    return found === undefined ? undefined : this[VALUES].decode(found);
  }

  /** Makes the task a dead letter with this reason when the handler returns or fails: it is not retried. */
  giveUp(reason: string): void {
    read(this[NATIVE], "job.give_up", [reason]);
  }

  /**
   * Says that this worker cannot run the task, for example because a newer program has written its payload.
   * When the handler returns or fails, the task goes to another worker without using a retry. If all have
   * declined it, the attempt fails with this reason.
   *
   * A handler that fails because the payload cannot be decoded declines its task without this call.
   */
  decline(reason: string): void {
    read(this[NATIVE], "job.decline", [reason]);
  }

  /** Runs the task again after this time, when the handler has returned. This does not count as a retry. */
  postpone(pauseMs: number): void {
    read(this[NATIVE], "job.postpone", [pauseMs]);
  }

  /**
   * Leaves the task open when the handler returns, and returns a token. Any program can then end the task with
   * this token, by `complete` or `fail` of the pool. If that does not happen within this time, the task is
   * retried.
   */
  leaveOpen(withinMs: number): string {
    return read(this[NATIVE], "job.leave_open", [withinMs]);
  }

  /**
   * Waits for this time, counted from the first run that gets here. Unless that is short, the task is
   * suspended: its handler is stopped, it holds no worker, and afterwards the handler is called again from its
   * top.
   * *Cost*: one round trip; none if it is stored.
   */
  sleep(name: string, timeMs: number, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await durableWait(this[NATIVE], "job.sleep", [name, currentOrigin(), timeMs], options);
    });
  }

  /**
   * Waits for the `signal` of this name and returns its value; nothing if the `timeoutMs` is over first. The
   * signal may have come earlier. Meanwhile the task is suspended, as in `sleep`.
   * *Consistency*: all runs get the same outcome.
   * *Cost*: one round trip, and one more for a time-out.
   */
  async wait<S = T>(
    name: string,
    options: Options.SignalOptions & CheckpointOptions<S> = {},
  ): Promise<S | undefined> {
    const { codec, ...others } = checked(options);
    const found = await unlessSuspended(this[NATIVE], () =>
      durableWait<Content | undefined>(this[NATIVE], "job.wait", [name, currentOrigin()], others),
    );
    // A signal without a value is `null`, because `undefined` means a time-out.
    const values = signalValues(this[VALUES], codec);
    return (
      found &&
      unlessSuspended(this[NATIVE], () =>
        readStored(this[NATIVE], name, () => decodeCheckpoint(values, found, null) as S),
      )
    );
  }

  /**
   * Waits until one of several checkpoints has its outcome, and returns the name of that; empty text if the
   * `timeoutMs` is over first. They are signals, or children of `start`. The call that waits for that
   * checkpoint then returns its value at once.
   * *Consistency*: all runs get the same name.
   * *Cost*: three round trips; none if it is stored.
   */
  first(name: string, among: Iterable<string>, options?: Options.SignalOptions): Promise<string> {
    return unlessSuspended<string>(this[NATIVE], async () => {
      return await durableWait(this[NATIVE], "job.first", [name, currentOrigin(), [...among]], options);
    });
  }

  /**
   * Adds a child task, once for all runs, and returns its result: `start`, and then `join`.
   *
   * *Errors*: those of both.
   * *Cost*: two round trips; none if it is stored.
   */
  async call<R = T>(
    name: string,
    kind: string,
    payload: T,
    options: Options.ChildOptions = {},
  ): Promise<R | undefined> {
    const { timeoutMs, ...ofTask } = checked(options);
    checkTimeout(this[NATIVE], timeoutMs);
    await this.start(name, kind, payload, ofTask);
    const ofWait = { timeoutMs, signal: options.signal };
    const found = await unlessSuspended(this[NATIVE], () =>
      durableWait<Content | undefined>(this[NATIVE], "job.join_called", [name, currentOrigin()], ofWait),
    );
    return (
      found &&
      unlessSuspended(this[NATIVE], () =>
        readStored(this[NATIVE], name, () => this[VALUES].decodeResult(found) as unknown as R),
      )
    );
  }

  /**
   * Adds a child task, once for all runs, and returns its id. It has the tenant, the priority and the headers
   * of this task, unless the options name them. A child that no other task waits for is cancelled when this
   * task is done or cancelled, unless it is `detached`.
   *
   * *Errors*: those of the pool's `enqueue`, where each run gets a `conflict` again; `invalid` for a child
   * with the key of this task.
   * *Cost*: one round trip; none if it is stored.
   */
  start(name: string, kind: string, payload: T, options?: Options.TaskOptions): Promise<string> {
    return unlessSuspended(this[NATIVE], () =>
      addThrough(this[VALUES], kind, [payload], options, async (options) => {
        return await call(
          this[NATIVE],
          "job.start",
          [name, currentOrigin(), kind, this[VALUES].encode(payload)],
          options,
        );
      }),
    );
  }

  /**
   * Waits until the child that `start` has added under this name has ended, and returns its result. Meanwhile
   * the task is suspended, as in `sleep`.
   *
   * *Errors*: `conflict` if the child is a dead letter, or was cancelled or deleted; `timeout` if the
   * `timeoutMs` is over first: the child goes on, and can be joined again. Each run gets the same error.
   * *Cost*: one round trip, and two more with a time-out; none if it is stored.
   */
  async join<R = T>(name: string, options?: Options.SignalOptions): Promise<R | undefined> {
    const found = await unlessSuspended(this[NATIVE], () =>
      durableWait<Content | undefined>(this[NATIVE], "job.join", [name, currentOrigin()], options),
    );
    return (
      found &&
      unlessSuspended(this[NATIVE], () =>
        readStored(this[NATIVE], name, () => this[VALUES].decodeResult(found) as unknown as R),
      )
    );
  }

  /**
   * Does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it counts
   * exactly once, however often the task runs. The pool and all maps and streams of the step have to be in one
   * scope.
   *
   * *Errors*: `conflict` if a condition of the step does not hold: each run gets that.
   * *Cost*: one round trip; none if it is stored.
   */
  onceWith(name: string, step: Step, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.once_with", [name, currentOrigin(), step[PARTS]], options);
    });
  }

  /**
   * Returns a text that is the same for this name in all runs of this task, and for no other. Give it to
   * another system as the idempotency key of a request inside `once`. It has up to 32 ASCII characters.
   */
  tokenOf(name: string): string {
    return read(this[NATIVE], "job.token_of", [name]);
  }

  /**
   * Begins the task again when the handler has returned, with this payload and without checkpoints. It keeps
   * its id, its key, its options, and the signals that it has not taken. In a `workflow` it ends the run at
   * once, as a suspension does.
   */
  again(payload: T): void {
    read(this[NATIVE], "job.again", [this[VALUES].encode(payload)]);
  }

  /**
   * Adds a chunk of text to the output of the task, which `watchOutput` of the task reads in any program. If
   * its step or its attempt does not succeed, readers are told to discard it. A replay does not write it
   * again.
   *
   * *Errors*: `limited` above 4 MiB, where each chunk counts 8 bytes and the name of its step too; `invalid`
   * for a resident.
   * *Consistency*: it is stored before the next checkpoint, and before the task ends.
   * *Cost*: it does not wait. The chunks of 100 ms share one write.
   */
  output(text: string, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.output", [currentOrigin(), text], options);
    });
  }

  /**
   * Stores a value under a name, in the place of the last one. `published` of the task reads it in any
   * program, for as long as the task is kept. A replay does not set it back.
   *
   * *Errors*: `limited` if all values and their names have over 64 KiB.
   * *Cost*: one round trip, which sends all values of the task.
   */
  publish(name: string, value: T, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.publish", [name, currentOrigin(), this[VALUES].encode(value)], options);
    });
  }

  /**
   * Takes an estimate from a budget of the pool, and returns a receipt for `settle`. Call it just before the
   * request that it pays for; in a durable function, inside the step.
   *
   * If the budget is used up, the handler is stopped as in a suspension. The task goes back to its place in
   * the queue, and uses no retry. If the next run would repeat an earlier spend or another step, the call
   * waits instead.
   *
   * *Errors*: `not_found` for an unknown budget; `invalid` for an estimate above its rate.
   * *Consistency*: each call counts once, and a replay does not count. An estimate that is never settled stays
   * spent.
   * *Cost*: one round trip, which concurrent calls share.
   */
  spend(budget: string, estimate: number, options?: CallOptions): Promise<string> {
    return unlessSentBack<string>(this[NATIVE], async () => {
      return await call(this[NATIVE], "job.spend", [currentOrigin(), budget, estimate], options);
    });
  }

  /**
   * Replaces the estimate of a `spend` with its true cost. What that frees goes to the tasks that wait.
   *
   * *Errors*: `invalid` for a text that is no receipt.
   * *Consistency*: only the first call for a receipt counts. A later step of its task may make it, unless the
   * worker has died in between. If the engine cannot be reached, the estimate stays, with a warning.
   * *Cost*: one round trip, which concurrent calls share.
   */
  settle(receipt: string, cost: number, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.settle", [receipt, cost], options);
    });
  }

  /**
   * Keeps all tasks of its kind queued for this time, as the header "Retry-After" asks. The call does not
   * return: the handler is stopped as in a suspension, once its other steps have ended. The task goes back to
   * its place in the queue, and uses no retry. `resume` of the pool ends a hold early.
   *
   * *Errors*: `invalid` for a resident, or for over 366 days.
   * *Cost*: one round trip.
   */
  holdKind(timeMs: number, options?: CallOptions): Promise<void> {
    return unlessSentBack<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.hold_kind", [currentOrigin(), timeMs], options);
    });
  }

  /** Keeps all tasks of its tenant queued for this time, as `holdKind` does. */
  holdTenant(timeMs: number, options?: CallOptions): Promise<void> {
    return unlessSentBack<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.hold_tenant", [currentOrigin(), timeMs], options);
    });
  }

  /**
   * Waits for the next message in the mailbox of this name, and returns it; nothing if the `timeoutMs` is over
   * first. Meanwhile the task is suspended, as in `sleep`.
   *
   * *Errors*: as `sleep`.
   * *Consistency*: all runs get the same messages and time-outs.
   * *Cost*: a checkpoint, and another for a `timeoutMs`.
   */
  async nextMessage<S = T>(
    name: string,
    options: Options.SignalOptions & CheckpointOptions<S> = {},
  ): Promise<S | undefined> {
    const { codec, ...others } = checked(options);
    const found = await unlessSuspended(this[NATIVE], () =>
      durableWait<Content | undefined>(this[NATIVE], "job.next_message", [name, currentOrigin()], others),
    );
    // A signal without a value is `null`, because `undefined` means a time-out.
    const values = signalValues(this[VALUES], codec);
    return (
      found &&
      unlessSuspended(this[NATIVE], () =>
        readStored(this[NATIVE], name, () => decodeCheckpoint(values, found, null) as S),
      )
    );
  }

  /**
   * Returns whether this task takes the new way at a change of the code. That is false if an earlier run has
   * already gone past this place without asking. The answer is stored, so it is the same in all later runs. If
   * it is true, a workflow diverges on code that lacks this call, such as the old code in a rolling deploy:
   * see `assumeNew`.
   *
   * *Errors*: `invalid` if another call has this name; as `sleep`.
   * *Cost*: one round trip; none if it is stored.
   */
  isNew(name: string, options?: CallOptions): Promise<boolean> {
    return unlessSuspended<boolean>(this[NATIVE], async () => {
      return await call(this[NATIVE], "job.is_new", [name], options);
    });
  }

  /**
   * Takes the place of `isNew` once the old way is removed from the code. Keep it while tasks that have called
   * `isNew` are unfinished.
   *
   * *Errors*: as `isNew`.
   * *Cost*: one round trip; none if it is stored.
   */
  assumeNew(name: string, options?: CallOptions): Promise<void> {
    return unlessSuspended<void>(this[NATIVE], async () => {
      await call(this[NATIVE], "job.assume_new", [name], options);
    });
  }

  /**
   * Returns the time at which the first run got here, by the engine's clock.
   *
   * *Errors*: as `sleep`.
   * *Cost*: one round trip; none if it is stored.
   */
  now(name: string, options?: CallOptions): Promise<Date> {
    return unlessSuspended<Date>(this[NATIVE], async () => {
      return await call(this[NATIVE], "job.now", [name], options);
    });
  }

  /**
   * Returns a UUID that is the same in all runs. It follows from `tokenOf`, so it is no secret.
   *
   * *Errors*: as `sleep`.
   * *Cost*: one round trip; none if it is stored.
   */
  uuid(name: string, options?: CallOptions): Promise<string> {
    return unlessSuspended<string>(this[NATIVE], async () => {
      return await call(this[NATIVE], "job.uuid", [name], options);
    });
  }

  /**
   * Returns the dead letter for which `onDead` has added this task, as it was at its death.
   *
   * *Errors*: `invalid` for any other task; `fenced` if this run is over.
   * *Cost*: two round trips.
   */
  deadLetter(options?: CallOptions): Promise<records.TaskInfo> {
    return unlessSuspended<records.TaskInfo>(this[NATIVE], async () => {
      return records.taskInfo(await call(this[NATIVE], "job.dead_letter", [], options));
    });
  }

  /**
   * Answers the last message of this mailbox, if its sender has asked. Otherwise it does nothing.
   *
   * *Errors*: `invalid` above `max_value`, and before the first message of that mailbox.
   */
  answerTo<A = T>(name: string, answer: A, options: CheckpointOptions<A> = {}): void {
    const encoded = signalValues(this[VALUES], checked(options).codec).encode(answer);
    read(this[NATIVE], "job.answer_to", [name, encoded]);
  }

  /**
   * Why a task that `compensates` ends, once a call has failed for that reason: "cancelled" or "expired".
   * Otherwise it is empty.
   */
  get cancelCause(): string {
    return read(this[NATIVE], "job.cancel_cause");
  }

  /**
   * Says that the step, sleep or child `name` was called `earlier` before. A task that has a checkpoint with
   * the earlier name goes on with that, and `tokenOf` stays the same. Call it before both, and keep it while
   * tasks with the earlier name are unfinished.
   *
   * *Errors*: `invalid` if this run has used `name` already.
   */
  rename(earlier: string, name: string): void {
    read(this[NATIVE], "job.rename", [earlier, name]);
  }

  /** Yields the messages to a resident, until it has to end here: see `receive`. */
  async *[Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    while (await this.receive()) yield this.message;
  }

  /**
   * Calls a function and stores its result as a checkpoint. Each later run of the task gets the stored result,
   * and does not call it. The result may be empty.
   *
   * *Errors*: those of the function. If the handler fails with one, the next attempt calls the function again.
   * If it goes on, later runs get a copy of the error, with its class, its text and its simple fields.
   * `invalid` if its result cannot be stored: then it is not; `suspended` and `fenced` if this run is over:
   * pass these on.
   * *Consistency*: if the worker dies before the result is stored, the function is called again: see
   * `tokenOf`. A name that is used twice gives the first result, and a warning.
   * *Cost*: one round trip, which concurrent calls share; none if it is stored.
   */
  once<R>(name: string, run: () => R | Promise<R>, options?: OnceOptions<R>): Promise<R> {
    return unlessSuspended(this[NATIVE], () => runOnce(this[NATIVE], this[VALUES], name, run, options));
  }
}
