//! Constants that the engine shares with its scripts. `tools/generate/luagen` compiles this file too, so it imports nothing.
#![allow(dead_code, reason = "only the scripts use some of them")]

/// The status of a retried write whose outcome the log cannot tell.
pub(crate) const UNKNOWN_STATUS: i64 = -100;
/// A larger change is only announced, and its subscribers read the log. Otherwise a server would cut off slow clients.
pub(crate) const MAX_PUBLISHED_BYTES: usize = 256 << 10;
/// How many values a script passes to one function. Lua's stack holds only some thousand.
pub(crate) const MAX_UNPACKED_VALUES: usize = 2_000;

/// A publish expects the last event to have a certain number.
pub(crate) const EXPECTS_LAST_FLAG: u8 = 1;
/// A publish does not create its stream.
pub(crate) const MUST_EXIST_FLAG: u8 = 2;
/// A publish may have been applied before.
pub(crate) const IS_RETRY_FLAG: u8 = 4;

/// Behind the channel of a pool's workers, it makes the channel of the callers that wait for tasks.
pub(crate) const CALLERS_CHANNEL_SUFFIX: &str = "e";

/// In a generated script, it begins a comment with the source file and the number of the next line.
pub(crate) const LINE_MARKER: &str = "--@";

/// How long the tombstone of a destroyed object stays.
pub(crate) const TOMBSTONE_MS: u64 = 3_600_000;

/// The same for an object that has expired, if it had that time to live from its first write on. Its writers know the deadline.
pub(crate) const EXPECTED_TOMBSTONE_MS: u64 = 10_000;

/// How long a client's fence refuses its late writes.
pub(crate) const FENCE_MS: u64 = 86_400_000;
