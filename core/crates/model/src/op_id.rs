//! The name of a write.

/// Which client made a change, and by which of its writes: a retry carries the same id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct OpId {
    /// A random number drawn by each replica that writes.
    pub writer: u64,
    /// Counts that replica's writes.
    pub seq: u64,
}
