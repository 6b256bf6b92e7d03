//! A process in a network of its own, at the end of a line that can be cut.

use std::sync::OnceLock;

use crate::network::{connect, is_allowed, run};

/// A line to the network of another process. It needs the rights of an administrator, and is gone with that process.
#[derive(Debug)]
pub struct Line {
    name: String,
    /// The process at the other end.
    process: OnceLock<u32>,
    /// The address at this end.
    pub here: String,
    /// The address at the other end.
    pub there: String,
}

impl Line {
    /// A line that nobody is at the end of yet; nothing where this user may not make one.
    #[must_use]
    pub fn new() -> Option<Self> {
        let (process, name) = (std::process::id(), format!("ponos{}", std::process::id()));
        // Addresses that are there for tests of networks (RFC 2544), four for each process.
        let at = |last: u32| format!("198.18.{}.{}", (process >> 6) & 255, (process & 63) * 4 + last);
        is_allowed().then(|| Self { name, process: OnceLock::new(), here: at(1), there: at(2) })
    }

    /// Lays it to the network of a process.
    ///
    /// # Panics
    /// If that cannot be done.
    pub fn lay(&self, process: u32) {
        connect(&self.name, process, &format!("{}/30", self.there));
        run(&["ip", "address", "add", &format!("{}/30", self.here), "dev", &self.name]);
        run(&["ip", "link", "set", &self.name, "up"]);
        self.process.set(process).expect("a line is laid once");
    }

    /// Cuts it, or mends it: what is sent meanwhile is lost, and nobody is told.
    ///
    /// # Panics
    /// If that cannot be done.
    pub fn cut(&self, is_cut: bool) {
        // At the other end: without this end's route, packets would leave the machine by its default route.
        let process = self.process.get().expect("the line is laid").to_string();
        run(&[
            "nsenter",
            "-t",
            &process,
            "-n",
            "ip",
            "link",
            "set",
            "out",
            if is_cut { "down" } else { "up" },
        ]);
    }
}
