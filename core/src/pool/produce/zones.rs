//! Time zones by their names: what the IANA time zone database says about them, in the form that the model takes.
//!
//! The database of the system is used if there is one, because it is updated with the system. Otherwise it is the one that is part of
//! the program.

use jiff::Timestamp;
use jiff::tz::{TimeZone, db};
use ponos_engine::Engine;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::produce::schedule::Schedule;
use ponos_pool_model::pool::produce::zone::Zone;

/// For how many seconds the changes of a zone are looked up: as far ahead as a cron expression is searched.
const AHEAD: i64 = 42 * 366 * 86_400;

/// How similar a name has to be for an error to propose it.
const SIMILAR: f64 = 0.8;

/// A time zone from this moment on, in milliseconds since 1970.
///
/// # Errors
/// `Invalid` if there is none of this name.
pub(super) fn zone(name: &str, from: u64) -> Result<Zone> {
    if name.is_empty() {
        return Ok(Zone::UTC);
    }
    crate::pool::options::check_name("zone", name)?;
    let found = TimeZone::get(name).map_err(|_| unknown(name))?;
    let start = i64::try_from(from / 1_000).ok().and_then(|from| Timestamp::from_second(from).ok());
    let start = start.ok_or_else(|| Error::invalid(format!("no time zone is known for the time {from}")))?;
    let end = start.as_second().saturating_add(AHEAD);
    let changes =
        found.following(start).map(|change| (change.timestamp().as_second(), change.offset().seconds()));
    let changes = changes.take_while(|(at, _)| *at < end).map(|(at, offset)| (at, offset.into()));
    Ok(Zone::new(found.to_offset(start).seconds().into(), changes.collect()))
}

/// The time zone of a schedule that is about to add tasks. If it is not known here, clocks are taken to stay as they were when the
/// next task was planned: a worker that knows better corrects that.
pub(crate) fn of(schedule: &Schedule, engine: &dyn Engine) -> Zone {
    let found = zone(&schedule.zone, schedule.next.unwrap_or_default());
    found.map(|zone| zone.with_lead(engine.clock_lead(0))).unwrap_or_else(|error| {
        tracing::warn!(%error, "changes of the clocks are ignored for a schedule");
        schedule.present_zone()
    })
}

fn unknown(name: &str) -> Error {
    let (wanted, zones) = (name.to_lowercase(), db());
    let likeness = |known: &str| {
        let known = known.to_lowercase();
        let city = known.rsplit('/').next().unwrap_or_default();
        strsim::jaro_winkler(&wanted, &known).max(strsim::jaro_winkler(&wanted, city))
    };
    let similar = zones.available().map(|known| (likeness(known.as_str()), known.to_string()));
    let nearest =
        similar.filter(|(likeness, _)| *likeness > SIMILAR).max_by(|one, other| one.0.total_cmp(&other.0));
    let proposal = nearest.map(|(_, known)| format!("did you mean {known:?}? ")).unwrap_or_default();
    Error::invalid(format!(
        "zone={} is unknown: {proposal}it is a name of the IANA time zone database, such as \"Europe/Berlin\"",
        quoted(name)
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    const JANUARY_2026: u64 = 1_767_225_600_000;
    const HOUR: i64 = 3_600;

    #[test]
    fn clocks_are_as_the_database_says_for_decades() {
        let berlin = zone("Europe/Berlin", JANUARY_2026).expect("it is known");
        let july_2060 = 2_856_000_000;
        let offsets = [1_767_225_600, 1_783_000_000, july_2060].map(|at| berlin.span(at).offset);
        assert_eq!(offsets, [HOUR, 2 * HOUR, 2 * HOUR]);
        assert_eq!(zone("", JANUARY_2026).expect("UTC"), Zone::UTC);
    }

    #[test]
    fn an_unknown_name_is_refused_with_the_one_that_is_nearest() {
        for (wrong, right) in
            [("Europe/Berln", "Europe/Berlin"), ("tokyo", "Asia/Tokyo"), ("New York", "America/New_York")]
        {
            let said = zone(wrong, 0).expect_err(wrong).to_string();
            assert!(said.contains(&format!("did you mean {right:?}?")), "{said}");
        }
        let said = zone("xyz", 0).expect_err("xyz").to_string();
        assert!(said.contains("IANA") && !said.contains("did you mean"), "{said}");
    }
}
