//! Plain values, events and entries as bytes, little-endian: [`layout`] has the numbers.
//!
//! A length is a `u32`, as is the number of values of a list. An object crosses as a number, which the one who packs it chooses.
//! Events and entries of maps are as `events` says, and what readers and sinks give as `items` says.

mod copies;
mod events;
mod items;

use ponos::border::quoted;
use ponos::{Bytes, Error, Result};

use crate::layout;
use crate::plain::{Object, Plain};

pub use events::{HEAD, entries};

/// Keys, values and messages have limits far below 4 GiB.
pub(crate) fn short(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

pub(crate) fn length(length: usize) -> [u8; 4] {
    short(length).to_le_bytes()
}

/// Packs a value; `handle` gives a number for each object.
pub fn pack(value: Plain, out: &mut Vec<u8>, handle: &mut impl FnMut(Object) -> u64) {
    match value {
        Plain::Nil => out.push(layout::NIL),
        Plain::Bool(flag) => out.push(if flag { layout::TRUE } else { layout::FALSE }),
        // A revision or a counter: its place says whether it has a sign.
        Plain::Int(number) => pack_eight(out, layout::WHOLE, (number as u64).to_le_bytes()),
        Plain::Count(number) => pack_eight(out, layout::COUNT, (number as u64).to_le_bytes()),
        Plain::Time(ms) => pack_eight(out, layout::TIME, ms.to_le_bytes()),
        Plain::Object(object) => pack_eight(out, layout::OBJECT, handle(object).to_le_bytes()),
        Plain::Float(number) => pack_eight(out, layout::FLOAT, number.to_le_bytes()),
        Plain::Text(text) => pack_bytes(out, &[layout::TEXT], text.as_bytes()),
        Plain::Bytes(bytes) => pack_bytes(out, &[layout::BYTES], &bytes),
        Plain::Value(bytes, shape) => pack_bytes(out, &[layout::VALUE, shape as u8], &bytes),
        Plain::List(list) => {
            out.push(layout::LIST);
            out.extend_from_slice(&length(list.len()));
            list.into_iter().for_each(|each| pack(each, out, handle));
        }
        // Only arguments have names, or have no place.
        Plain::Record(_) | Plain::Other(_) | Plain::Large(_) | Plain::Span(_) => out.push(layout::NIL),
        list => {
            // Their length stands before them, and is known after them.
            let at = out.len() + 1;
            out.extend([layout::MANY, 0, 0, 0, 0]);
            many(out, list);
            let length = length(out.len() - at - 4);
            out[at..at + 4].copy_from_slice(&length);
        }
    }
}

/// What is given many at once: events, items or entries.
fn many(out: &mut Vec<u8>, list: Plain) {
    match list {
        Plain::Events(list) => events::add_events(out, &list),
        Plain::Items(list) => items::pack(out, &list),
        Plain::Merged(list) => items::pack_merged(out, list),
        Plain::Entries(list) => events::add_entries(out, list.iter().map(|(key, entry)| (&**key, entry))),
        _ => {}
    }
}

fn pack_eight(out: &mut Vec<u8>, tag: u8, bytes: [u8; 8]) {
    out.push(tag);
    out.extend_from_slice(&bytes);
}

fn pack_bytes(out: &mut Vec<u8>, tag: &[u8], bytes: &[u8]) {
    out.extend_from_slice(tag);
    out.extend_from_slice(&length(bytes.len()));
    out.extend_from_slice(bytes);
}

/// Reads values one behind the other, as a caller packs its arguments. Whole numbers are signed, but for
/// those that say otherwise. `object` gives the object for a number.
///
/// # Errors
/// `Invalid` for text that is not UTF-8, `Internal` for anything that is not packed as said.
pub fn unpack(mut bytes: &[u8], object: impl Fn(u64) -> Object) -> Result<Vec<Plain>> {
    let mut values = Vec::with_capacity(4);
    while !bytes.is_empty() {
        values.push(unpack_one(&mut bytes, &object, 0)?);
    }
    Ok(values)
}

/// Reads a call: the name of its operation, and then its arguments.
pub(crate) fn unpack_call(bytes: &[u8], object: impl Fn(u64) -> Object) -> Result<(&str, Vec<Plain>)> {
    let Some(mut rest) = bytes.strip_prefix(&[layout::TEXT]) else {
        return Err(Error::internal("a call begins with the name of its operation"));
    };
    let op = str::from_utf8(take_bytes(&mut rest)?).map_err(|_| torn())?;
    Ok((op, unpack(rest, object)?))
}

/// How deep lists are in lists at most.
pub const DEEP: u8 = layout::DEEP as u8;

fn unpack_one(bytes: &mut &[u8], object: &impl Fn(u64) -> Object, depth: u8) -> Result<Plain> {
    let [tag] = take(bytes)?;
    Ok(match tag {
        layout::NIL => Plain::Nil,
        layout::FALSE | layout::TRUE => Plain::Bool(tag == layout::TRUE),
        layout::WHOLE => Plain::Int(i64::from_le_bytes(take(bytes)?).into()),
        layout::FLOAT => Plain::Float(f64::from_le_bytes(take(bytes)?)),
        layout::TEXT => Plain::Text(text(take_bytes(bytes)?)?.into()),
        layout::BYTES => Plain::Bytes(Bytes::copy_from_slice(take_bytes(bytes)?)),
        layout::UNSIGNED => Plain::Int(u64::from_le_bytes(take(bytes)?).into()),
        layout::TIME => Plain::Time(u64::from_le_bytes(take(bytes)?)),
        layout::LARGE => {
            let number = text(take_bytes(bytes)?)?;
            number.parse().map_or(Plain::Large(number), Plain::Int)
        }
        layout::OTHER => Plain::Other(text(take_bytes(bytes)?)?),
        layout::LIST if depth < DEEP => {
            let count = u32::from_le_bytes(take(bytes)?);
            Plain::List((0..count).map(|_| unpack_one(bytes, object, depth + 1)).collect::<Result<_>>()?)
        }
        layout::OBJECT => Plain::Object(object(u64::from_le_bytes(take(bytes)?))),
        layout::RECORD if depth < DEEP => {
            let count = u32::from_le_bytes(take(bytes)?);
            let mut field = || match unpack_one(bytes, object, DEEP)? {
                Plain::Text(name) => Ok((name.into_owned(), unpack_one(bytes, object, depth + 1)?)),
                _ => Err(torn()),
            };
            Plain::Record((0..count).map(|_| field()).collect::<Result<_>>()?)
        }
        _ => return Err(torn()),
    })
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Result<[u8; N]> {
    let (head, rest) = bytes.split_first_chunk().ok_or_else(torn)?;
    *bytes = rest;
    Ok(*head)
}

fn take_bytes<'a>(bytes: &mut &'a [u8]) -> Result<&'a [u8]> {
    let length = u32::from_le_bytes(take(bytes)?) as usize;
    let (head, rest) = bytes.split_at_checked(length).ok_or_else(torn)?;
    *bytes = rest;
    Ok(head)
}

fn text(bytes: &[u8]) -> Result<String> {
    let text = std::str::from_utf8(bytes).map(str::to_owned);
    text.map_err(|_| Error::invalid(format!("{} is not UTF-8", quoted(&String::from_utf8_lossy(bytes)))))
}

fn torn() -> Error {
    Error::internal("the arguments are not as this version of the core reads them")
}

#[cfg(test)]
mod tests {
    use ponos::Event;

    use super::*;

    fn none(_: u64) -> Object {
        Object::Nothing
    }

    #[test]
    fn arguments_come_out_as_they_went_in() {
        let list = Plain::List(vec![Plain::Bytes("b".into()), Plain::Float(0.5), Plain::Nil]);
        let mut packed = Vec::new();
        for value in [list, Plain::Int(-7), true.into(), "text".into()] {
            pack(value, &mut packed, &mut |_| 0);
        }
        let shown = format!("{:?}", unpack(&packed, none).expect("as packed"));
        assert_eq!(shown, r#"[List([Bytes(b"b"), Float(0.5), Nil]), Int(-7), Bool(true), Text("text")]"#);
    }

    #[test]
    fn answers_say_what_kind_of_number_they_have_and_how_long_many_events_are() {
        let mut packed = Vec::new();
        let events = Plain::Events(vec![Event::Synced { revision: 1 }]);
        for value in [Plain::Count(5), Plain::Time(6), Plain::Object(Object::Nothing), events] {
            pack(value, &mut packed, &mut |_| 7);
        }
        let tags = [packed[0], packed[9], packed[18], packed[27]];
        assert_eq!(tags, [layout::COUNT, layout::TIME, layout::OBJECT, layout::MANY]);
        assert_eq!((packed[1], packed[10], packed[19]), (5, 6, 7));
        assert_eq!((usize::from(packed[28]), packed.len()), (HEAD, 32 + HEAD));
    }

    #[test]
    fn what_has_no_place_comes_as_its_language_shows_it() {
        let packed = [14, 2, 0, 0, 0, b'1', b'0', 14, 1, 0, 0, 0, b'n', 15, 1, 0, 0, 0, b'?'];
        let shown = format!("{:?}", unpack(&packed, none).expect("as packed"));
        assert_eq!(shown, r#"[Int(10), Large("n"), Other("?")]"#);
    }

    #[test]
    fn what_is_torn_or_no_text_is_an_error() {
        for torn in [&[3, 0][..], &[5, 9, 0, 0, 0], &[42], &[9, 255, 255, 255, 255]] {
            assert_eq!(unpack(torn, none).expect_err("torn").kind(), ponos::ErrorKind::Internal, "{torn:?}");
        }
        let deep = [9, 1, 0, 0, 0].repeat(9);
        assert_eq!(unpack(&deep, none).expect_err("deep").kind(), ponos::ErrorKind::Internal);
        assert!(unpack(&[5, 1, 0, 0, 0, 255], none).expect_err("no text").message().contains("UTF-8"));
    }
}
