//! How many starts a node asks for at once of a limit that has refused one.
//!
//! When a job of a full limit ends, all nodes hear of it, and each may have hundreds of jobs that wait. If all of these asked, nearly all
//! would do so in vain. So a node asks for one start first, and for twice as many after each that is accepted.

use std::collections::BTreeMap;

use smol_str::SmolStr;

/// From how many starts at once on a limit is no longer taken for one that is nearly full.
const MANY: usize = 64;

/// The starts of one limit.
#[derive(Clone, Copy, Debug)]
struct Probe {
    /// How many were asked for and have no answer,
    asked: usize,
    /// and how many may be.
    most: usize,
}

/// The limits that have refused a start lately.
#[derive(Clone, Debug, Default)]
pub struct Probes(BTreeMap<SmolStr, Probe>);

impl Probes {
    /// A job of these limits is to be started. Gives the limit whose answer it has to wait for, if there is one.
    pub fn ask(&mut self, limits: &[SmolStr]) -> Option<SmolStr> {
        let is_busy = |limit: &&SmolStr| self.0.get(*limit).is_some_and(|probe| probe.asked >= probe.most);
        let busy = limits.iter().find(is_busy).cloned();
        if busy.is_none() {
            self.each(limits, |probe| probe.asked += 1);
        }
        busy
    }

    /// A job of these limits has started. Others that wait for an answer may ask.
    pub fn accepted(&mut self, limits: &[SmolStr]) {
        self.each(limits, |probe| {
            (probe.asked, probe.most) = (probe.asked.saturating_sub(1), probe.most * 2);
        });
        self.0.retain(|_, probe| probe.most < MANY);
    }

    /// A job of these limits was not started; `refused` names the limit that did not allow it, if it was one.
    pub fn failed(&mut self, limits: &[SmolStr], refused: Option<&SmolStr>) {
        self.each(limits, |probe| probe.asked = probe.asked.saturating_sub(1));
        if let Some(limit) = refused {
            self.0.entry(limit.clone()).or_insert(Probe { asked: 0, most: 1 }).most = 1;
        }
    }

    fn each(&mut self, limits: &[SmolStr], change: impl Fn(&mut Probe)) {
        for limit in limits {
            self.0.get_mut(limit).into_iter().for_each(&change);
        }
    }
}

#[cfg(test)]
mod tests {
    use smol_str::SmolStr;

    use super::Probes;

    const FULL: SmolStr = SmolStr::new_static("kind/mail");
    const OPEN: SmolStr = SmolStr::new_static("tenant/acme");

    /// How many starts it asks for at once.
    fn asks(probes: &mut Probes) -> usize {
        (0..200).take_while(|_| probes.ask(&[OPEN, FULL]).is_none()).count()
    }

    #[test]
    fn a_limit_that_has_refused_is_asked_for_one_start_and_then_for_more() {
        let mut probes = Probes::default();
        assert_eq!(asks(&mut probes), 200, "nothing was refused");
        probes.failed(&[OPEN, FULL], Some(&FULL));
        for most in [1, 2, 4, 8, 16, 32] {
            assert_eq!(asks(&mut probes), most);
            assert_eq!(probes.ask(&[OPEN, FULL]), Some(FULL));
            (1..most).for_each(|_| probes.failed(&[OPEN, FULL], None));
            probes.accepted(&[OPEN, FULL]);
        }
        assert_eq!(asks(&mut probes), 200, "it is far from full");
    }

    #[test]
    fn each_refusal_has_it_begin_with_one_again() {
        let mut probes = Probes::default();
        probes.failed(&[FULL], Some(&FULL));
        assert_eq!(asks(&mut probes), 1);
        probes.accepted(&[FULL]);
        assert_eq!(asks(&mut probes), 2);
        probes.failed(&[FULL], Some(&FULL));
        assert_eq!(asks(&mut probes), 0, "one has no answer yet");
        probes.failed(&[FULL], Some(&FULL));
        assert_eq!(asks(&mut probes), 1);
        assert_eq!(probes.ask(&[OPEN]), None, "others do not wait");
    }
}
