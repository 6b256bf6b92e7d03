//! A language whose values are JSON texts, with codecs for text.

use std::cell::Cell;

use super::dialogue::{Asked, Question};
use super::*;

const CARD: &str = r#"{"holder":"a secret"}"#;

type Convert<'a> = &'a dyn Fn(&[u8]) -> Option<Vec<u8>>;

struct Codec<'a> {
    name: &'a str,
    encode: Convert<'a>,
    decode: Convert<'a>,
    payload: Answer,
}

impl Codec<'_> {
    fn answer(&self, question: Question, data: &[u8]) -> Answer {
        let done = |data: Option<Vec<u8>>| data.map_or(Answer::Failed, |data| Answer::Done(data.into()));
        match question {
            Question::EncodeValue | Question::EncodeSample | Question::SampleJson => Answer::Refused,
            Question::EncodeText => done((self.encode)(data)),
            Question::Decode | Question::DecodeText => {
                (self.decode)(data).map_or(Answer::Failed, |text| Answer::Text(text.into()))
            }
            Question::Reencode => done((self.decode)(data).and_then(|text| (self.encode)(&text))),
            Question::Rewrite => done(json::is_valid(data).then(|| data.to_vec())),
            Question::Payload => self.payload.clone(),
        }
    }

    fn follow(&self, rule: impl Fn(&mut Dialogue<'_>) -> Asked<Verdict>) -> Verdict {
        let mut answers = Vec::new();
        loop {
            match rule(&mut Dialogue::new(self.name, &answers)) {
                Ok(verdict) => return verdict,
                Err(open) => answers.push(self.answer(open.question, &open.data)),
            }
        }
    }

    fn write(&self, text: &'static str) -> Verdict {
        self.follow(|dialogue| write::write(dialogue, &text.into()))
    }

    fn read(&self, stored: &Bytes) -> Verdict {
        self.follow(|dialogue| read::read(dialogue, stored, false))
    }
}

fn flipped(data: &[u8]) -> Vec<u8> {
    data.iter().map(|byte| byte ^ 0xa5).collect()
}

fn cipher<'a>(name: &'a str, encode: Convert<'a>) -> Codec<'a> {
    Codec {
        name,
        encode,
        decode: &|data| Some(flipped(data)),
        payload: Answer::Done(flipped(b"ord_7").into()),
    }
}

#[test]
fn a_cipher_gets_the_value_and_plain_json_is_still_read() {
    let codec = cipher("works", &|text| Some(flipped(text)));
    let stored = Bytes::from(flipped(CARD.as_bytes()));
    assert_eq!(codec.write(CARD), Verdict::Store(stored.clone()));
    for stored in [stored, CARD.into()] {
        assert_eq!(codec.read(&stored), Verdict::ReadJson(CARD.into()));
    }
}

#[test]
fn an_envelope_of_json_gets_the_mark_and_is_read_without_it_too() {
    let wrap = |text: &[u8]| serde_json::to_vec(&serde_json::json!({"sealed": text})).ok();
    let unwrap = |data: &[u8]| {
        serde_json::from_value(serde_json::from_slice::<serde_json::Value>(data).ok()?.get("sealed")?.clone())
            .ok()
    };
    let codec = Codec { name: "envelope", encode: &wrap, decode: &unwrap, payload: Answer::Failed };
    let wrapped = wrap(CARD.as_bytes()).expect("it takes any text");
    let marked = Bytes::from([b"\0ponos-json\0", &wrapped[..]].concat());
    assert_eq!(codec.write(CARD), Verdict::Store(marked.clone()));
    for stored in [marked, wrapped.into(), CARD.into()] {
        assert_eq!(codec.read(&stored), Verdict::ReadJson(CARD.into()));
    }
}

#[test]
fn a_strict_codec_is_passed_by() {
    let of_orders = cipher("orders", &|text| text.starts_with(b"ord_").then(|| flipped(text)));
    assert_eq!(of_orders.write("1990"), Verdict::StorePlain("1990".into()));
    assert_eq!(of_orders.write(CARD), Verdict::StorePlain(CARD.into()));
    assert_eq!(of_orders.read(&CARD.into()), Verdict::ReadJson(CARD.into()));

    let short = |text: &[u8]| (text.len() < CARD.len()).then(|| text.to_vec());
    let of_short_texts = Codec { name: "short", encode: &short, decode: &short, payload: Answer::Failed };
    assert_eq!(of_short_texts.write(r#""a""#), Verdict::Store(r#""a""#.into()));
    assert_eq!(of_short_texts.write(CARD), Verdict::StorePlain(CARD.into()));
}

#[test]
fn a_cipher_that_fails_is_not_passed_by() {
    assert_eq!(cipher("no key", &|_| None).write(CARD), Verdict::Fail);
    assert_eq!(Codec { payload: Answer::Failed, ..cipher("no task", &|_| None) }.write(CARD), Verdict::Fail);
    let with_size_limit = cipher("small", &|text| (text.len() < CARD.len()).then(|| flipped(text)));
    assert_eq!(with_size_limit.write(CARD), Verdict::Fail);
}

#[test]
fn a_cipher_whose_key_comes_back_is_not_passed_by() {
    for failures in 1..=4 {
        let calls = Cell::new(0);
        let encode = |text: &[u8]| (calls.replace(calls.get() + 1) >= failures).then(|| flipped(text));
        assert_eq!(cipher("late key", &encode).write(CARD), Verdict::Fail, "after {failures} failures");
    }
}

#[test]
fn a_cipher_that_has_hidden_json_is_never_taken_for_strict() {
    assert!(matches!(cipher("known", &|text| Some(flipped(text))).write(CARD), Verdict::Store(_)));
    let only_payloads = cipher("known", &|text| text.starts_with(b"ord_").then(|| flipped(text)));
    assert_eq!(only_payloads.write(CARD), Verdict::Fail);
}
