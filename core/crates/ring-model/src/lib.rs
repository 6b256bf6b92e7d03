//! A ring of peers as plain values: a store with several copies of each key and no server, in the processes of its users.
//!
//! A key belongs to a [partition](membership::placement), and a partition to the first members of an order that all compute alike. Any peer takes
//! any [request], asks the owners, and answers when enough of them have. Owners also run [commands]. Members come and go in numbered
//! [views](membership::view), on which they [vote](membership::vote). Owners get what they lack by [pulling](sync) it from others.
//! [`peer::Peer`] puts all this together: it takes in messages, calls and ticks, and says what to send and to answer.
//!
//! Guarantees, at [`Level::Quorum`](membership::quorum::Level::Quorum): calls for one key are linearizable, through any loss and delay of messages,
//! partitions of the network, pauses, crashes and changes of the members. An acknowledged write survives the loss of all but one
//! of the memories of those that acknowledged it, and then the ring makes new copies. Deleted keys stay deleted.
//! With a [disk], it also survives the end of all peers.
//! Relies on: monotonic clocks, which pace [the ring's time](timekeeper). While a member is older than protocol 6, wall clocks also have to
//! be less than [`data::stamp::AHEAD`] apart, and a peer whose clock is further off counts as silent (`peer/skew.rs`).
//!
//! The simulation `sim/src/ring` shows it, with thousands of rings that go through faults: `tools/test/sim.sh ring`.
//!
//! # Decided
//!
//! - **Layouts are chosen by majority** ([`membership::vote`]). Without that, both halves of a split ring would make a layout with the same number,
//!   and both would acknowledge writes.
//! - **Reads need their answers in every layout too**, not only writes. Mostly two of three owners are the same, so it costs little.
//! - **A change follows the record that it has seen** ([`data::agreement`]), before all newer writes. Otherwise plain writes could be refused, and
//!   would have to find out whether a change had seen them: all would pay for what few use.
//! - **A write hears a majority before it takes its version.** To send it at once and again with a higher version if it was too low
//!   is not enough: a reader may have seen the first one. If only one other owner got the first one, and that owner fell silent, nobody
//!   could tell whether it was read: so one dead peer of three would make writes fail.
//! - **There are no hints beside the store.** A peer that stands in for an owner keeps the record like its own, and offers it to the
//!   owners until all have taken it. Partitions that move go the same way.
//! - **Values side by side need no agreement** ([`data::siblings`]). The peer that takes such a write names it, not an owner: so no owner has to
//!   answer before it can be sent, and it is the same write however often it is sent.
//! - **Keys with one value and with several have nothing in common**, also in stores of one name. Otherwise two peers could take a key for
//!   different things, and nobody could tell them before they meet.
//! - **Of two rings that meet, the one that began first stays**, and takes in the peers of the other (`peer/membership/meet.rs`). Any rule that
//!   depends on how large they are could change while they meet, and peers would go to and fro.
//! - **By default, silence never counts as a loss.** A partition waits for its silent owners until they are back, restarted or given up
//!   (`peer/membership/loss.rs`). With any time limit, a longer split of the network would make reads miss acknowledged writes.
//! - **An id names a memory, not a process.** Who comes back without its records is another member, which has to get them first. A disk
//!   is such a memory.
//! - **Members say to all others that they are there** ([`liveness`]), and which layout they have synced. Above some 100 peers SWIM costs
//!   less; it would only replace what `liveness` knows.
//! - **Reads ask as few owners as are enough**, and the others only when one of them is late ([`membership::quorum::Owners::few`]).
//!   While partitions move, those that own a key in both layouts are asked first: so a call costs hardly more than before.
//!   Slow ones ([`delay`]) come last.

pub mod bulletin;
pub mod commands;
pub mod data;
pub mod delay;
pub mod disk;
pub mod listing;
pub mod liveness;
pub mod mail;
pub mod membership;
pub mod message;
pub mod peer;
pub mod promises;
pub mod request;
pub mod sync;
pub mod timekeeper;

/// The number of a partition: an equal part of the hash space, which has the same owners as a whole.
pub type PartitionId = u16;

/// Names one incarnation of a peer: as long as it keeps its memory. A later incarnation of the same peer has a higher one.
pub type PeerId = u64;

/// After how many milliseconds a peer that has not answered is asked again.
const AGAIN: u64 = 200;
