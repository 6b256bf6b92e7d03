//! Windows. A lock belongs to its handle there, and a file in use cannot be deleted or replaced. So SQLite needs few guards.

mod alarm;
pub(crate) mod disk;
pub(crate) mod fork;
mod guards;
mod locks;
mod sql;
mod writer_locks;

pub(crate) use alarm::{Alarm, Changes};
pub(crate) use guards::Guards;
pub(crate) use sql::Sql;
pub(crate) use writer_locks::WriterLocks;
