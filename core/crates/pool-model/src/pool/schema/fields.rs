//! Field ranges of a record, with their layouts and sizes.

use crate::pool::wire::Wire;

/// The layout of the fields from `first` to `last`, both included.
pub(super) fn range<T: Wire>(first: &str, last: &str) -> String {
    let fields = T::fields();
    let position =
        |wanted| fields.iter().position(|(name, _)| *name == wanted).expect("the record has the field");
    fields[position(first)..=position(last)].iter().map(|(_, layout)| layout.as_str()).collect()
}

/// The layout of one field.
pub(super) fn field<T: Wire>(name: &str) -> String {
    range::<T>(name, name)
}

/// The bytes of a layout whose strings and lists are empty.
pub(super) fn size(layout: &str) -> usize {
    let widths =
        layout.split(|letter: char| !letter.is_ascii_digit()).filter_map(|width| width.parse::<usize>().ok());
    widths.sum::<usize>() + layout.matches('B').count()
}

/// The bytes between the beginnings of two fields, if the strings and lists there are empty.
pub(super) fn distance<T: Wire>(from: &str, to: &str) -> usize {
    size(&range::<T>(from, to)) - size(&field::<T>(to))
}

/// Reads fields of fixed size as one string, which is quicker than to decode each.
pub(super) fn undecoded(layout: &str) -> String {
    assert!(!layout.contains("c0") && !layout.contains('*'), "{layout} has no fixed size");
    format!("c{}", size(layout))
}

/// Reads only the lengths of strings and lists. What follows is in its place only if they are empty.
pub(super) fn lengths_only(layout: &str) -> String {
    layout.replace("c0", "").replace('*', "")
}
