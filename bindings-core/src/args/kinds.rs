//! Arguments that are more than a value: where to begin, what to choose, what is answered.

use ponos::border::{Origin, quoted};
use ponos::stream::{self, Bookmark, REPLY_TO, Ticket};
use ponos::{Bytes, Error, EventId, Filter, From, Position, Result};

use super::time::moment;
use super::{Args, Argument, EXACT, Options, mistyped};
use crate::items::as_ticket;
use crate::language::spoken;
use crate::layout::TICKET;
use crate::plain::{Misuse, Object, Plain};

/// How many things are wanted at most.
#[derive(Clone, Copy, Debug)]
pub struct Max(pub usize);

impl Argument for Max {
    const WANTED: &'static str = usize::WANTED;

    fn read(name: &str, given: Plain) -> Result<Self> {
        match if matches!(given, Plain::Nil) { 0 } else { usize::read(name, given)? } {
            0 => Err(Error::invalid("max is 0 and must be at least 1").with_source(Misuse::Range)),
            max => Ok(Self(max)),
        }
    }
}

/// A point in time, in milliseconds since 1970.
#[derive(Clone, Copy, Debug)]
pub struct Timestamp(pub u64);

impl Argument for Timestamp {
    const WANTED: &'static str = "a point in time";

    fn read(name: &str, given: Plain) -> Result<Self> {
        moment(name, given).map(Self)
    }
}

/// What is added to a counter. A language whose plain number is a float gets one back, and no sum that it could not hold.
#[derive(Clone, Copy, Debug)]
pub enum Sum {
    /// A whole number.
    Whole(i64),
    /// One that is written as a float.
    Float(i64),
}

impl Sum {
    /// The number.
    #[must_use]
    pub const fn whole(self) -> i64 {
        match self {
            Self::Whole(number) | Self::Float(number) => number,
        }
    }

    /// The smallest and the largest sum that the caller's kind of number holds.
    #[must_use]
    pub const fn range(self) -> (i64, i64) {
        match self {
            Self::Whole(_) => (i64::MIN, i64::MAX),
            Self::Float(_) => (-(EXACT as i64), EXACT as i64),
        }
    }

    /// A number of the same kind.
    #[must_use]
    pub const fn like(self, number: i64) -> Self {
        match self {
            Self::Whole(_) => Self::Whole(number),
            Self::Float(_) => Self::Float(number),
        }
    }
}

impl Argument for Sum {
    const WANTED: &'static str = i64::WANTED;

    fn read(name: &str, given: Plain) -> Result<Self> {
        let kind = if matches!(given, Plain::Float(_)) { Self::Float } else { Self::Whole };
        i64::read(name, given).map(kind)
    }
}

/// Names and values, as a record or as a list of pairs.
#[derive(Clone, Debug, Default)]
pub struct Headers(pub Vec<(String, Bytes)>);

impl Headers {
    /// Each name once: of several values the first, for languages that have them by name.
    pub fn firsts(&self) -> impl Iterator<Item = (&String, &Bytes)> {
        let is_first = |(at, (name, _)): &(usize, &(String, Bytes))| {
            !self.0[..*at].iter().any(|(known, _)| known == name)
        };
        self.0.iter().enumerate().filter(is_first).map(|(_, (name, value))| (name, value))
    }
}

impl Argument for Headers {
    const WANTED: &'static str = "names and values";

    fn read(_: &str, given: Plain) -> Result<Self> {
        let pair = |pair| match pair {
            Plain::List(pair) if pair.len() == 2 => {
                let mut pair = Args::new(pair);
                Ok((pair.take("a header's name")?, pair.take("a header")?))
            }
            other => Err(mistyped("a header", "a pair of name and value", &other)),
        };
        let named = |(name, value)| Ok((name, Bytes::read("a header", value)?));
        match given {
            Plain::Record(fields) => fields.into_iter().map(named).collect::<Result<_>>().map(Self),
            Plain::List(pairs) => pairs.into_iter().map(pair).collect::<Result<_>>().map(Self),
            other => Err(mistyped("headers", Self::WANTED, &other)),
        }
    }
}

/// A payload for each key, as a list of pairs.
#[derive(Clone, Debug)]
pub struct Payloads(pub Vec<(String, Bytes)>);

impl Argument for Payloads {
    const WANTED: &'static str = "a payload for each key";

    fn read(name: &str, given: Plain) -> Result<Self> {
        let Plain::List(pairs) = given else { return Err(mistyped(name, Self::WANTED, &given)) };
        let pair = |pair| match pair {
            Plain::List(pair) if pair.len() == 2 => {
                let mut pair = Args::new(pair);
                Ok((pair.take("a key")?, pair.take("a payload")?))
            }
            other => Err(mistyped(name, Self::WANTED, &other)),
        };
        pairs.into_iter().map(pair).collect::<Result<_>>().map(Self)
    }
}

/// Options by the kind of task that they are defaults for, as a record or as a list of pairs.
#[derive(Default)]
pub struct Defaults<O>(pub Vec<(String, O)>);

impl<O: Options> Argument for Defaults<O> {
    const WANTED: &'static str = "options by the kind of task";

    fn read(name: &str, given: Plain) -> Result<Self> {
        let named = |(kind, options): (String, Plain)| match options {
            Plain::Record(_) => Ok((kind, Args::new(vec![options]).options()?)),
            other => Err(mistyped("the defaults of a kind", "options by their names", &other)),
        };
        let pair = |pair| match pair {
            Plain::List(pair) if pair.len() == 2 => {
                let mut pair = Args::new(pair);
                named((pair.take("a kind")?, pair.next()))
            }
            other => Err(mistyped(name, Self::WANTED, &other)),
        };
        match given {
            Plain::Record(fields) => fields.into_iter().map(named).collect::<Result<_>>().map(Self),
            Plain::List(pairs) => pairs.into_iter().map(pair).collect::<Result<_>>().map(Self),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

/// Where the event that is replied to wants the reply: a language gives the headers of what it was given, as pairs.
#[derive(Clone, Debug)]
pub struct Asker(pub Option<Bytes>);

impl Argument for Asker {
    const WANTED: &'static str = "an event that a reader or sink gave";

    fn read(name: &str, given: Plain) -> Result<Self> {
        if !matches!(given, Plain::List(_)) {
            return Err(mistyped("what is replied to", Self::WANTED, &given));
        }
        let headers = Headers::read(name, given)?.0;
        Ok(Self(headers.into_iter().find(|(name, _)| name == REPLY_TO).map(|(_, address)| address)))
    }
}

/// How a handler has ended: the number of its call, and its result or what it says of its failure. The number alone says
/// that it has succeeded without a result.
#[derive(Debug)]
pub struct CallEnd(pub u64, pub std::result::Result<Bytes, String>);

impl Argument for CallEnd {
    const WANTED: &'static str = "the end of a call";

    fn read(name: &str, given: Plain) -> Result<Self> {
        let Plain::List(parts) = given else {
            return u64::read(name, given).map(|number| Self(number, Ok(Bytes::new())));
        };
        let mut args = Args::new(parts);
        let (number, result) = (args.take("the call")?, args.option("the result")?);
        let failure: Option<String> = args.option("the failure")?;
        Ok(Self(number, failure.map_or(Ok(result), Err)))
    }
}

/// Tokens to take from a key of a limiter.
#[derive(Debug)]
pub struct Take {
    pub(crate) limiter: ponos_apps::Limiter,
    pub(crate) key: String,
    pub(crate) cost: Option<usize>,
}

impl Argument for Take {
    const WANTED: &'static str = "a limiter with a key and an optional cost";

    fn read(name: &str, given: Plain) -> Result<Self> {
        let Plain::List(parts) = given else { return Err(mistyped(name, Self::WANTED, &given)) };
        let mut args = Args::new(parts);
        let limiter = match args.next() {
            Plain::Object(Object::Limiter(limiter)) => limiter,
            other => return Err(mistyped(name, Self::WANTED, &other)),
        };
        let take = Self { limiter, key: args.take("the key")?, cost: args.option("cost")? };
        args.end().map(|()| take)
    }
}

impl Argument for EventId {
    const WANTED: &'static str = "the id of an event";

    fn read(name: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Text(text) => text.parse().map_err(|_| {
                let wanted = "must be the id of an event, as \"1700000000000-7\"";
                Error::invalid(format!("{name} {wanted}, not {}", quoted(&text)))
            }),
            other => Err(mistyped(name, Self::WANTED, &other)),
        }
    }
}

impl Argument for Ticket {
    const WANTED: &'static str = "an event that this sink gave";

    fn read(_: &str, given: Plain) -> Result<Self> {
        let ticket = if let Plain::Bytes(bytes) = &given { as_ticket(bytes) } else { None };
        ticket.ok_or_else(|| mistyped("what is answered", Self::WANTED, &given))
    }
}

impl Argument for Origin {
    const WANTED: &'static str = "the origin of a call";

    fn read(name: &str, given: Plain) -> Result<Self> {
        String::read(name, given).map(|text| Self::parse(&text))
    }
}

/// Several events: in a list, or as bytes, one behind the other.
#[derive(Clone, Debug)]
pub struct Tickets(pub Vec<Ticket>);

impl Argument for Tickets {
    const WANTED: &'static str = Ticket::WANTED;

    fn read(name: &str, given: Plain) -> Result<Self> {
        let one = |given| Ticket::read(name, given);
        match given {
            Plain::List(list) => list.into_iter().map(one).collect::<Result<_>>().map(Self),
            Plain::Bytes(bytes) if bytes.len() % TICKET == 0 => {
                let each = |at| one(Plain::Bytes(bytes.slice(at..at + TICKET)));
                (0..bytes.len()).step_by(TICKET).map(each).collect::<Result<_>>().map(Self)
            }
            other => one(other).map(|ticket| Self(vec![ticket])),
        }
    }
}

/// Where to begin in a stream.
#[derive(Clone, Debug)]
pub enum Start {
    /// At a place that any stream has.
    At(stream::Start),
    /// Behind the position of a reader in a stream with parts.
    Behind(Bookmark),
}

impl Start {
    /// For the calls that take no position of several parts.
    pub(crate) fn single(self) -> Result<stream::Start> {
        match self {
            Self::At(start) => Ok(start),
            Self::Behind(_) => {
                Err(Error::invalid("only readers, groups and seek start at a position in several parts"))
            }
        }
    }
}

/// A word, or a kind and what it needs, as a record of one field or as a pair.
impl Argument for Start {
    const WANTED: &'static str = "a place of the stream";

    fn read(_: &str, given: Plain) -> Result<Self> {
        let (kind, given) = match given {
            Plain::Text(word) => (word.into_owned(), None),
            Plain::Time(_) => ("time".to_owned(), Some(given)),
            Plain::Record(mut fields) if fields.len() == 1 => {
                let (kind, given) = fields.remove(0);
                (kind, Some(given))
            }
            Plain::List(mut pair) if pair.len() == 2 && matches!(pair[0], Plain::Text(_)) => {
                let given = pair.pop();
                (Args::new(pair).take("from")?, given)
            }
            other => return Err(mistyped("from", spoken().starts(), &other)),
        };
        let start = match (&*kind, given) {
            ("first", None) => Ok(stream::Start::First),
            ("end", None) => Ok(stream::Start::End),
            ("behind", Some(Plain::Text(text)))
                if text.contains(',')
                    && let Ok(bookmark) = text.parse() =>
            {
                return Ok(Self::Behind(bookmark));
            }
            ("behind", Some(id)) => EventId::read("behind", id).map(stream::Start::Behind),
            ("time", Some(at)) => moment("time", at).map(stream::Start::Time),
            ("last", Some(count)) => u64::read("last", count).map(stream::Start::Last),
            _ => {
                let (name, starts) = (spoken().option("from"), spoken().starts());
                Err(Error::invalid(format!("{name} must be {starts}, not {}", quoted(&kind))))
            }
        };
        start.map(Self::At)
    }
}

impl Argument for From {
    const WANTED: &'static str = "a place to begin";

    fn read(name: &str, given: Plain) -> Result<Self> {
        let Plain::Text(text) = given else {
            let revision = u64::read(name, given)?;
            return Ok(Self::Behind(Position { generation: 0, revision }));
        };
        match &*text {
            "now" => Ok(Self::Now),
            "snapshot" => Ok(Self::Snapshot),
            other => other.parse().map(Self::Behind).map_err(|_| {
                let places = "\"now\", with a \"snapshot\" or behind a position such as \"7-42\"";
                Error::invalid(format!("a watch begins {places}, not {}", quoted(other)))
            }),
        }
    }
}

/// A pattern; a key, a prefix or a glob that says which it is; or several of these.
impl Argument for Filter {
    const WANTED: &'static str = "a filter";

    fn read(_: &str, given: Plain) -> Result<Self> {
        match given {
            Plain::Text(pattern) => Ok(Self::from(&*pattern)),
            parts @ Plain::List(_) => Vec::read(Self::WANTED, parts).map(Self::Any),
            Plain::Record(mut fields) if fields.len() == 1 => match fields.remove(0) {
                (kind, Plain::Text(text)) if kind == "key" => Ok(Self::Key(text.into_owned())),
                (kind, Plain::Text(text)) if kind == "prefix" => Ok(Self::Prefix(text.into_owned())),
                (kind, Plain::Text(text)) if kind == "glob" => Ok(Self::Glob(text.into_owned())),
                (kind, text) if matches!(&*kind, "key" | "prefix" | "glob") => {
                    Err(mistyped(&kind, "text", &text))
                }
                (kind, text) => {
                    Err(mistyped(Self::WANTED, spoken().filters(), &Plain::Record(vec![(kind, text)])))
                }
            },
            other => Err(mistyped(Self::WANTED, spoken().filters(), &other)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_several_headers_of_one_name_the_first_counts() {
        let header = |name: &str, value| (name.to_owned(), Bytes::from_static(value));
        let headers = Headers(vec![header("a", b"1"), header("b", b"2"), header("a", b"3")]);
        let firsts: Vec<_> = headers.firsts().map(|(name, value)| (&**name, &**value)).collect();
        assert_eq!(firsts, [("a", &b"1"[..]), ("b", b"2")]);
    }
}
