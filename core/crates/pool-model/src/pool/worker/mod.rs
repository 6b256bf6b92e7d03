//! Which worker has a key.

pub mod assign;
pub mod routes;
