//! What a change of a key means that depends on the record that is there: one with a condition, or a sum.
//!
//! What the operations do is written in [`op::eval`], for maps and rings alike.

use bytes::Bytes;

use super::record::Record;
use super::stamp::{Stamp, Version};
use ponos_model::map::change::Effect;
use ponos_model::map::op::{self, Context, Outcome, Refusal};
use ponos_model::map::value::{Deadline, Entry, Key, Shape};

/// A change that depends on the record that is there.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// What is to be done. Conditions on revisions do not apply: a ring has versions.
    pub op: op::Op,
    /// The version that the record has to have.
    pub if_version: Option<Version>,
    /// For how many milliseconds the value lives, if it would not expire otherwise.
    pub ttl: Option<u64>,
}

/// The value that a change leaves, and when that stops to exist; for a deleted key, when it was deleted.
pub type Left = (Option<Bytes>, Option<u64>);

impl Change {
    /// What it makes of a record; nothing if there is nothing to change.
    ///
    /// # Errors
    /// The reason why it is refused.
    pub fn eval(&self, current: Option<&Record>, now: Stamp) -> Result<Option<Left>, Refusal> {
        let live = current.and_then(|record| Some((record, record.value_at(now)?)));
        if let Some(wanted) = self.if_version {
            let (record, _) = live.ok_or(Refusal::Missing)?;
            if record.version != wanted {
                return Err(Refusal::RevisionDiffers);
            }
        }
        let entry = live.map(|(record, value)| Entry {
            value: value.clone(),
            revision: 0,
            expires: record.expires.and_then(Deadline::new),
            shape: Shape::Plain,
        });
        let context = Context { now: now.ms(), max_value: usize::MAX };
        let until =
            |deadline: Option<Deadline>| deadline.map(Deadline::get).or_else(|| Some(now.ms() + self.ttl?));
        match op::eval(&Key::from(""), &self.op, entry.as_ref(), context) {
            Outcome::Refused(refusal) => Err(refusal),
            Outcome::Applied(Effect::Put { value, deadline, .. }) => Ok(Some((Some(value), until(deadline)))),
            Outcome::Applied(Effect::Touch { deadline, .. }) => {
                Ok(Some((entry.map(|entry| entry.value), until(deadline))))
            }
            Outcome::Applied(_) => Ok(Some((None, Some(now.ms())))),
            Outcome::Unchanged => Ok(None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ponos_model::map::op::Condition;

    const VERSION: Version = Version { stamp: Stamp::at(5), by: 1, change: 0 };

    fn incr(by: i64) -> op::Op {
        op::Op::Incr { by, min: i64::MIN, max: i64::MAX }
    }

    #[test]
    fn a_change_sees_the_value_that_is_there_at_its_time() {
        let record = Record::plain(VERSION, Some("7".into()), Some(50));
        let change = Change { op: incr(2), if_version: None, ttl: None };
        assert_eq!(change.eval(Some(&record), Stamp::at(49)), Ok(Some((Some("9".into()), Some(50)))));
        assert_eq!(change.eval(Some(&record), Stamp::at(50)), Ok(Some((Some("2".into()), None))));
        let text = Record::plain(VERSION, Some("x".into()), None);
        assert_eq!(change.eval(Some(&text), Stamp::at(49)), Err(Refusal::NotANumber));
    }

    #[test]
    fn a_ttl_counts_from_the_first_increment() {
        let change = Change { op: incr(1), if_version: None, ttl: Some(30) };
        let first = Record::plain(VERSION, Some("1".into()), Some(50));
        assert_eq!(change.eval(None, Stamp::at(20)), Ok(Some((first.value.clone(), first.expires))));
        assert_eq!(change.eval(Some(&first), Stamp::at(49)), Ok(Some((Some("2".into()), Some(50)))));
        assert_eq!(change.eval(Some(&first), Stamp::at(50)), Ok(Some((Some("1".into()), Some(80)))));
    }

    #[test]
    fn a_deletion_tells_when_it_was_as_its_version_does_not() {
        let delete =
            Change { op: op::Op::Delete { when: Condition::Always }, if_version: Some(VERSION), ttl: None };
        let record = Record::plain(VERSION, Some("7".into()), None);
        assert_eq!(delete.eval(Some(&record), Stamp::at(80)), Ok(Some((None, Some(80)))));
        assert_eq!(delete.eval(None, Stamp::at(80)), Err(Refusal::Missing));
        let other = Record::plain(VERSION.after(), Some("7".into()), None);
        assert_eq!(delete.eval(Some(&other), Stamp::at(80)), Err(Refusal::RevisionDiffers));
    }
}
