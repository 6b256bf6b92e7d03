//! The connections of a client. It has two to each primary in use: one for commands, which all its calls share, and one for
//! subscriptions.
//!
//! A call goes from the `link` of its scope to the `node` that `servers` names, and over that node's `session` to a `mux`, which
//! writes it to the socket. `supervisor` connects again, by the `connector`. `sentinel` and `cluster` follow the primaries.
//! `subscriptions` keeps channels subscribed, and `pubsub` hands out their messages. `barrier` waits for replicas.
//! `fence` keeps the writes of a lost connection from arriving after their retries.

pub(crate) mod clock;
mod cluster_view;
mod connector;
mod durability;
mod functions;
pub(super) mod link;
pub(super) mod login;
pub(super) mod node;
pub(super) mod open;
mod pause;
mod pin;
pub(super) mod probe;
mod scan;
pub(super) mod servers;
mod session;
pub mod socket;
pub(super) mod subscriptions;
mod supervisor;
mod topology;
