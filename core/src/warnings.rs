//! Warnings that a client gives once for an object or a kind of task, however often their cause comes back.

use std::collections::BTreeSet;
use std::sync::Arc;

use parking_lot::Mutex;

/// A program that makes an object for each user would otherwise get a warning for each.
const MAX_SUBJECTS_PER_TOPIC: usize = 16;

/// The warnings that a client has given. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct WarnOnce(Arc<Mutex<BTreeSet<(&'static str, String)>>>);

impl WarnOnce {
    /// Whether [`WarnOnce::is_first`] would say yes.
    pub(crate) fn is_open(&self, topic: &'static str, subject: &str) -> bool {
        has_capacity(&self.0.lock(), topic, subject)
    }

    /// Whether the caller is to warn. It says so once for a topic and a subject.
    pub(crate) fn is_first(&self, topic: &'static str, subject: &str) -> bool {
        let mut given = self.0.lock();
        has_capacity(&given, topic, subject) && given.insert((topic, subject.to_owned()))
    }
}

fn has_capacity(given: &BTreeSet<(&'static str, String)>, topic: &'static str, subject: &str) -> bool {
    let subjects = || given.range((topic, String::new())..).take_while(|(other, _)| *other == topic);
    subjects().count() < MAX_SUBJECTS_PER_TOPIC && subjects().all(|(_, known)| known != subject)
}
