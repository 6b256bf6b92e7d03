//! Methods that the core cannot offer across the border, because they are a loop or call a function of the program. Each is made of
//! operations of the description, and an object gets it if it has those.

use crate::surface::Object;

/// A method in each language.
pub(crate) struct Composite {
    /// The operation that it is built on.
    needs: &'static str,
    /// Its documentation, in the form of the description.
    pub(crate) docs: &'static str,
    /// What comes before its documentation in Python, and what after it.
    pub(crate) python: (&'static str, &'static str),
    pub(crate) node: &'static str,
    /// Its name in Go, and its code.
    pub(crate) go: (&'static str, &'static str),
}

/// Those of an object.
pub(crate) fn of(object: &Object) -> impl Iterator<Item = &'static Composite> {
    [&ONCE, &WATCH_PROGRESS, &EXECUTE_RECONCILED].into_iter().filter(|composite| object.has(composite.needs))
}

const ONCE: Composite = Composite {
    needs: "remember",
    docs: "Calls a function and stores its result under a name. A retry of the task gets the stored result, and does not call it again.\n\n\
        *Errors*: those of the function, and of `remember`. *Consistency*: if the worker dies before the result is stored, the function is \
        called again. *Cost*: as `remember`; none in a retry.",
    python: (
        "async def once(self, name: str, run: Callable[[], Awaitable[V]]) -> V:",
        "if not self.remembers(name):
            await self.remember(name, await run())
        return self.recall(name)",
    ),
    node: "async once<R extends T>(name: string, run: () => R | Promise<R>): Promise<R> {
        if (!this.remembers(name)) await this.remember(name, await run());
        return this.recall(name) as R;
    }",
    go: (
        "Once",
        "func (j *Job[T]) Once(ctx context.Context, name string, run func() (T, error)) (T, error) {
            if j.Remembers(name) {
                return j.Recall(name)
            }
            result, err := run()
            if err != nil {
                return result, err
            }
            return result, j.Remember(ctx, name, result)
        }",
    ),
};

const WATCH_PROGRESS: Composite = Composite {
    needs: "next_progress",
    docs: "Yields the progress that its handler reports, until the task has ended: see `next_progress`.",
    python: (
        "async def watch_progress(self) -> AsyncIterator[str]:",
        r#"seen = ""
        while seen := await self.next_progress(seen):
            yield seen"#,
    ),
    node: r#"async *watchProgress(options?: CallOptions): AsyncGenerator<string, void, undefined> {
        for (let seen = await this.nextProgress("", options); seen; seen = await this.nextProgress(seen, options)) yield seen;
    }"#,
    go: (
        "WatchProgress",
        r#"func (t *Task[T]) WatchProgress(ctx context.Context) iter.Seq2[string, error] {
            return func(yield func(string, error) bool) {
                seen, err := t.NextProgress(ctx, "")
                for ; seen != ""; seen, err = t.NextProgress(ctx, seen) {
                    if !yield(seen, nil) {
                        return
                    }
                }
                if err != nil {
                    yield("", err)
                }
            }
        }"#,
    ),
};

const EXECUTE_RECONCILED: Composite = Composite {
    needs: "execute",
    docs: "Runs a command as `execute` does, and returns what a function makes of the results. The function gets at least one.\n\n\
        *Errors*: those of `execute`, and of the function. *Consistency*: as `execute`. *Cost*: as `execute`.",
    python: (
        r#"async def execute_reconciled(
        self,
        name: str,
        key: str,
        payload: V,
        reconcile: Callable[[list[V]], T],
        *,
        answers: int | None = None,
        level: Literal["one", "quorum", "all"] | None = None,
        fanout: int | None = None,
        timeout: float | timedelta | None = None,
    ) -> T:"#,
        "return reconcile(await self.execute(name, key, payload, answers=answers, level=level, fanout=fanout, timeout=timeout))",
    ),
    node: "async executeReconciled<R>(
        name: string, key: string, payload: T, reconcile: (results: T[]) => R | Promise<R>, options?: Options.ExecuteOptions,
    ): Promise<R> {
        return reconcile(await this.execute(name, key, payload, options));
    }",
    go: (
        "ExecuteReconciled",
        "func (s *Store[T]) ExecuteReconciled(ctx context.Context, name string, key string, payload T, reconcile func([]T) (T, error), \
        options ...ExecuteOption) (T, error) {
            results, err := s.Execute(ctx, name, key, payload, options...)
            if err != nil {
                var none T
                return none, err
            }
            return reconcile(results)
        }",
    ),
};
