//! Suggestions for misspelt names.

use ponos::Error;

/// How many names an error lists if none is similar.
const LISTED: usize = 8;

/// The known name that is a few typing mistakes away from `name`.
pub(crate) fn closest<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let distance = |other: &str| strsim::damerau_levenshtein(&name.to_lowercase(), &other.to_lowercase());
    let (mistakes, _, closest) =
        known.into_iter().map(|other| (distance(other), other != name, other)).min()?;
    (mistakes <= name.len().div_ceil(4)).then_some(closest)
}

/// The error for a name that is not among the `known` ones. `what` is "pool", "schedule" and so on.
pub(crate) fn unknown<'a>(what: &str, name: &str, known: impl IntoIterator<Item = &'a str>) -> Error {
    let mut known: Vec<&str> = known.into_iter().collect();
    known.sort_unstable();
    known.dedup();
    let hint = match closest(name, known.iter().copied()) {
        Some(closest) => format!("; did you mean {closest:?}?"),
        None if (1..=LISTED).contains(&known.len()) => format!(", only: {}", known.join(", ")),
        None => String::new(),
    };
    Error::not_found(format!("there is no {what} {name:?}{hint}"))
}
