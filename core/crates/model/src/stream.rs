//! A stream as plain values.
//!
//! [`topic`] and [`record`] say what an event is, [`log`] what publishing and retention mean, [`cursor`] where a reader is, [`group`]
//! which consumer holds which events, [`consumer`] what one of them may deliver, and [`merge`] in which order several streams are read.

pub mod bookmark;
pub mod consumer;
pub mod crashes;
pub mod cursor;
pub mod directory;
pub mod failures;
pub mod fair_limit;
pub mod group;
pub mod lineage;
pub mod log;
pub mod merge;
pub mod ranges;
pub mod record;
pub mod rotation;
pub mod settings;
pub mod topic;
pub mod why;
