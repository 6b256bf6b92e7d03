// Adds tasks through the middleware of a pool.

import { checked } from "./checks.js";
import type { Values } from "./codec.js";
import type { TaskOptions } from "./generated/options.js";
import { inMiddleware, origins } from "./queue.js";

/** What a call is about to add: one task, or several with the same options. */
export interface EnqueueRequest<T> {
  /** The kind of the tasks. */
  readonly kind: string;
  /** One payload for each task. */
  readonly payloads: readonly T[];
  /** The options that the caller has given. */
  readonly options: Readonly<TaskOptions>;
}

/** The part of a {@link Middleware} that runs where tasks are added. */
export interface EnqueueMiddleware<T> {
  /**
   * Runs around `enqueue`, `enqueueMany`, `enqueueBatch`, `enqueueBatchWith`, `enqueueAndNotify`, `job.enqueue` and `job.start`,
   * which `job.call` begins with. Call `next` to add the tasks, with other options if you like, or throw to refuse them.
   * The caller gets the outcome of the last call of `next`.
   *
   * It also runs around `enqueueStatement`, which `enqueueIn` begins with. It then ends before the statement is run.
   */
  enqueue?(request: EnqueueRequest<T>, next: (options?: TaskOptions) => Promise<unknown>): unknown;
}

/** @internal The middleware of each pool, outermost first. The key is what a pool shares with its jobs. */
export const used = new WeakMap<object, readonly EnqueueMiddleware<unknown>[]>();

type Add<T, R> = (options: TaskOptions | undefined, payloads: Iterable<T>) => Promise<R>;

/** @internal Adds tasks through the middleware of a pool. */
export function addThrough<T, R>(
  values: Values<T>,
  kind: string,
  payloads: Iterable<T>,
  options: TaskOptions | undefined,
  add: Add<T, R>,
): Promise<R> {
  const all = used.get(values);
  // What is no list is refused without middleware.
  if (all === undefined || typeof payloads !== "object") return add(options, payloads);
  const from = async (at: number, request: EnqueueRequest<T>): Promise<R> => {
    const middleware = all[at];
    if (middleware === undefined) return add(request.options, request.payloads);
    if (middleware.enqueue === undefined) return from(at + 1, request);
    let added: Promise<R> | undefined;
    await middleware.enqueue(request, (options = request.options) => {
      added = from(at + 1, { ...request, options });
      added.catch(() => {}); // the caller gets the error, also if the middleware does not wait for it
      return added;
    });
    if (added === undefined)
      throw new TypeError("middleware of enqueue has neither called `next` nor thrown");
    return added;
  };
  const begin = async () =>
    from(0, { kind, payloads: [...payloads], options: { ...checked(options ?? {}) } });
  const added = begin();
  inMiddleware.set(added, origins.get(values));
  return added.finally(() => inMiddleware.delete(added));
}
