//! Middleware of a pool: around each operation that adds tasks, and around handlers.

use crate::surface::Operation;

/// The file, after its imports.
pub(super) const FILE: &str = r#"
/** What a call is about to add: one task, or several with the same options. */
export interface EnqueueRequest<T> {
  readonly kind: string;
  readonly payloads: readonly T[];
  readonly options: Readonly<Options.TaskOptions>;
}

/** What runs around the calls of a pool: see {@link Pool.use}. */
export interface Middleware<T> {
  /**
   * Runs around `enqueue`, `enqueueMany`, `enqueueBatch` and `job.enqueue`. Call `next` to add the tasks, with other
   * options if you like, or throw to refuse them. The caller gets the outcome of the last call of `next`.
   */
  enqueue?(request: EnqueueRequest<T>, next: (options?: Options.TaskOptions) => Promise<unknown>): unknown;
  /** Runs in place of each handler, which `next` calls. What it returns is the result of the task. */
  handle?(job: Job<T>, next: () => Promise<unknown>, context: HandlerContext): unknown;
}

/** The middleware of each pool, outermost first. The key is what a pool shares with its jobs. */
const used = new WeakMap<object, readonly Middleware<unknown>[]>();

/** @internal Adds middleware inside of what a pool has. */
export function addMiddleware<T>(values: Values<T>, middleware: Middleware<T>): void {
  const parts = [checked(middleware).enqueue, middleware.handle].filter((part) => part !== undefined);
  if (parts.length === 0 || parts.some((part) => typeof part !== "function"))
    throw new TypeError("middleware has a function `enqueue`, a function `handle`, or both");
  used.set(values, [...(used.get(values) ?? []), middleware]);
}

type Add<T, R> = (options: Options.TaskOptions | undefined, payloads: Iterable<T>) => Promise<R>;

/** @internal Adds tasks through the middleware of a pool. */
export function addThrough<T, R>(
  values: Values<T>, kind: string, payloads: Iterable<T>, options: Options.TaskOptions | undefined, add: Add<T, R>,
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
    if (added === undefined) throw new TypeError("middleware of enqueue has neither called `next` nor thrown");
    return added;
  };
  const begin = async () => from(0, { kind, payloads: [...payloads], options: { ...checked(options ?? {}) } });
  return begin();
}

/** @internal Puts the middleware of a pool around handlers. */
export function handleThrough<T>(values: Values<T>, handlers: Record<string, TaskHandler<T>>): Record<string, TaskHandler<T>> {
  const all = used.get(values)?.filter((middleware) => middleware.handle);
  if (!all?.length) return handlers;
  const from = async (at: number, job: Job<T>, context: HandlerContext): Promise<unknown> =>
    at === all.length ? handlers[job.kind]?.(job, context) : all[at]?.handle?.(job, () => from(at + 1, job, context), context);
  const first: TaskHandler<T> = (job, context) => from(0, job, context);
  return Object.fromEntries(Object.keys(handlers).map((kind) => [kind, first]));
}
"#;

/// What the method of a pool says.
pub(super) const ABOUT: &str = "Adds middleware around the calls that add tasks, around handlers, or both. The first one added is the \
    outermost. It applies to this object, and to the workers that it starts from now on.";

/// That method.
pub(super) const USE: &str = "use(middleware: Middleware<T>): this {
    addMiddleware(this[VALUES], middleware);
    return this;
}";

/// The body of a method that adds tasks, given the body that it would have without middleware.
pub(super) fn around(operation: &Operation, body: &str) -> String {
    let (payloads, takes) =
        if operation.adds_many() { ("payloads", "options, payloads") } else { ("[payload]", "options") };
    format!("return addThrough(this[VALUES], kind, {payloads}, options, async ({takes}) => {{\n{body}\n}});")
}
