//! The commands that the server knows: how many words each has, when it is allowed, which keys it names.
//!
//! Rows, flags and categories are those that `COMMAND INFO` of Redis 7.0 gives.

use std::collections::HashMap;
use std::sync::LazyLock;

use bytes::Bytes;
use foldhash::fast::FixedState;

use super::commands::{self, Run};

/// What is true of a command.
pub(crate) mod flag {
    pub(crate) const WRITE: u16 = 1;
    /// Refused when the memory is full.
    pub(crate) const MEMORY: u16 = 2;
    /// Not allowed in scripts.
    pub(crate) const NO_SCRIPT: u16 = 4;
    /// Allowed while the data are being loaded.
    pub(crate) const LOADING: u16 = 8;
    /// Allowed for who has not logged in.
    pub(crate) const NO_AUTH: u16 = 16;
    /// Allowed while a script runs for too long.
    pub(crate) const BUSY: u16 = 32;
}

/// The keys among a command's words: the first, the last (negative: from the end), and the step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Places(usize, isize, usize);

/// One command.
#[derive(Debug)]
pub(crate) struct Command {
    /// In small letters; `config|get` for one that has a second word.
    pub(crate) name: &'static str,
    /// How many words it has, or below 0 at least so many.
    arity: i32,
    flags: u16,
    pub(crate) categories: &'static str,
    places: Places,
    pub(crate) run: Run,
}

impl Command {
    pub(crate) const fn is(&self, flag: u16) -> bool {
        self.flags & flag != 0
    }

    pub(crate) const fn takes(&self, words: usize) -> bool {
        let words = words as i32;
        if self.arity < 0 { words >= -self.arity } else { words == self.arity }
    }

    /// The keys that a call of it names.
    pub(crate) fn keys<'a>(&self, words: &'a [Bytes]) -> &'a [Bytes] {
        if self.name.starts_with("eval") {
            let count = words.get(2).and_then(|count| std::str::from_utf8(count).ok()?.parse().ok());
            return words.get(3..3 + count.unwrap_or(0)).unwrap_or_default();
        }
        let Places(first, last, _) = self.places;
        if first == 0 {
            return &[];
        }
        let last = if last < 0 { words.len().wrapping_add_signed(last) } else { last.unsigned_abs() };
        words.get(first..=last).unwrap_or_default()
    }

    /// The keys or sharded channels whose slot decides which node of a cluster serves a call.
    pub(crate) fn routed_by<'a>(&self, words: &'a [Bytes]) -> &'a [Bytes] {
        match self.name {
            "spublish" => &words[1..2],
            "ssubscribe" | "sunsubscribe" => &words[1..],
            _ => self.keys(words),
        }
    }

    /// Its row as `COMMAND INFO` has it, as far as clients ask for it.
    pub(crate) fn first_key(&self) -> (i32, i64, i64, i64) {
        let Places(first, last, step) = self.places;
        (self.arity, first as i64, last as i64, step as i64)
    }
}

/// Finds a command by its first words; the error is the server's sentence.
pub(crate) fn find(words: &[Bytes]) -> Result<&'static Command, String> {
    let index = &TABLE.1;
    let first = words.first().map_or(&[][..], |word| word);
    let mut letters = [0; LONGEST];
    if let Some(letters) = letters.get_mut(..first.len()) {
        letters.copy_from_slice(first);
        letters.make_ascii_lowercase();
        if let Some(place) = std::str::from_utf8(letters).ok().and_then(|name| index.get(name)) {
            return Ok(&TABLE.0[*place]);
        }
    }
    let name = lower(first);
    if CONTAINERS.contains(&&*name) {
        let Some(second) = words.get(1) else {
            return Err(format!("ERR wrong number of arguments for '{name}' command"));
        };
        let whole = format!("{name}|{}", lower(second));
        return index.get(whole.as_str()).map(|place| &TABLE.0[*place]).ok_or_else(|| {
            let (second, name) = (String::from_utf8_lossy(second), name.to_uppercase());
            format!("ERR unknown subcommand '{second}'. Try {name} HELP.")
        });
    }
    let first = words.first().map(|word| String::from_utf8_lossy(word)).unwrap_or_default();
    let mut args = String::new();
    for word in words.iter().skip(1) {
        if args.len() >= 128 {
            break;
        }
        let capacity = 128 - args.len();
        args += &format!("'{:.capacity$}' ", String::from_utf8_lossy(word));
    }
    Err(format!("ERR unknown command '{first:.128}', with args beginning with: {args}"))
}

fn lower(word: &[u8]) -> String {
    String::from_utf8_lossy(word).to_ascii_lowercase()
}

/// All commands.
pub(crate) fn all() -> impl Iterator<Item = &'static Command> {
    TABLE.0.iter()
}

/// No command's first word has more letters.
const LONGEST: usize = 32;

const CONTAINERS: &[&str] = &["acl", "cluster", "command", "config", "script", "xinfo"];

type Index = HashMap<&'static str, usize, FixedState>;

static TABLE: LazyLock<(Vec<Command>, Index)> = LazyLock::new(|| {
    let rows: Vec<Command> = commands::rows().map(row).collect();
    let index = rows.iter().enumerate().map(|(place, row)| (row.name, place)).collect();
    (rows, index)
});

/// A row: name, words, flags, where its keys are, categories.
pub(crate) type Row = (&'static str, i32, u16, &'static str, &'static str, Run);

fn row(row: &Row) -> Command {
    let &(name, arity, flags, places, categories, run) = row;
    let places = match places {
        "first" => Places(1, 1, 1),
        "second" => Places(2, 2, 1),
        "two" => Places(1, 2, 1),
        "all" => Places(1, -1, 1),
        _ => Places(0, 0, 0),
    };
    Command { name, arity, flags, categories, places, run }
}
