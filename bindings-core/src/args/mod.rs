//! The arguments of a call, taken one by one, each checked for its type. Their values (sizes, names, bounds) are
//! for the core to judge.

mod kinds;
mod time;
mod txn;
mod word;

use ponos::border::quoted;
use ponos::{Bytes, Error, Result};

use crate::language::{Language, spoken};
use crate::plain::{Misuse, Object, Plain};

pub use kinds::{Asker, CallEnd, Defaults, Headers, Max, Payloads, Start, Sum, Take, Tickets, Timestamp};
pub use time::Delay;
pub(crate) use time::object_ttl;
pub(crate) use txn::condition;
pub use txn::{Compare, Part};
pub use word::Word;

/// The largest whole number that a float holds exactly.
const EXACT: f64 = 9_007_199_254_740_991.0;

/// An option that may be left out, but not be there without a value: the caller has forgotten what the call depends on.
pub type Needed<T> = Option<T>;

/// Bytes that a codec of the caller's language makes of a value.
pub type Value = Bytes;

/// A file, by its path.
pub type File = String;

/// Milliseconds since 1970.
pub type Moment = u64;

/// What an argument can be.
pub trait Argument: Sized {
    /// What it must be, for the error that says so.
    const WANTED: &'static str;

    /// Reads it; `name` is what an error calls it.
    ///
    /// # Errors
    /// `Invalid` for what is no such thing.
    fn read(name: &str, given: Plain) -> Result<Self>;

    /// What an error calls one of several.
    #[must_use]
    fn one_of(name: &str) -> String {
        format!("each of {name}")
    }
}

/// Options of an operation, with their names.
pub(crate) trait Options: Sized {
    /// The names in their order, and what an option must be that cannot be there without a value.
    const NAMES: &'static [(&'static str, Option<&'static str>)];

    /// How many of them, at the end, only Go can give.
    const HIDDEN: usize = 0;

    /// The flags whose name is that of a time in another set. Here the name has no unit.
    const FLAGS: &'static [&'static str] = &[];

    /// The options that narrow a change.
    const CONDITIONS: &'static [&'static str] = &[];

    /// Reads them in that order.
    fn read(args: &mut Args) -> Result<Self>;
}

/// Arguments in order; what is left out at the end is not given.
pub(crate) struct Args {
    rest: std::vec::IntoIter<Plain>,
    /// The conditions that were given without a value.
    missing: Vec<String>,
}

/// The error for an argument of a wrong type.
#[must_use]
pub fn mistyped(name: &str, wanted: &str, given: &Plain) -> Error {
    let name = if wanted == bool::WANTED { spoken().flag(name) } else { spoken().option(name) };
    Error::invalid(format!("{name} must be {wanted}, not {}", given.show())).with_source(Misuse::Type)
}

impl Args {
    pub(crate) fn new(list: Vec<Plain>) -> Self {
        Self { rest: list.into_iter(), missing: Vec::new() }
    }

    pub(crate) fn next(&mut self) -> Plain {
        self.rest.next().unwrap_or_default()
    }

    /// An argument that has to be given.
    pub(crate) fn take<T: Argument>(&mut self, name: &str) -> Result<T> {
        T::read(name, self.next())
    }

    /// An option, which may be left out.
    pub(crate) fn option<T: Argument + Default>(&mut self, name: &str) -> Result<T> {
        match self.next() {
            Plain::Nil => Ok(T::default()),
            given => T::read(name, given),
        }
    }

    /// Options may come as a list, or as a record for languages that name them by an object, instead of in their order.
    pub(crate) fn options<O: Options>(&mut self) -> Result<O> {
        let hidden = if spoken() == Language::Go { 0 } else { O::HIDDEN };
        self.note_missing(O::CONDITIONS);
        self.name(&O::NAMES[..O::NAMES.len() - hidden], O::FLAGS)?;
        O::read(self)
    }

    /// What is left is what nobody has asked for, and so nobody knows.
    pub(crate) fn end(mut self) -> Result<()> {
        self.name(&[], &[])?;
        match self.rest.find(|rest| !matches!(rest, Plain::Nil)) {
            None => Ok(()),
            Some(rest) => {
                let message = format!("there is no argument for {}", rest.show());
                Err(Error::invalid(message).with_source(Misuse::Type))
            }
        }
    }

    fn note_missing(&mut self, conditions: &[&str]) {
        let Some(Plain::Record(fields)) = self.rest.as_slice().first() else { return };
        let is_condition = |name: &str| conditions.iter().any(|known| spoken().calls(known, name));
        let missing = fields.iter().filter(|(name, value)| matches!(value, Plain::Nil) && is_condition(name));
        self.missing.extend(missing.map(|(name, _)| name.to_string()));
    }

    /// A condition without a value has meant "no condition" in a release. But the caller has probably lost the value on the way.
    pub(crate) fn warn_of_missing(&self, call: &str, on: &Object) {
        for name in &self.missing {
            tracing::warn!(
                target: "ponos::filter", call, name = on.name(),
                "{name} is given without a value, so it is no condition and the change is wider: check the value, or leave it out"
            );
        }
    }

    fn name(&mut self, names: &[(&str, Option<&str>)], flags: &[&str]) -> Result<()> {
        let Some(Plain::List(_) | Plain::Record(_)) = self.rest.as_slice().first() else { return Ok(()) };
        let fields = match self.next() {
            Plain::List(options) => {
                self.rest = options.into_iter();
                return Ok(());
            }
            Plain::Record(fields) if fields.is_empty() => {
                self.rest = Vec::new().into_iter();
                return Ok(());
            }
            Plain::Record(fields) => fields,
            _ => return Ok(()),
        };
        let mut list: Vec<Plain> = names.iter().map(|_| Plain::Nil).collect();
        let is_flag = |name: &str| spoken() == Language::Node && flags.contains(&name);
        let spelled = |name: &str| if is_flag(name) { spoken().flag(name) } else { spoken().spelled(name) };
        for (name, value) in fields {
            let is_meant = |known: &str| {
                if is_flag(known) { spelled(known) == name } else { spoken().calls(known, &name) }
            };
            let Some(at) = names.iter().position(|(known, _)| is_meant(known)) else {
                let name = if spoken() == Language::Go { spoken().option(&name) } else { name };
                let known: Vec<String> = names.iter().map(|(name, _)| spelled(name)).collect();
                let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
                let message = format!("unknown option {}; known are {known}", quoted(&name));
                return Err(Error::invalid(message).with_source(Misuse::Type));
            };
            // The write would be one without a condition, the object one of no scope.
            if let ((name, Some(wanted)), Plain::Nil) = (names[at], &value) {
                return Err(mistyped(name, wanted, &value));
            }
            list[at] = value;
        }
        self.rest = list.into_iter();
        Ok(())
    }
}

impl<T: Argument> Argument for Option<T> {
    const WANTED: &'static str = T::WANTED;

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Nil => Ok(None),
            given => T::read(name, given).map(Some),
        }
    }
}

impl<T: Argument> Argument for Vec<T> {
    const WANTED: &'static str = "a list";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::List(list) => list.into_iter().map(|one| T::read(&T::one_of(name), one)).collect(),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

impl Argument for String {
    const WANTED: &'static str = "text";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Text(text) => Ok(text.into_owned()),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

impl Argument for Bytes {
    const WANTED: &'static str = "bytes";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Bytes(bytes) => Ok(bytes),
            Plain::Text(text) => Ok(text.into_owned().into()),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }

    fn one_of(_: &str) -> String {
        "an item".to_owned()
    }
}

impl Argument for bool {
    const WANTED: &'static str = "true or false";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Bool(flag) => Ok(flag),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

impl Argument for f64 {
    const WANTED: &'static str = "a number";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Float(number) => Ok(number),
            Plain::Int(number) => Ok(number as Self),
            Plain::Count(number) => Ok(number as Self),
            Plain::Large(number) => Ok(number.parse().unwrap_or(Self::NAN)),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

macro_rules! whole {
    ($($number:ty),*) => {
        $(impl Argument for $number {
            const WANTED: &'static str = "a whole number";

            fn read(name: &str, given: Plain) -> Result<Self> {
                whole(name, given, (Self::MIN as i128, Self::MAX as i128), |number| Self::try_from(number).ok())
            }
        })*
    };
}

whole!(i64, u8, u16, u32, u64, usize);

/// A whole number within a range, also one that is written as a float.
fn whole<T>(
    name: &str,
    given: Plain,
    (least, most): (i128, i128),
    fits: impl Fn(i128) -> Option<T>,
) -> Result<T> {
    let outside = |number: &str| {
        let message = format!("{}={number} must be from {least} to {most}", spoken().option(name));
        Error::invalid(message).with_source(Misuse::Range)
    };
    let number = match given {
        Plain::Int(number) => number,
        Plain::Count(number) => number as i128,
        Plain::Float(number) if number.fract() == 0.0 && number.abs() <= EXACT => number as i128,
        Plain::Float(number) if number.fract() == 0.0 => {
            let kind = if spoken() == Language::Node { "a BigInt" } else { "an integer" };
            let name = spoken().option(name);
            let message = format!("{name}={number} may have lost digits: give {kind} above 2^53");
            return Err(Error::invalid(message).with_source(Misuse::Type));
        }
        Plain::Large(number) => return Err(outside(&number)),
        other => return Err(mistyped(name, <u64 as Argument>::WANTED, &other)),
    };
    fits(number).ok_or_else(|| outside(&number.to_string()))
}
