//! Typed values on a pool with a codec of the program. The rule is in `own_codec` of this crate.

use ponos::Result;

use crate::args::Value;
use crate::own_codec;

/// Returns the next step towards a goal for the codec of this name: a word, a space, and its bytes. The caller answers each question,
/// and calls again with all its answers so far.
#[doc(hidden)]
pub fn own_codec_step(
    goal: String,
    codec: String,
    input: Value,
    outcomes: Vec<String>,
    answers: Vec<Value>,
) -> Result<Value> {
    own_codec::step(&goal, &codec, &input, &outcomes, &answers)
}

/// Returns the bytes in front of a value that was encoded as JSON text.
#[doc(hidden)]
pub fn own_codec_mark() -> Result<Value> {
    Ok(Value::from_static(own_codec::MARK))
}
