//! Which worker gets a key or a new task.

pub mod assign;
pub mod offer;
pub mod routes;
