//! Tests in simulated time. `tools/test/sim.sh test` builds them so that a seed repeats its run.

mod applier;
mod causes;
mod day;
mod durable;
mod failover;
mod handlers;
mod idle;
mod late_writes;
mod lifetimes;
mod loss_warnings;
mod metered;
mod pool_parts;
mod reports;
mod right_server;
mod ring;
mod ring_disks;
mod ring_promises;
mod same_answers;
mod seeds;
mod stream_parts;
mod streams;
mod timing;
mod whole_reads;
mod why;
