//! The exact commands of a key form one sequence, which agrees with the order of their calls. A call is in it once at most: if its result
//! says so, or if it has an unknown outcome. The same holds for fast commands while peers only join and leave.

use std::collections::BTreeMap;

use bytes::Buf;

use super::super::history::History;
use super::super::stateful::Invocation;
use super::{Breaks, Seen};

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let keys = seen.invocations(false).into_iter();
    keys.filter_map(|(key, calls)| Some(format!("{key:?}: {}", fault(seen.history, &calls)?))).collect()
}

fn link_of(call: &Invocation) -> Option<(u64, u64)> {
    call.result().map(|(at, mut link)| (at, link.get_u64()))
}

fn fault(history: &History, calls: &[&Invocation]) -> Option<String> {
    let mut results: Vec<(u64, u64)> = calls.iter().filter_map(|call| link_of(call)).collect();
    let (mut link, mut included) = (results.iter().map(|(_, link)| *link).max()?, BTreeMap::new());
    while link > 0 {
        let step = history.links[link as usize - 1];
        let call = &history.invocations[step.call as usize];
        let is_decided =
            call.answer.as_ref().is_some_and(|(_, answer)| answer.is_final || answer.ending.is_ok());
        if included.insert(step.call, link).is_some()
            || (is_decided && link_of(call).is_none_or(|told| told.1 != link))
        {
            return Some(format!("a call counts twice, or against its answer: link {link} of {call:?}"));
        }
        link = step.before;
    }
    results.sort_unstable();
    let (mut earlier, mut newest) = (results.into_iter().peekable(), 0);
    calls.iter().find_map(|call| {
        while let Some((_, link)) = earlier.next_if(|(at, _)| *at < call.began) {
            newest = link.max(newest);
        }
        let (_, link) = link_of(call)?;
        let is_lost = link > 0 && included.get(&history.links[link as usize - 1].call) != Some(&link);
        (is_lost || link < newest)
            .then(|| format!("a result is lost, or misses link {newest}: link {link} of {call:?}"))
    })
}
