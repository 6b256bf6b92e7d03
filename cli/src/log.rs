//! The lines of the log, for the command and for the packages of all languages.

use std::collections::HashMap;
use std::fmt::{self, Debug, Write};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde_json::json;
use tracing::field::Field;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::{FmtContext, FormatEvent, FormatFields};
use tracing_subscriber::registry::LookupSpan;

use crate::terminal::escape;

/// For how long the same warning is only counted.
const QUIET: Duration = Duration::from_secs(60);
/// How many different warnings are remembered.
const REMEMBERED: usize = 1_000;

/// Turns events into lines, and counts repeated warnings.
#[derive(Debug, Default)]
pub struct LogLines(Mutex<HashMap<String, Repeats>>);

#[derive(Debug)]
struct Repeats {
    count: u64,
    written: Instant,
}

impl LogLines {
    /// The message with its fields behind it as `name=value`; `None` if it is only counted.
    pub fn line(&self, event: &Event<'_>) -> Option<String> {
        let mut message = String::new();
        let mut fields = String::new();
        event.record(&mut |field: &Field, value: &dyn Debug| {
            let _ = match field.name() {
                "message" => write!(message, "{value:?}"),
                name => write!(fields, " {name}={value:?}"),
            };
        });
        let line = escape::line(&(message + &fields));
        if *event.metadata().level() > Level::WARN { Some(line) } else { self.count(line, Instant::now()) }
    }

    /// A repeated line is written with its count: once a minute, and whenever that is a power of ten.
    fn count(&self, line: String, now: Instant) -> Option<String> {
        // After a fork the lock may be taken for ever.
        let Some(mut known) = self.0.try_lock() else { return Some(line) };
        let Some(repeats) = known.get_mut(&line) else {
            if known.len() >= REMEMBERED {
                known.clear();
            }
            known.insert(line.clone(), Repeats { count: 1, written: now });
            return Some(line);
        };
        repeats.count += 1;
        if now < repeats.written + QUIET && repeats.count != 10_u64.pow(repeats.count.ilog10()) {
            return None;
        }
        repeats.written = now;
        Some(format!("{line} ({} times)", repeats.count))
    }
}

/// Logs to standard error. A host program that has a logger already keeps it.
pub(crate) fn install(level: Level, is_json: bool) {
    let format = Format { lines: LogLines::default(), is_json };
    let subscriber = tracing_subscriber::fmt().with_max_level(level).with_writer(std::io::stderr);
    drop(subscriber.event_format(format).try_init());
}

struct Format {
    lines: LogLines,
    is_json: bool,
}

impl<S, N> FormatEvent<S, N> for Format
where
    S: Subscriber + for<'a> LookupSpan<'a>,
    N: for<'a> FormatFields<'a> + 'static,
{
    fn format_event(&self, _: &FmtContext<'_, S, N>, mut out: Writer<'_>, event: &Event<'_>) -> fmt::Result {
        let Some(line) = self.lines.line(event) else { return Ok(()) };
        if self.is_json {
            return writeln!(out, "{}", escape::json(&json!({ "warning": line })));
        }
        let about = event.metadata();
        writeln!(out, "{:.6} {:>5} {}: {line}", jiff::Timestamp::now(), about.level(), about.target())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_warning_is_counted() {
        let lines = LogLines::default();
        let now = Instant::now();
        let written: Vec<_> = (0..150).filter_map(|_| lines.count("full".into(), now)).collect();
        assert_eq!(written, ["full", "full (10 times)", "full (100 times)"]);
        assert_eq!(lines.count("other".into(), now).as_deref(), Some("other"));
        assert_eq!(lines.count("full".into(), now + QUIET).as_deref(), Some("full (151 times)"));
    }
}
