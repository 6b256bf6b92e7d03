//! The handlers of a worker by kind of task, and the middleware around them.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::ops::RangeInclusive;
use std::pin::Pin;
use std::sync::Arc;

use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::records::Served;
use ponos_pool_model::pool::task::Options;

use super::{Done, Job};
use crate::pool::options::{KindOptions, check_name};

/// What a handler does: an end, or what it says when it fails.
type Ending = Pin<Box<dyn Future<Output = Result<Done, String>> + Send>>;

/// A handler for tasks of one kind.
#[derive(Clone)]
pub(super) struct Handler {
    pub(super) versions: (u32, u32),
    /// Absent if another language runs it.
    pub(super) call: Option<Call>,
}

type Call = Arc<dyn Fn(Job) -> Ending + Send + Sync>;

type Middleware = Arc<dyn Fn(Job, Next) -> Ending + Send + Sync>;

/// The rest of the middleware and the handler: see [`Handlers::around`].
pub struct Next {
    middleware: Arc<[Middleware]>,
    at: usize,
    handler: Call,
}

impl std::fmt::Debug for Next {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("Next")
    }
}

impl Next {
    /// Runs them, and returns how the handler has ended.
    ///
    /// # Errors
    /// The text of the handler's error.
    pub async fn run(self, job: Job) -> Result<Done, String> {
        match self.middleware.get(self.at).cloned() {
            Some(middleware) => middleware(job, Self { at: self.at + 1, ..self }).await,
            None => (self.handler)(job).await,
        }
    }
}

/// The handlers of a worker, by kind of task. Tasks of other kinds, or with versions that the handlers do not
/// support, wait for another worker.
#[derive(Clone, Default)]
pub struct Handlers {
    pub(super) kinds: BTreeMap<String, Handler>,
    pub(crate) defaults: BTreeMap<String, KindOptions>,
    middleware: Arc<[Middleware]>,
}

impl std::fmt::Debug for Handlers {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_set().entries(self.kinds.keys()).finish()
    }
}

impl Handlers {
    /// Creates an empty set of handlers.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a handler for tasks of a kind. After an error or a panic the task is retried.
    #[must_use]
    pub fn on<H, F, R, E>(self, kind: &str, handler: H) -> Self
    where
        H: Fn(Job) -> F + Send + Sync + 'static,
        F: Future<Output = Result<R, E>> + Send + 'static,
        R: Into<Done> + 'static,
        E: Display + 'static,
    {
        self.on_versions(kind, 0..=u32::MAX, handler)
    }

    /// As [`Handlers::on`], for these versions of the payload.
    #[must_use]
    pub fn on_versions<H, F, R, E>(mut self, kind: &str, versions: RangeInclusive<u32>, handler: H) -> Self
    where
        H: Fn(Job) -> F + Send + Sync + 'static,
        F: Future<Output = Result<R, E>> + Send + 'static,
        R: Into<Done> + 'static,
        E: Display + 'static,
    {
        let call = move |job| -> Ending {
            let ending = handler(job);
            Box::pin(async move { ending.await.map(Into::into).map_err(|error| error.to_string()) })
        };
        let versions = (*versions.start(), *versions.end());
        self.kinds.insert(kind.to_owned(), Handler { versions, call: Some(Arc::new(call)) });
        self
    }

    /// Adds a handler that gets many tasks of a kind in one call: see [`KindOptions::together()`]. It returns an end for each, in their order.
    ///
    /// If the whole call fails, each task has failed once. Their retries share smaller calls and the last is alone, so only a bad task is
    /// given up. Middleware runs once for a call, with the job of its first task. Such jobs refuse durable calls.
    ///
    /// ```
    /// use ponos::pool::{Handlers, Job, KindOptions};
    /// let shout = async |jobs: std::sync::Arc<[Job]>| {
    ///     let each = |job: &Job| std::str::from_utf8(job.payload()).map(str::to_uppercase);
    ///     Ok::<_, std::str::Utf8Error>(jobs.iter().map(each).collect())
    /// };
    /// let handlers = Handlers::new().on_many("shout", shout).defaults("shout", KindOptions::default().together(100));
    /// ```
    #[must_use]
    pub fn on_many<H, F, R, E>(self, kind: &str, handler: H) -> Self
    where
        H: Fn(Arc<[Job]>) -> F + Send + Sync + 'static,
        F: Future<Output = Result<Vec<Result<R, E>>, E>> + Send + 'static,
        R: Into<Done> + 'static,
        E: Display + 'static,
    {
        self.on(kind, move |call: Job| {
            let jobs = call.gathered();
            // All its tasks may have been cancelled just now.
            let ending = (!jobs.is_empty()).then(|| handler(jobs.into()));
            async move {
                let Some(ending) = ending else { return call.end_gathered(Vec::new()) };
                let ends = ending.await.map_err(|error| error.to_string())?.into_iter();
                call.end_gathered(
                    ends.map(|end| end.map(Into::into).map_err(|error| error.to_string()))
                        .enumerate()
                        .collect(),
                )
            }
        })
    }

    /// Sets the defaults for the tasks of a kind. They apply whichever program adds the task, unless it gives its own.
    #[must_use]
    pub fn defaults(mut self, kind: &str, options: KindOptions) -> Self {
        self.defaults.insert(kind.to_owned(), options);
        self
    }

    /// Adds middleware around all handlers. What is added first is outermost.
    ///
    /// ```
    /// use ponos::pool::{Handlers, Job, Next};
    /// let handlers = Handlers::new().around(async |job: Job, next: Next| {
    ///     let id = job.id();
    ///     next.run(job).await.inspect_err(|error| eprintln!("{id} has failed: {error}"))
    /// });
    /// ```
    #[must_use]
    pub fn around<M, F>(mut self, middleware: M) -> Self
    where
        M: Fn(Job, Next) -> F + Send + Sync + 'static,
        F: Future<Output = Result<Done, String>> + Send + 'static,
    {
        let added: Middleware = Arc::new(move |job, next| Box::pin(middleware(job, next)));
        self.middleware = self.middleware.iter().cloned().chain([added]).collect();
        self
    }

    /// Adds a kind whose handler is of another language.
    pub(crate) fn hosted(mut self, kind: &str, versions: RangeInclusive<u32>) -> Self {
        self.kinds.insert(kind.to_owned(), Handler { versions: versions.into_inner(), call: None });
        self
    }

    /// The handlers of the kinds whose tasks run alone, if there are any, and then those of each other kind.
    pub(super) fn by_crew(mut self) -> Vec<Self> {
        let gathered: Vec<_> =
            self.defaults.extract_if(.., |_, options| options.together.is_some()).collect();
        let mut crews = Vec::new();
        for (kind, options) in gathered {
            let kinds = self.kinds.remove_entry(&kind).into_iter().collect();
            crews.push(Self {
                kinds,
                defaults: [(kind, options)].into(),
                middleware: self.middleware.clone(),
            });
        }
        if !self.kinds.is_empty() {
            crews.insert(0, self);
        }
        crews
    }

    pub(super) fn served(&self) -> Vec<Served> {
        let served = |(kind, Handler { versions: (lowest, highest), .. }): (&String, &Handler)| Served {
            kind: kind.into(),
            lowest: *lowest,
            highest: *highest,
        };
        self.kinds.iter().map(served).collect()
    }

    pub(super) fn defaults_of(&self, kind: &str) -> Options {
        self.defaults.get(kind).and_then(|options| options.stored().ok()).unwrap_or_default()
    }

    pub(crate) fn keeps_checkpoints(&self, kind: &str) -> bool {
        self.defaults.get(kind).is_some_and(|options| options.keep_checkpoints)
    }

    pub(crate) fn compensates(&self, kind: &str) -> bool {
        self.defaults.get(kind).is_some_and(|options| options.compensates || options.workflow)
    }

    pub(crate) fn is_workflow(&self, kind: &str) -> bool {
        self.defaults.get(kind).is_some_and(|options| options.workflow)
    }

    /// Refuses handlers that may have effects outside of steps, for a worker that only replays.
    pub(super) fn check_all_are_workflows(&self) -> Result<()> {
        match self.kinds.keys().find(|kind| !self.is_workflow(kind)) {
            Some(kind) => Err(Error::invalid(format!(
                "with ?replay=check in the url a worker runs only workflows: declare the kind {kind:?} as one, or leave it out"
            ))),
            None => Ok(()),
        }
    }

    pub(crate) fn cancels_on_stop(&self, kind: &str) -> bool {
        self.defaults.get(kind).is_some_and(|options| options.cancel_on_stop)
    }

    pub(super) async fn call(&self, job: Job) -> Result<Done, String> {
        let handler = self.kinds.get(job.kind()).and_then(|handler| handler.call.clone());
        let handler = handler.ok_or("this worker has no handler for the kind")?;
        Next { middleware: self.middleware.clone(), at: 0, handler }.run(job).await
    }

    pub(super) fn check(&self) -> Result<()> {
        self.kinds.keys().chain(self.defaults.keys()).try_for_each(|kind| check_name("kind", kind))?;
        if self.kinds.is_empty() {
            return Err(Error::invalid("a worker needs a handler for some kind of task"));
        }
        if let Some(kind) = self.defaults.keys().find(|kind| !self.kinds.contains_key(*kind)) {
            return Err(Error::invalid(format!("there are defaults for the kind {kind:?}, but no handler")));
        }
        if let Some((kind, _)) =
            self.defaults.iter().find(|(kind, options)| options.on_dead.as_ref() == Some(kind))
        {
            return Err(Error::invalid(format!("on_dead of the kind {kind:?} must name another kind")));
        }
        self.defaults.values().try_for_each(|options| options.stored().map(drop))
    }
}
