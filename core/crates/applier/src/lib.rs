//! The backend of a store on a [`server`] that only keeps rows: any client may run the machine, and one does.
//!
//! Clients submit their commands in batches. The **applier** reads these, runs the machine on its cache, and stores the writes, the
//! answers and the notices as one commit. A client whose batch waits while nobody commits becomes the applier itself.
//! A plain task needs no answer, so its client stores it as a request, and waits for nobody.
//!
//! Guarantees: the [rules of a backend](ponos_store::backend). The commands of a client are applied in order and at most once, and no
//! process can hold up the others for longer than their patience.
//! Relies on: the server stores a commit only behind the one that it was made for. Safety needs no lock, election or clock.

pub mod announcement;
mod applier;
mod backend;
mod batch;
mod cache;
mod changes;
mod client;
mod clock;
mod draft;
mod driver;
mod inserts;
#[cfg(any(test, feature = "testkit"))]
pub mod model;
mod offers;
mod pacing;
mod queue;
mod readahead;
mod reader;
pub mod server;
mod shared;
mod turn;

pub use backend::Remote;
pub use client::bell::Bell;

#[cfg(test)]
mod cache_tests;
