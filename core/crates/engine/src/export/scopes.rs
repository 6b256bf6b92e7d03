//! The engine interface for exports and imports. Both go in phases, so that one file can span the scopes of several parts.

use std::io::Write;

use bytes::Bytes;
use ponos_store::records::export::Page;

use super::archive::Archive;
use super::contents::Contents;
use crate::{ObjectInfo, Reply};

/// The scopes of an engine.
pub trait Scopes: Sync {
    /// Lists the objects of a scope, which may have none.
    fn begin_export(&self, scope: String) -> Reply<'_, Box<dyn Source + '_>>;

    /// Fails if the scope has objects.
    fn begin_import(&self, scope: String) -> Reply<'_, Box<dyn Target + '_>>;
}

/// The file of an export, and the count of what is in it.
pub struct Output<'a> {
    pub archive: Archive<&'a mut (dyn Write + Send)>,
    pub contents: Contents,
}

/// A scope that is being exported.
pub trait Source: Send + Sync {
    /// Its objects, sorted.
    fn objects(&self) -> Vec<ObjectInfo>;

    /// A record of one of its pools.
    fn pool_record<'a>(&'a self, name: &'a str, key: &'a [u8]) -> Reply<'a, Option<Bytes>>;

    /// The head of one of its streams, as an export has it.
    fn stream_head<'a>(&'a self, name: &'a str) -> Reply<'a, Option<Bytes>>;

    /// Whether it has this stream with a log, a group or delayed events. Only an engine with shards has to know.
    fn has_used_stream(&self, _name: &str) -> bool {
        false
    }

    /// Writes all its pages.
    fn copy<'a>(&'a mut self, output: &'a mut Output<'_>) -> Reply<'a, ()>;

    /// Keys of the objects that differ from their copies by now. It fails if a copy is incomplete.
    fn changed_keys(&self) -> Reply<'_, Vec<String>>;
}

/// A scope that is being imported.
pub trait Target: Send + Sync {
    /// Writes a page where no program sees it. `ttl` is the time to live of its key in milliseconds, or 0.
    fn stage(&mut self, page: Page, ttl: u64) -> Reply<'_, ()>;

    /// Lets all staged objects appear at once, unless the scope has others by now. Returns them, sorted.
    fn commit(&self) -> Reply<'_, Vec<ObjectInfo>>;

    /// Deletes what is still staged.
    fn discard(&self) -> Reply<'_, ()>;

    /// Deletes the pools and streams that a commit has made.
    fn undo(&self) -> Reply<'_, ()>;
}
