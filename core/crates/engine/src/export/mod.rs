//! The file of an export, which every engine writes and reads.

pub mod archive;
pub mod contents;
mod pools;
mod restore;
mod save;
pub mod scopes;
mod staging;

use std::collections::BTreeSet;

use ponos_store::object::Kind;
use ponos_store::records::export::KeyName;

pub use self::restore::restore;
pub use self::save::save;
use super::{ObjectInfo, ObjectKind};

pub fn info(scope: &str, kind: Kind, name: &str) -> ObjectInfo {
    let kind = match kind {
        Kind::Map => ObjectKind::Map,
        Kind::Stream => ObjectKind::Stream,
        Kind::Pool => ObjectKind::Pool,
    };
    ObjectInfo::new(scope, name, kind)
}

/// The object that a key belongs to.
pub fn owner(scope: &str, key: &str) -> Option<ObjectInfo> {
    KeyName::parse(key).map(|key| info(scope, key.kind, key.name))
}

/// The objects that some keys belong to, sorted.
pub fn owners<'a>(scope: &str, keys: impl Iterator<Item = &'a String>) -> Vec<ObjectInfo> {
    keys.filter_map(|key| owner(scope, key)).collect::<BTreeSet<_>>().into_iter().collect()
}
