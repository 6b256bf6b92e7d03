// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { type CheckpointOptions, decodeCheckpoint, signalValues } from "../checkpoint_codecs.js";
import { checked } from "../checks.js";
import type { Codec } from "../codec.js";
import { Held, NATIVE, VALUES } from "../held.js";
import type { Content } from "../packed.js";
import { type CallOptions, call, read } from "../queue.js";
import type * as Options from "./options.js";
import * as records from "./records.js";

/**
 * A task of a pool.
 *
 * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
 * *Cost*: one round trip.
 *
 * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
 */
export class Task<T> extends Held<T> {
  /** Returns its id, the same in all programs. */
  get id(): string {
    return read(this[NATIVE], "task.id");
  }

  /**
   * Returns whether the call that returned this object has added the task. It has not if a task with that
   * `taskId` was there, or has got the payload by `debounceMs`. If two calls race and one loses its
   * connection, both may say so.
   */
  get isNew(): boolean {
    return read(this[NATIVE], "task.is_new");
  }

  /**
   * Returns its state.
   * *Cost*: one round trip; up to four if it waits, has failed or has reported progress.
   */
  async info(options?: CallOptions): Promise<records.TaskInfo> {
    return records.taskInfo(await call(this[NATIVE], "task.info", [], options));
  }

  /**
   * Waits until its handler has reported a progress other than the one that was seen, and returns it; empty
   * text if the task has ended without one.
   * *Consistency*: the latest report; earlier ones may be skipped.
   * *Cost*: as `result`, and a round trip for each report.
   */
  async nextProgress(seen: string, options?: CallOptions): Promise<string> {
    return await call(this[NATIVE], "task.next_progress", [seen], options);
  }

  /**
   * Waits until a resident has started well, at most for this time: its handler waits for a message, has
   * called `reportReady`, or has ended without a failure.
   *
   * *Errors*: `conflict`, with the error of the handler, if that has failed before. The resident is retried
   * all the same, until it is stopped. `conflict` also if it was cancelled or is a dead letter; `timeout` if
   * it is not ready yet; `invalid` for a task that is no resident.
   * *Consistency*: it stays ready when it moves or is retried.
   * *Cost*: it polls, at first after 2 ms and at last four times a second.
   */
  async waitReady(withinMs: number, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "task.wait_ready", [withinMs], options);
  }

  /**
   * Returns its payload, for example to export or correct a dead letter.
   *
   * *Errors*: `not_found` if it is done, and its record is not kept: see `keepRecordBytes`.
   */
  async payload(options?: CallOptions): Promise<T> {
    return this[VALUES].decode(await call<Content>(this[NATIVE], "task.payload", [], options));
  }

  /**
   * Waits until it has ended, and returns what its handler returned.
   *
   * *Errors*: `conflict` if it is a dead letter or was cancelled, with the reason; `timeout` if the time to
   * wait is over: the task goes on.
   * *Cost*: a round trip, another when it has ended, and some while it runs, in case a message was lost: about
   * 60 in the first hour.
   */
  async result(options?: Options.ResultOptions): Promise<T | undefined> {
    const found = await call<Content | undefined>(this[NATIVE], "task.result", [], options);
    return found === undefined ? undefined : this[VALUES].decodeResult(found);
  }

  /**
   * Cancels it. If it waits, it does not start; if it runs, its handler is cancelled, and it is not retried.
   * If the last worker of the pool has died with it, this waits for a lease to be sure of that.
   */
  async cancel(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "task.cancel", [], options);
  }

  /**
   * Retries a dead letter, or a parked or cancelled task, with all its retries. With a failing step, or to
   * forget checkpoints, it may also be "waiting".
   *
   * Only what has failed runs again, down through its children. Then parents that have failed with it go on
   * too. An error stays if the handler has begun other steps after it. A cancelled task whose record is not
   * kept begins anew.
   *
   * *Errors*: `conflict` in another state, after a compensation, and for a cancelled task that is a resident
   * or followed others; `invalid` for the name of a checkpoint that it does not have.
   */
  async resume(options?: Options.ResumeOptions): Promise<void> {
    await call(this[NATIVE], "task.resume", [], options);
  }

  /**
   * Starts it again as `resume` does, with another payload. If the options do not say which checkpoints it
   * keeps, a warning names them.
   */
  async resumeWith(payload: T, options?: Options.ResumeOptions): Promise<void> {
    await call(this[NATIVE], "task.resume_with", [this[VALUES].encode(payload)], options);
  }

  /**
   * Says why the task has not ended, and what would end the wait. If there are several causes, it names the
   * first to remove.
   *
   * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
   * *Cost*: about ten round trips.
   */
  async why(options?: CallOptions): Promise<records.Why> {
    return records.why(await call(this[NATIVE], "task.why", [], options));
  }

  /**
   * Returns the headers that it was added with, such as the context of its trace.
   *
   * *Errors*: `not_found` if it is done, or has ended long ago; `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async headers(options?: CallOptions): Promise<[name: string, value: Uint8Array][]> {
    return await call(this[NATIVE], "task.headers", [], options);
  }

  /**
   * Returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has succeeded.
   *
   * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
   * *Cost*: four round trips.
   */
  async attempts(options?: CallOptions): Promise<records.Attempt[]> {
    return (await call<records.AttemptFields[]>(this[NATIVE], "task.attempts", [], options)).map(
      records.attempt,
    );
  }

  /**
   * Returns what its handlers have written with `log`: the newest 32 KiB, for as long as the task is kept.
   *
   * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
   * *Cost*: two round trips.
   */
  async logs(options?: CallOptions): Promise<records.TaskLog> {
    return records.taskLog(await call(this[NATIVE], "task.logs", [], options));
  }

  /**
   * Ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker. A
   * suspended task runs, and waits again if its code still has that wait.
   *
   * *Errors*: `conflict` if it is not delayed, retrying or suspended.
   */
  async runNow(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "task.run_now", [], options);
  }

  /**
   * Deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are tasks
   * that wait for it.
   *
   * *Errors*: `conflict` if it runs and is not cancelled.
   */
  async delete(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "task.delete", [], options);
  }

  /**
   * Sends the signal that its handler waits for, now or later. A name takes one signal.
   *
   * *Errors*: `conflict` if the task has ended, has this signal already, or has stopped waiting for it;
   * `limited` above the limits of checkpoints; `not_found`, `closed`, `timeout`, `unavailable`.
   * *Consistency*: when this returns, the signal is stored with the task.
   * *Cost*: one round trip.
   */
  async signal<S = T>(
    name: string,
    value: S,
    options: CallOptions & CheckpointOptions<S> = {},
  ): Promise<void> {
    const { codec, ...others } = checked(options);
    await call(this[NATIVE], "task.signal", [name, signalValues(this[VALUES], codec).encode(value)], others);
  }

  /**
   * Returns the statement that sends a signal in a Postgres transaction of your own. One that the task does
   * not take is kept in the view "requests", with the reason.
   *
   * *Errors*: `invalid` for a value over `max_value`, and on other engines; `closed`.
   * *Cost*: none; the statement inserts one row.
   */
  signalStatement<S = T>(name: string, value: S, options: CheckpointOptions<S> = {}): records.Statement {
    const encoded = signalValues(this[VALUES], checked(options).codec).encode(value);
    return records.statement(read(this[NATIVE], "task.signal_statement", [name, encoded]));
  }

  /**
   * Returns its checkpoints, oldest first. A task that is done or cancelled has them while its record is kept:
   * see `keepRecordBytes`.
   *
   * *Errors*: `not_found` if it has ended long ago; `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips, and one more for every 125 checkpoints.
   */
  async checkpoints(options?: CallOptions): Promise<records.CheckpointInfo[]> {
    return (await call<records.CheckpointInfoFields[]>(this[NATIVE], "task.checkpoints", [], options)).map(
      records.checkpointInfo,
    );
  }

  /**
   * Returns the chunks that its handler has written so far, without those that were discarded. They are kept
   * as long as the task.
   * *Cost*: two round trips; more for long output of a task that has not ended.
   */
  async output(options?: CallOptions): Promise<records.OutputItem[]> {
    return (await call<records.OutputItemFields[]>(this[NATIVE], "task.output", [], options)).map(
      records.outputItem,
    );
  }

  /**
   * Waits for output behind the cursor of an earlier item, or from the start if that is empty text. It returns
   * no item once the task is done and all is read.
   *
   * *Errors*: `invalid` for a text that is no cursor; `timeout` if the time to wait is over; after the last
   * output, `conflict` if the task is a dead letter or was cancelled.
   * *Consistency*: a reader that obeys each discard ends with the output of the tries that count, from any
   * cursor.
   * *Cost*: two round trips.
   */
  async nextOutput(after: string, options?: Options.OutputOptions): Promise<records.OutputItem[]> {
    return (await call<records.OutputItemFields[]>(this[NATIVE], "task.next_output", [after], options)).map(
      records.outputItem,
    );
  }

  /**
   * Returns the value that its handler has published last under this name; nothing if there is none when the
   * `timeoutMs` is over, or the task has ended. It needs no worker.
   * *Cost*: two round trips, and as many whenever the task changes while this waits.
   */
  async published(name: string, options?: Options.PublishedOptions): Promise<T | undefined> {
    const found = await call<Content | undefined>(this[NATIVE], "task.published", [name], options);
    return found === undefined ? undefined : this[VALUES].decodeResult(found);
  }

  /**
   * Returns the names under which its handler has published values, sorted.
   * *Cost*: two round trips.
   */
  async publishedNames(options?: CallOptions): Promise<string[]> {
    return await call(this[NATIVE], "task.published_names", [], options);
  }

  /**
   * Sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order, each
   * once: see `nextMessage`.
   *
   * *Errors*: `conflict` if the task has ended; `limited` above the limits of checkpoints; `not_found`,
   * `closed`, `timeout`, `unavailable`.
   * *Consistency*: when this returns, the message is stored with the task.
   * *Cost*: one round trip.
   */
  async notify<S = T>(
    name: string,
    value: S,
    options: CallOptions & CheckpointOptions<S> = {},
  ): Promise<void> {
    const { codec, ...others } = checked(options);
    await call(this[NATIVE], "task.notify", [name, signalValues(this[VALUES], codec).encode(value)], others);
  }

  /**
   * Sends a message as `notify` does, but the handler skips it if it has got one with this `dedupId` from that
   * mailbox. When the task begins again, it remembers the last 1,000 ids.
   *
   * *Errors*: `invalid` for an empty id; as `notify`.
   * *Cost*: one round trip.
   */
  async notifyOnce<S = T>(
    name: string,
    value: S,
    dedupId: string,
    options: CallOptions & CheckpointOptions<S> = {},
  ): Promise<void> {
    const { codec, ...others } = checked(options);
    await call(
      this[NATIVE],
      "task.notify_once",
      [name, signalValues(this[VALUES], codec).encode(value), dedupId],
      others,
    );
  }

  /**
   * Sends a request to the mailbox of this name, and waits for the answer, at most for the time `within`.
   *
   * *Errors*: as `notify`; `not_found` also if it gives no answer; `timeout` if no answer came in time: the
   * task may still process the request then.
   * *Cost*: as `notify`, and the time of the handler.
   */
  async ask<A = T, S = unknown>(
    name: string,
    value: S,
    withinMs: number,
    options: CallOptions &
      CheckpointOptions<S> & {
        /** The codec of the answer. Default: the codec of the pool, which takes any JSON if it is one for JSON. */
        answerCodec?: Codec<A> | undefined;
      } = {},
  ): Promise<A> {
    const { codec, answerCodec, ...others } = checked(options);
    const request = signalValues(this[VALUES], codec).encode(value);
    const answers = signalValues(this[VALUES], answerCodec);
    const answer = await call<Content>(this[NATIVE], "task.ask", [name, request, withinMs], others);
    return decodeCheckpoint(answers, answer, null) as A;
  }

  /**
   * Adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, and
   * returns its id. All its steps run again, with new tokens.
   *
   * *Errors*: `conflict` if this one has not ended, is a resident, or has followed other tasks; `not_found` if
   * its record is not kept; `limited`, `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips.
   */
  async runAgain(options?: CallOptions): Promise<string> {
    return await call(this[NATIVE], "task.run_again", [], options);
  }

  /**
   * Says what `resume` would run again with these options, and changes nothing.
   *
   * *Errors*: as `resume`.
   * *Cost*: about five round trips, and as many for each parent.
   */
  async planResume(options?: Options.ResumeOptions): Promise<records.ResumePlan> {
    return records.resumePlan(await call(this[NATIVE], "task.plan_resume", [], options));
  }

  /** Yields the progress that its handler reports, until the task has ended: see `nextProgress`. */
  async *watchProgress(options?: CallOptions): AsyncGenerator<string, void, undefined> {
    for (let seen = await this.nextProgress("", options); seen; seen = await this.nextProgress(seen, options))
      yield seen;
  }

  /**
   * Yields the output of the task behind a cursor, or from the start, until the task has ended. At an item
   * with `isDiscard`, drop the chunks from its `index` on.
   *
   * *Errors*: as `nextOutput`.
   */
  async *watchOutput(
    after?: string | null,
    options?: CallOptions,
  ): AsyncGenerator<records.OutputItem, void, undefined> {
    for (let items = await this.nextOutput(after ?? "", options); items.length > 0;) {
      yield* items;
      items = await this.nextOutput(items[items.length - 1]?.cursor ?? "", options);
    }
  }
}
