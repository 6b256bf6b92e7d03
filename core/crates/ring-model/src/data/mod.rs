//! What a peer stores: records, their versions, and the rules by which they change.

pub mod agreement;
pub mod change;
pub mod counter;
pub mod page;
pub mod pins;
pub mod receipts;
pub mod record;
pub mod seen;
pub mod siblings;
pub mod stamp;
pub mod store;
pub mod stored;
pub mod table;
