//! How much one call may carry, on every engine: a server does nothing else while it takes a call in, and cuts off whom it
//! cannot send the change to.

use std::time::Duration;

use crate::error::{Error, Result};

/// The most bytes of one call, unless a single value may have more.
pub const CALL: usize = 8 << 20;

/// The most operations and events of one call.
pub const PARTS: usize = 1_000;

/// The longest key of a map or a store, in bytes.
const KEY: usize = 64 << 10;

/// How long a call of a ring may take, in milliseconds. What comes later could meet a key whose deletion is forgotten.
pub const RING_CALL: u64 = 150_000;

/// How many partitions a ring has, unless its URL says otherwise.
pub const RING_PARTITIONS: u16 = 256;

/// By how many bytes a payload, result or message on a ring may exceed `max_value`: an application wraps its user's value in a header.
const RING_HEADER: usize = 8 << 10;

/// Checks the size of such a payload, result or message.
///
/// # Errors
/// `Invalid`, with its size and the limit.
pub fn check_wrapped(what: &str, bytes: usize, max_value: usize) -> Result<()> {
    if bytes > max_value.saturating_add(RING_HEADER) {
        return Err(Error::invalid(format!(
            "{what} has {bytes} bytes; the limit is {max_value}: raise it with max_value="
        )));
    }
    Ok(())
}

/// Refuses a time that no call of a ring may take.
///
/// # Errors
/// `Invalid`, with the limit.
pub fn check_timeout(timeout: Duration) -> Result<()> {
    let most = Duration::from_millis(RING_CALL);
    if timeout > most {
        let message = format!("timeout={timeout:?} must be at most {most:?}: a ring waits no longer");
        return Err(Error::invalid(message));
    }
    Ok(())
}

/// Gives a key back if it is one.
///
/// # Errors
/// `Invalid`, with its length and the limit.
pub fn check_key(key: &str) -> Result<&str> {
    match key.len() {
        0 => Err(Error::invalid("the key is empty; give it at least one character")),
        1..=KEY => Ok(key),
        length => {
            let start: String = key.chars().take(20).collect();
            Err(Error::invalid(format!("the key {start:?}… has {length} bytes and the limit is {KEY}")))
        }
    }
}

/// Refuses a call of too many operations and events.
///
/// # Errors
/// `Invalid`, with their number and the limit.
pub fn check_parts(what: &str, parts: usize) -> Result<()> {
    if parts > PARTS {
        let message = format!("{what} has {parts} parts and the limit is {PARTS}: do it in several steps");
        return Err(Error::invalid(message));
    }
    Ok(())
}

/// Refuses a call that is too large.
///
/// # Errors
/// `Invalid`, with its size and the limit.
pub fn check(what: &str, bytes: usize, max_value: usize) -> Result<()> {
    let most = call(max_value);
    if bytes > most {
        let message = format!("{what} has {bytes} bytes and the limit is {most}: send it in several parts");
        return Err(Error::invalid(message));
    }
    Ok(())
}

/// Refuses a write whose condition makes it too large for one call. The largest value can always replace another one.
///
/// # Errors
/// `Invalid`, with its size and the limit.
pub fn check_conditional(bytes: usize, max_value: usize) -> Result<()> {
    let most = call(max_value.saturating_mul(2));
    if bytes > most {
        let message = format!(
            "with if_value the write has {bytes} bytes and the limit is {most}: compare with a value that the key can have"
        );
        return Err(Error::invalid(message));
    }
    Ok(())
}

/// The size limit of a call that must fit `values` bytes of values.
fn call(values: usize) -> usize {
    CALL.max(values.saturating_add(CALL / 8))
}
