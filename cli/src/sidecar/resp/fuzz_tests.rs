//! Fuzz tests of the parsers of commands and their options. `PROPTEST_CASES` sets the number of inputs.

use bytes::{Bytes, BytesMut};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::command::{Command, TABLE};
use super::evaluate::Entry;
use super::keyspace::Space;
use super::parser::{Bounds, Mistake, Parser};
use super::reply::{Protocol, Reply, split_first};
use super::step;

const NOW: i64 = 1_800_000_000_000;
const WORDS: &str = "nx xx gt lt get ex px exat pxat keepttl persist 0 1 -1 9223372036854775807 -9223372036854775808 \
                     9223372036854775 * $ \r\n \n *1\r\n $-1\r\n *0\r\n HTTP/1.1";

fn word() -> impl Strategy<Value = Bytes> {
    let known: Vec<Bytes> = WORDS.split(' ').map(Bytes::from).collect();
    prop_oneof![4 => select(known), 1 => vec(any::<u8>(), 0..30).prop_map(Bytes::from)]
}

fn commands() -> impl Strategy<Value = Vec<Vec<Bytes>>> {
    let command = (select(TABLE), vec(word(), 0..5));
    vec(command.prop_map(|((name, ..), words)| [vec![name.into()], words].concat()), 1..30)
}

fn encoded(commands: &[Vec<Bytes>]) -> Vec<u8> {
    let mut out = BytesMut::new();
    for words in commands {
        Reply::Array(words.iter().cloned().map(Reply::Bulk).collect()).encode(Protocol::Resp2, &mut out);
    }
    out.into()
}

/// The commands up to the first error, if the input arrives in pieces of this size.
fn parsed(bytes: &[u8], piece: usize) -> (Vec<Vec<Bytes>>, Option<Mistake>) {
    let (mut parser, mut input, mut commands) = (Parser::default(), BytesMut::new(), Vec::new());
    for piece in bytes.chunks(piece) {
        input.extend_from_slice(piece);
        while let Some(next) = parser.next(&mut input, Bounds::BEFORE_LOGIN).transpose() {
            match next {
                Ok(words) => commands.push(words),
                Err(mistake) => return (commands, Some(mistake)),
            }
        }
    }
    (commands, None)
}

proptest! {
    #[test]
    fn commands_are_read_as_they_were_sent(commands in commands(), piece in 1..50_usize) {
        prop_assert_eq!(parsed(&encoded(&commands), piece), (commands, None));
    }

    #[test]
    fn damaged_input_means_the_same_in_any_pieces(
        commands in commands(),
        damages in vec((any::<Index>(), 0..4_usize, word()), 1..20),
        piece in 1..50_usize,
    ) {
        let mut bytes = encoded(&commands);
        for (at, length, word) in damages {
            let at = at.index(bytes.len() + 1);
            bytes.splice(at..bytes.len().min(at + length), word);
            prop_assert_eq!(parsed(&bytes, piece), parsed(&bytes, usize::MAX));
            drop(step::evaluate(&mut Entry::default(), &[&[3], &bytes[..]].concat(), NOW));
        }
    }

    #[test]
    fn an_error_is_one_line_and_changes_nothing(commands in commands()) {
        let mut entry = Entry { value: Some("1".into()), expires: None };
        for words in commands {
            let (before, mut out) = (entry.clone(), BytesMut::new());
            if let Err(error) = Command::new(words).and_then(|command| entry.evaluate(&command, NOW)) {
                error.encode(Protocol::Resp2, &mut out);
                prop_assert_eq!(out.iter().position(u8::is_ascii_control), Some(out.len() - 2));
                prop_assert_eq!(&entry, &before);
            }
        }
    }

    #[test]
    fn replies_are_split_where_they_were_joined(commands in commands()) {
        let mut entry = Entry::default();
        let mut each = Vec::new();
        for words in commands {
            let mut out = BytesMut::new();
            let (Ok(reply) | Err(reply)) = Command::new(words).and_then(|command| entry.evaluate(&command, NOW));
            reply.encode(if each.len() % 2 == 0 { Protocol::Resp2 } else { Protocol::Resp3 }, &mut out);
            each.push(out.freeze());
        }
        let mut joined = Bytes::from(each.concat());
        prop_assert_eq!(std::iter::from_fn(|| split_first(&mut joined)).collect::<Vec<_>>(), each);
    }

    #[test]
    fn every_key_comes_back_from_its_store(key in word()) {
        let (space, stored) = Space::of(&key);
        prop_assert!(!stored.is_empty());
        prop_assert_eq!(space.key(stored.into_owned()), key);
    }
}
