//! The questions that the rule asks a language, and its answers.

use ponos::{Bytes, Error, Result};

use super::json;

/// Each comes with some bytes, which may be empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Question {
    /// The codec's bytes for the value that is being written.
    EncodeValue,
    /// Its bytes for this text, given as a string or as bytes.
    EncodeText,
    /// What it makes of these bytes: [`Answer::Text`] if that is to be read as JSON text, or else the JSON of that value.
    Decode,
    /// The same, but any string or bytes count as text.
    DecodeText,
    /// Its bytes for what it makes of these bytes.
    Reencode,
    /// The JSON that the language writes for the value that it reads from this JSON.
    Rewrite,
    /// The codec's bytes for a small value of its own type.
    EncodeSample,
    /// The JSON of that value.
    SampleJson,
    /// The stored payload of the task, which the codec has taken. Without one: failed if the codec is declared for any text, or else refused.
    Payload,
}

impl Question {
    pub(super) const fn word(self) -> &'static str {
        match self {
            Self::EncodeValue => "encode_value",
            Self::EncodeText => "encode_text",
            Self::Decode => "decode",
            Self::DecodeText => "decode_text",
            Self::Reencode => "reencode",
            Self::Rewrite => "rewrite",
            Self::EncodeSample => "encode_sample",
            Self::SampleJson => "sample_json",
            Self::Payload => "payload",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Done(Bytes),
    /// The codec has decoded this text.
    Text(Bytes),
    /// It is certain that the codec does not take this: the type is another.
    Refused,
    /// The codec has given an error. It may be strict, or its key may be out of reach.
    Failed,
    /// It has given an error of input or output.
    Unavailable,
}

impl Answer {
    pub(super) fn parse(outcome: &str, data: Bytes) -> Result<Self> {
        Ok(match outcome {
            "done" => Self::Done(data),
            "text" => Self::Text(data),
            "refused" => Self::Refused,
            "failed" => Self::Failed,
            "unavailable" => Self::Unavailable,
            _ => return Err(Error::internal("a codec has no such outcome")),
        })
    }

    pub(super) fn data(self) -> Option<Bytes> {
        match self {
            Self::Done(data) | Self::Text(data) => Some(data),
            Self::Refused | Self::Failed | Self::Unavailable => None,
        }
    }
}

/// A question that has no answer yet.
#[derive(Debug)]
pub(super) struct Open {
    pub(super) question: Question,
    pub(super) data: Bytes,
}

/// The rule ends at its first open question.
pub(super) type Asked<T> = std::result::Result<T, Open>;

pub(super) struct Dialogue<'a> {
    /// The name of the codec.
    pub(super) codec: &'a str,
    answers: std::slice::Iter<'a, Answer>,
}

impl<'a> Dialogue<'a> {
    pub(super) fn new(codec: &'a str, answers: &'a [Answer]) -> Self {
        Self { codec, answers: answers.iter() }
    }

    pub(super) fn ask(&mut self, question: Question, data: &[u8]) -> Asked<Answer> {
        self.answers.next().cloned().ok_or_else(|| Open { question, data: Bytes::copy_from_slice(data) })
    }

    /// Whether the codec only writes JSON, so that nothing is lost by passing it by.
    pub(super) fn is_json_library(&mut self) -> Asked<bool> {
        if self.codec != "json" {
            return Ok(false);
        }
        let Some(encoded) = self.ask(Question::EncodeSample, &[])?.data() else { return Ok(false) };
        Ok(self.ask(Question::SampleJson, &[])?.data().is_some_and(|sample| json::is_same(&sample, &encoded)))
    }
}
