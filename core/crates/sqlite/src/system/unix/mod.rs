//! Linux and macOS.

mod alarm;
pub(crate) mod disk;
pub(crate) mod fork;
mod guards;
mod index_locks;
mod locks;
mod sql;
mod writer_locks;

pub(crate) use alarm::{Alarm, Changes};
pub(crate) use guards::Guards;
pub(crate) use sql::Sql;
pub(crate) use writer_locks::WriterLocks;
