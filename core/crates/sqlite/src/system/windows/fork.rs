//! Windows has no fork, so nothing has to wait for one.

pub(crate) struct Pass;

pub(crate) const fn enter() -> Pass {
    Pass
}

pub(crate) const fn give_way() {}

pub(crate) const fn generation() -> u64 {
    0
}

/// A file that only this process has open.
pub(crate) struct PrivateFile(std::fs::File);

impl PrivateFile {
    pub(crate) const fn new(file: std::fs::File, _pass: &Pass) -> Self {
        Self(file)
    }
}

impl std::ops::Deref for PrivateFile {
    type Target = std::fs::File;

    fn deref(&self) -> &std::fs::File {
        &self.0
    }
}
