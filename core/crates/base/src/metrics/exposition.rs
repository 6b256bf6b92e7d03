//! The text format of Prometheus, version 0.0.4.

use std::collections::BTreeMap;
use std::fmt::{Display, Write};

use super::NAMES;
use super::names::{Metric, NAMES_OMITTED};

/// How many names beyond the bound get series in all, because they are in trouble.
const EXTRA_NAMES: usize = 1_000;

/// Labels, as they stand between the braces.
#[derive(Clone, Debug, Default)]
pub struct Labels(String);

impl Labels {
    /// Those of a pool, a stream or a map.
    pub fn of(scope: &str, kind: &'static str, name: &str) -> Self {
        Self::default().with("scope", scope).with(kind, name)
    }

    pub fn with(&self, name: &'static str, value: &str) -> Self {
        let value = value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
        Self(format!("{}{}{name}=\"{value}\"", self.0, if self.0.is_empty() { "" } else { "," }))
    }
}

/// The answer to one scrape. Samples can be added in any order.
#[derive(Debug, Default)]
pub struct Exposition {
    families: BTreeMap<&'static str, String>,
    pub(super) omitted: usize,
    extra: usize,
}

impl Exposition {
    pub fn add(&mut self, metric: &Metric, labels: &Labels, value: impl Display) {
        self.add_part(metric, "", labels, value);
    }

    pub(super) fn add_part(
        &mut self,
        metric: &Metric,
        suffix: &str,
        Labels(labels): &Labels,
        value: impl Display,
    ) {
        let Metric { name, kind, help } = metric;
        let head = || format!("# HELP ponos_{name}{help}\n# TYPE ponos_{name} {kind}\n");
        let labels = if labels.is_empty() { String::new() } else { format!("{{{labels}}}") };
        let _ =
            writeln!(self.families.entry(name).or_insert_with(head), "ponos_{name}{suffix}{labels} {value}");
    }

    /// The first of some named things. Names come from users, and each one costs Prometheus memory.
    pub fn bounded<T>(&mut self, mut named: Vec<T>) -> Vec<T> {
        self.omitted += named.len().saturating_sub(NAMES);
        named.truncate(NAMES);
        named
    }

    /// The same, and those of the others that are in trouble: the bound must not silence an alert.
    pub fn bounded_but<T>(&mut self, mut named: Vec<T>, is_in_trouble: impl Fn(&T) -> bool) -> Vec<T> {
        let others = named.split_off(named.len().min(NAMES));
        named.extend(others.into_iter().filter(|other| self.admits_extra(is_in_trouble(other))));
        named
    }

    /// Whether this name is within the bound.
    #[must_use]
    pub const fn is_within_bound(position: usize) -> bool {
        position < NAMES
    }

    /// Whether a name beyond the bound gets series.
    pub fn admits_extra(&mut self, is_in_trouble: bool) -> bool {
        let is_admitted = is_in_trouble && self.extra < EXTRA_NAMES;
        self.extra += usize::from(is_admitted);
        self.omitted += usize::from(!is_admitted);
        is_admitted
    }

    pub fn finish(mut self) -> String {
        self.add(&NAMES_OMITTED, &Labels::default(), self.omitted);
        self.families.into_values().collect()
    }
}
