//! The maps, streams, groups and pools of Ponos as one pure state [`machine`] over an ordered store.
//!
//! An engine other than Redis is a [`Backend`](backend::Backend): it keeps [`rows`], runs the machine on them, and knows no
//! primitive. [`memory`] is the smallest one.

pub mod backend;
pub mod calls;
pub mod machine;
pub mod memory;
pub mod notice;
pub mod object;
pub mod records;
pub mod rows;
pub mod transaction;
