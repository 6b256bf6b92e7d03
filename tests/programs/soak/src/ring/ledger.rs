//! What callers have been told, and whether it can be true.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use ponos::ring::Version;

/// What is known of all keys.
#[derive(Debug, Default)]
pub struct Ledger {
    /// The newest version of each key that somebody was told of.
    newest: Mutex<BTreeMap<String, Version>>,
    /// How often each counter was counted up for sure, and how often perhaps.
    counted: Mutex<BTreeMap<String, (i64, i64)>>,
}

impl Ledger {
    /// The newest version that is known of a key: what begins now may not come before it.
    #[must_use]
    pub fn newest(&self, key: &str) -> Option<Version> {
        self.newest.lock().get(key).copied()
    }

    /// A call that began when `before` was known has found or written this version.
    ///
    /// # Errors
    /// That it comes before what was known.
    pub fn told(
        &self,
        key: &str,
        before: Option<Version>,
        version: Option<Version>,
        writes: bool,
    ) -> Result<(), String> {
        if version < before || writes && version == before {
            let what = if writes { "written as" } else { "found at" };
            return Err(format!("{key} was {what} {version:?} when {before:?} was known"));
        }
        if let Some(version) = version {
            let mut newest = self.newest.lock();
            let newest = newest.entry(key.to_owned()).or_default();
            *newest = version.max(*newest);
        }
        Ok(())
    }

    /// A counter was counted up once, perhaps.
    pub fn counted(&self, key: &str, for_sure: bool) {
        let mut counted = self.counted.lock();
        let (sure, unsure) = counted.entry(key.to_owned()).or_default();
        *if for_sure { sure } else { unsure } += 1;
    }

    /// All keys that have a version.
    #[must_use]
    pub fn keys(&self) -> Vec<String> {
        self.newest.lock().keys().cloned().collect()
    }

    /// All counters, with the least and the most that they may be at.
    #[must_use]
    pub fn counters(&self) -> Vec<(String, i64, i64)> {
        let counted = self.counted.lock();
        counted.iter().map(|(key, (sure, unsure))| (key.clone(), *sure, sure + unsure)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn version(text: &str) -> Option<Version> {
        Some(text.parse().expect("a version"))
    }

    #[test]
    fn what_comes_before_what_was_known_is_found() {
        let ledger = Ledger::default();
        let (first, second) = (version("1-1-0"), version("2-1-0"));
        ledger.told("k", None, first, true).expect("the first one");
        assert_eq!(ledger.newest("k"), first);
        ledger.told("k", first, first, false).expect("a read finds it");
        ledger.told("k", first, second, true).expect("a later one");
        assert!(ledger.told("k", second, first, false).is_err(), "an old value");
        assert!(ledger.told("k", second, None, false).is_err(), "nothing");
        assert!(ledger.told("k", second, second, true).is_err(), "two writes with one version");
    }

    #[test]
    fn counters_are_between_what_is_sure_and_what_may_be() {
        let ledger = Ledger::default();
        ledger.counted("n", true);
        ledger.counted("n", false);
        assert_eq!(ledger.counters(), [("n".to_owned(), 1, 2)]);
    }
}
