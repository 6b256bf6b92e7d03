//! Which tasks a search or a bulk change is about.

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::inspect::error_pattern::has_pattern;
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::records::{State, Task};
use ponos_pool_model::pool::task::{Options, is_shadow};

use super::Shared;
use super::failures::reason;
use super::role::Role;
use super::states::TaskState;

/// How many payloads one call reads, and about how many bytes.
const VALUES: usize = 125;
const BYTES: usize = 1 << 20;

/// Chooses tasks. A task has to match every field that is set.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct TaskFilter {
    /// Its state.
    pub state: Option<TaskState>,
    /// Its kind.
    pub kind: Option<String>,
    /// Its tenant. Default: that of [`Pool::for_tenant`](crate::pool::Pool::for_tenant), or any.
    pub tenant: Option<String>,
    /// Its key.
    pub key: Option<String>,
    /// Its id, or the [own id](crate::pool::TaskOptions::id) that it was enqueued with.
    pub id: Option<String>,
    /// A part of a line of its last error, in upper or lower case. The frames of a stack are not searched.
    pub error: Option<String>,
    /// A part of its stored payload. A task that is done has none.
    pub payload: Option<String>,
    /// The worker that runs it or has done it: its id in hexadecimal.
    pub worker: Option<String>,
    /// The earliest time at which it has ended or was parked, or else was enqueued, in milliseconds since 1970.
    pub since: Option<u64>,
    /// The latest such time.
    pub until: Option<u64>,
    /// Where an earlier call with the same filter has stopped.
    pub cursor: Option<String>,
    /// After about how many tasks a call returns with a cursor, also if none has matched. So a caller can show progress and
    /// stop. Default: no limit.
    pub scan: Option<usize>,
    /// Allows a bulk change without any condition. So a value that is missing by mistake does not change the whole pool.
    pub all: bool,
    /// More states beside `state`: a task has to be in one of them.
    pub states: Vec<TaskState>,
    /// The pattern of its last error, as [`Pool::error_groups`](crate::pool::Pool::error_groups) gives it.
    pub error_pattern: Option<String>,
    /// A bulk change counts first, and changes nothing if more tasks match. With a cursor, it stops before it would exceed this.
    pub at_most: Option<u64>,
}

fn allows(wanted: Option<&String>, value: &str) -> bool {
    wanted.is_none_or(|wanted| wanted == value)
}

/// Frames are indented. They quote source lines, in which words such as "timeout" mean nothing. But the errors inside an error are
/// indented too: by Node as `[cause]` or in `[errors]`, by Python in a group, and by the JVM as suppressed.
fn is_frame(line: &str) -> bool {
    let text = line.trim_start().trim_start_matches(['|', ' ']);
    let is_error =
        |name: &str| !name.contains(' ') && (name.ends_with("Error") || name.ends_with("Exception"));
    let names_error = text.split_once(": ").is_some_and(|(name, _)| is_error(name));
    let is_cause = ["[cause]", "[error]", "[suppressed]", "Caused by:", "Suppressed:", "code:"]
        .iter()
        .any(|start| text.starts_with(start));
    line.starts_with([' ', '\t']) && !names_error && !is_cause
}

/// The forms in which a text may be stored: as it is, in a JSON string, and in one that has only ASCII.
fn stored_forms(text: &str) -> [String; 3] {
    let escaped = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    let in_ascii = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    let ascii = escaped.encode_utf16().map(in_ascii).collect();
    [text.to_owned(), escaped, ascii]
}

impl TaskFilter {
    /// Sets the state.
    #[must_use]
    pub const fn state(mut self, state: TaskState) -> Self {
        self.state = Some(state);
        self
    }

    /// Sets the kind.
    #[must_use]
    pub fn kind(mut self, kind: impl Into<String>) -> Self {
        self.kind = Some(kind.into());
        self
    }

    /// Sets a part of the error.
    #[must_use]
    pub fn error(mut self, part: impl Into<String>) -> Self {
        self.error = Some(part.into());
        self
    }

    /// Whether it leaves any task out.
    pub(crate) fn has_condition(&self) -> bool {
        [&self.kind, &self.tenant, &self.key, &self.id, &self.worker, &self.error, &self.payload]
            .iter()
            .any(|text| text.is_some())
            || self.wanted_states().next().is_some()
            || self.error_pattern.is_some()
            || self.since.or(self.until).is_some()
    }

    pub(crate) fn wanted_states(&self) -> impl Iterator<Item = TaskState> {
        self.state.into_iter().chain(self.states.iter().copied())
    }

    pub(crate) fn allows_state(&self, state: State) -> bool {
        self.wanted_states().next().is_none() || self.wanted_states().any(|it| it.stored().contains(&state))
    }

    /// A note on the tasks that this filter cannot find.
    pub(crate) fn caveat(&self) -> Option<String> {
        let is_elsewhere = |state: TaskState| !matches!(state, TaskState::Running | TaskState::Done);
        let has_other_states =
            self.wanted_states().next().is_none() || self.wanted_states().any(is_elsewhere);
        let caveats = [
            (self.payload.is_some() && self.allows_state(State::Done))
                .then_some("the payloads of tasks that are done were not searched"),
            (self.worker.is_some() && has_other_states).then_some(
                "only tasks that run or are done have a worker; the attempts of the others were not searched",
            ),
        ];
        let caveats: Vec<_> = caveats.into_iter().flatten().collect();
        (!caveats.is_empty()).then(|| caveats.join("; "))
    }

    /// Whether an error has this filter's text and pattern.
    #[doc(hidden)]
    #[must_use]
    pub fn matches_error(&self, error: &str) -> bool {
        let has_text = |wanted: &String| {
            let wanted = wanted.to_lowercase();
            let mut lines = error.trim_start().lines().filter(|line| !is_frame(line));
            lines.any(|line| line.to_lowercase().contains(&wanted))
        };
        self.error.as_ref().is_none_or(has_text)
            && self.error_pattern.as_ref().is_none_or(|pattern| has_pattern(error, pattern))
    }

    pub(crate) fn matches_id(&self, id: &str) -> bool {
        let own = id.split_once('.').map_or(id, |(_, own)| own);
        !is_shadow(id) && (allows(self.id.as_ref(), id) || allows(self.id.as_ref(), own))
    }

    fn matches_head(&self, Task { head, spec, .. }: &Task, role: &Role) -> bool {
        let time =
            if head.state.has_ended() || head.state == State::Parked { head.at } else { head.order } / 1_000;
        let is_worker = |id: &String| {
            matches!(head.state, State::Running | State::Done)
                && u64::from_str_radix(id, 16)
                    .is_ok_and(|id| role.public_id(id) == role.public_id(head.worker))
        };
        allows(self.kind.as_ref(), &spec.kind)
            && allows(self.tenant.as_ref(), &spec.tenant)
            && self.key.as_ref().is_none_or(|key| spec.given_key() == Some(key))
            && self.worker.as_ref().is_none_or(is_worker)
            && (self.since.unwrap_or(0)..=self.until.unwrap_or(u64::MAX)).contains(&time)
            && (self.payload.is_none() || head.state != State::Done)
    }
}

impl Shared {
    /// Those of these tasks that match. Errors and payloads are read only if all else matches.
    #[boxed]
    pub(crate) async fn matching(&self, filter: &TaskFilter, mut tasks: Vec<Task>) -> Result<Vec<Task>> {
        tasks.retain(|task| filter.matches_head(task, &self.role));
        if filter.wanted_states().any(|wanted| wanted == TaskState::Diverged) {
            let is_wanted_anyway = |state| {
                filter.wanted_states().any(|it| it != TaskState::Diverged && it.stored().contains(&state))
            };
            let divergences = self.divergences(&tasks).await?;
            let with_divergences = tasks.into_iter().zip(divergences);
            tasks = with_divergences
                .filter(|(task, divergence)| divergence.is_some() || is_wanted_anyway(task.head.state))
                .map(|(task, _)| task)
                .collect();
        }
        if filter.error.is_some() || filter.error_pattern.is_some() {
            tasks.retain(|task| task.head.has_parts || reason(task, None).is_some());
            let mut errors = self.errors(&tasks).await?.into_iter();
            tasks.retain(|_| errors.next().is_some_and(|error| filter.matches_error(&error)));
        }
        match &filter.payload {
            Some(wanted) => self.with_payload(&tasks, wanted).await,
            None => Ok(tasks),
        }
    }

    async fn with_payload(&self, tasks: &[Task], wanted: &str) -> Result<Vec<Task>> {
        let forms = stored_forms(wanted);
        let has_text = |(_, payload): (Options, bytes::Bytes)| {
            let payload = String::from_utf8_lossy(&payload);
            forms.iter().any(|form| payload.contains(form))
        };
        let largest = tasks.iter().map(|task| task.head.size as usize).fold(1, usize::max);
        let mut kept = Vec::new();
        for tasks in tasks.chunks((BYTES / largest).clamp(1, VALUES)) {
            let keys: Vec<_> = tasks.iter().map(|task| keys::body(&*task.id)).collect();
            for (task, body) in tasks.iter().zip(self.get(&keys).await?) {
                kept.extend(
                    Options::of_body(&body.unwrap_or_default()).is_some_and(has_text).then(|| task.clone()),
                );
            }
        }
        Ok(kept)
    }
}
