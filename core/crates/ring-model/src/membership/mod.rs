//! Who the members of a ring are, and which keys each one owns.

pub mod layout;
pub mod placement;
pub mod quorum;
pub mod view;
pub mod vote;
