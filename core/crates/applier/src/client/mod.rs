//! The client side, which an applier has too: it sends its commands and polls for answers.

pub(super) mod bell;
pub(super) mod deferrals;
pub(super) mod inserter;
pub(super) mod job;
pub(super) mod lane;
pub(super) mod outbox;
pub(super) mod pace;
pub(super) mod speed;
