//! The objects of an engine as tools list and copy them.

/// Which primitive an object is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum ObjectKind {
    /// A replicated map.
    Map,
    /// A stream, with its groups.
    Stream,
    /// A worker pool.
    Pool,
}

impl ObjectKind {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Map => "map",
            Self::Stream => "stream",
            Self::Pool => "pool",
        }
    }
}

/// A map, stream or pool that exists.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct ObjectInfo {
    /// Its scope: its own name, if it was opened without one.
    pub scope: String,
    /// Its name in the scope.
    pub name: String,
    /// Which primitive it is.
    pub kind: ObjectKind,
}

impl ObjectInfo {
    /// Names an object, for an engine's list.
    #[doc(hidden)]
    #[must_use]
    pub fn new(scope: &str, name: &str, kind: ObjectKind) -> Self {
        Self { scope: scope.to_owned(), name: name.to_owned(), kind }
    }
}

/// The maps, streams and pools of an engine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Listing {
    /// The objects, by scope and name.
    pub objects: Vec<ObjectInfo>,
    /// The addresses of a cluster's primaries that did not answer. Their objects are missing from the list.
    pub unreachable: Vec<String>,
    /// The parts that no program finds by the name of their object.
    #[doc(hidden)]
    pub orphans: Vec<Orphan>,
}

/// Stored parts of a pool or stream that has lost their number.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Orphan {
    /// The object that they belong to.
    pub object: ObjectInfo,
    /// How many parts it had.
    pub parts: usize,
}

impl Orphan {
    /// What has happened, without the name of the object.
    #[must_use]
    pub fn reason(&self) -> String {
        format!("it had {} parts, and programs no longer find those that are left", self.parts)
    }

    /// What an operator can do.
    #[must_use]
    pub fn remedy(&self) -> String {
        format!(
            "open it once with parts={}; if a program has created it anew, first let that one run empty, and destroy it",
            self.parts
        )
    }
}

/// The result of an export or an import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Transfer {
    /// The objects that were copied.
    pub objects: Vec<ObjectInfo>,
    /// The size of the export in bytes.
    pub bytes: u64,
    /// The objects that changed during the export. Their copies may mix older and newer data.
    pub changed: Vec<ObjectInfo>,
    /// How many keys its maps have.
    pub keys: u64,
    /// How many events its streams have, delayed ones included.
    pub events: u64,
    /// How many tasks its pools have, in any state.
    pub tasks: u64,
}

/// How a scope is imported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ImportOptions {
    /// Imports also if objects changed during the export. Default: such an export is refused.
    pub force: bool,
    /// Gives each pool in the file this many parts, and holds the pools in memory for that. Streams keep their number of parts.
    /// Default: as in the file.
    pub parts: Option<usize>,
    /// With `parts`: the pools spread the tasks of each tenant by key. Default: as in the file.
    pub spread_tenants: bool,
}
