//! What is measured of the crate itself.

pub mod application;
pub mod apps;
mod callers;
mod echo;
pub mod failover;
pub mod operator;
pub mod overhead;
pub mod pool;
pub mod read;
pub mod redis;
pub mod remote;
pub mod ring;
pub mod shards;
pub mod sidecar;
pub mod stream;
pub mod tenants;
pub mod topology;
