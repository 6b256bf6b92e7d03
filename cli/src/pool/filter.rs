//! A filter of tasks, as it is typed.

use clap::builder::{NonEmptyStringValueParser as NonEmpty, PossibleValuesParser, TypedValueParser};
use ponos::pool::{TaskFilter, TaskState};

use crate::times;

/// How many tasks one step of a search looks at. Between steps it shows progress, and can be stopped.
const STEP: usize = 2_000;

const STATES: [TaskState; 10] = [
    TaskState::Queued,
    TaskState::Delayed,
    TaskState::Running,
    TaskState::Waiting,
    TaskState::Diverged,
    TaskState::Retrying,
    TaskState::Parked,
    TaskState::Done,
    TaskState::Dead,
    TaskState::Cancelled,
];

pub(crate) fn state(name: &str) -> Result<TaskState, String> {
    STATES
        .into_iter()
        .find(|state| state.as_str().eq_ignore_ascii_case(name.trim()))
        .ok_or_else(|| "there is no such state".into())
}

// Empty texts are refused: they would match every task, and come from a shell variable that is not set.
#[derive(clap::Args, Clone, Default, PartialEq)]
#[command(next_help_heading = "Filters")]
pub(crate) struct Filter {
    /// In this state, or in one of several: dead,parked
    #[arg(long, value_delimiter = ',', ignore_case = true, value_parser = PossibleValuesParser::new(STATES.map(TaskState::as_str)).try_map(|name| state(&name)))]
    pub(crate) state: Vec<TaskState>,
    /// Of this kind
    #[arg(long, value_parser = NonEmpty::new())]
    pub(crate) kind: Option<String>,
    /// Of this tenant
    #[arg(long, value_parser = NonEmpty::new())]
    pub(crate) tenant: Option<String>,
    /// With this key
    #[arg(long, value_parser = NonEmpty::new())]
    pub(crate) key: Option<String>,
    /// With this id: the full one, or the one that your program gave it
    #[arg(long, value_parser = NonEmpty::new())]
    pub(crate) id: Option<String>,
    /// Whose last error contains this text
    #[arg(long, value_name = "TEXT", value_parser = NonEmpty::new())]
    pub(crate) error: Option<String>,
    /// Whose last error has this pattern, as `ponos errors` shows it
    #[arg(long, value_name = "PATTERN", value_parser = NonEmpty::new())]
    pub(crate) error_pattern: Option<String>,
    /// Whose payload contains this text
    #[arg(long, value_name = "TEXT", value_parser = NonEmpty::new())]
    pub(crate) payload: Option<String>,
    /// On the worker with this id
    #[arg(long, value_parser = NonEmpty::new())]
    pub(crate) worker: Option<String>,
    /// Ended, or else enqueued, since then: 15m, 2d, "2026-03-01 14:30" (UTC)
    #[arg(long, value_name = "TIME", value_parser = times::past)]
    pub(crate) since: Option<u64>,
    /// Ended, or else enqueued, until then
    #[arg(long, value_name = "TIME", value_parser = times::past)]
    pub(crate) until: Option<u64>,
}

impl Filter {
    /// The API's filter for one step of a search.
    pub(crate) fn step(&self, cursor: Option<String>) -> TaskFilter {
        let Self { state, kind, tenant, key, id, error, error_pattern, payload, worker, since, until } =
            self.clone();
        let mut filter = TaskFilter::default();
        filter.states = state;
        filter.kind = kind;
        filter.tenant = tenant;
        filter.key = key;
        filter.id = id;
        filter.error = error;
        filter.error_pattern = error_pattern;
        filter.payload = payload;
        filter.worker = worker;
        filter.since = since;
        filter.until = until;
        filter.cursor = cursor;
        filter.scan = Some(STEP);
        filter
    }
}
