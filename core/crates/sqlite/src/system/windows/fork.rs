//! Windows has no fork, so nothing has to wait for one.

pub(crate) struct Pass;

pub(crate) const fn enter() -> Pass {
    Pass
}

pub(crate) const fn give_way() {}

pub(crate) const fn generation() -> u64 {
    0
}
