//! The rules of a pool with parts: several ordinary pools behind one name.
//!
//! This file says which part has a task. [`grant`] and [`balance`] divide a limit among the parts, and the [`scheduler`] divides a worker.

pub mod balance;
pub mod grant;
pub mod scheduler;

#[cfg(test)]
mod balance_tests;
#[cfg(test)]
mod scheduler_tests;

use bytes::Bytes;
use ponos_model::parts::index_of;

use super::DIRECTORY_FORMAT;
use super::keys::{self, Fields, Key, letter};
use super::records::{Header, Settings, Spec};
use super::wire::{Wire, structs};

structs! {
    /// The only record under the name of a pool with parts, beside its header. It is in the place of the settings.
    pub struct Directory {
        /// The settings of each part.
        pub settings: Settings,
        /// The number of parts.
        pub parts: u32,
        /// Whether the tasks of each tenant are spread by key, as those without a tenant always are.
        pub spreads_tenants: bool,
    }
}

/// The name that decides the part of a task. Only tasks with the same home are certain to share a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Home<'a> {
    /// Its tenant.
    Tenant(&'a str),
    /// Its key, or else its unique name, or else the name of its schedule.
    Name {
        /// The tenant that has this name.
        tenant: &'a str,
        /// The name.
        name: &'a str,
    },
}

/// Whether all parts of a pool have existed, so that an absent one is lost. Otherwise the program that creates it has not finished.
/// That stores the copy of the directory last, and only then uses the pool.
#[must_use]
pub fn was_created(has_copy: bool, headers: &[Header]) -> bool {
    has_copy || headers.iter().any(|header| header.stamp + header.members > 0)
}

impl Directory {
    /// Reads the records [`keys::HEADER`] and [`keys::SETTINGS`]. `None` for an ordinary pool.
    #[must_use]
    pub fn of_records(header: Option<Bytes>, settings: Option<Bytes>) -> Option<Self> {
        header.filter(|header| header.first() == Some(&DIRECTORY_FORMAT))?;
        let is_valid = |directory: &Self| (2..=ponos_model::parts::MAX_PARTS).contains(&directory.count());
        Self::decode(settings?).filter(is_valid)
    }

    /// The number of parts.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.parts as usize
    }

    /// The home of a tenant's task with this key or unique name. `None` if any part can have it.
    #[must_use]
    pub fn home<'a>(&self, tenant: &'a str, name: Option<&'a str>) -> Option<Home<'a>> {
        if self.spreads_tenants || tenant.is_empty() {
            name.map(|name| Home::Name { tenant, name })
        } else {
            Some(Home::Tenant(tenant))
        }
    }

    /// The home of a stored task.
    #[must_use]
    pub fn home_of<'a>(&self, spec: &'a Spec) -> Option<Home<'a>> {
        self.home(&spec.tenant, spec.given_key().or_else(|| spec.given_unique_name()))
    }

    /// The part of a home.
    #[must_use]
    pub fn part(&self, home: Home<'_>) -> usize {
        match home {
            Home::Tenant(tenant) => index_of(tenant.as_bytes(), self.count()),
            Home::Name { tenant, name } => index_of(&Key::new().name(tenant).then(name), self.count()),
        }
    }

    /// The part of a tenant's key, unique name, schedule or own id.
    #[must_use]
    pub fn part_of_name(&self, tenant: &str, name: &str) -> usize {
        self.part(self.home(tenant, None).unwrap_or(Home::Name { tenant, name }))
    }

    /// The part that has all tasks of a tenant, if there is one.
    #[must_use]
    pub fn part_of_tenant(&self, tenant: &str) -> Option<usize> {
        self.home(tenant, None).map(|home| self.part(home))
    }

    /// The part in which to look for an id first, and whether it can be in no other.
    #[must_use]
    pub fn part_of_id(&self, id: &str) -> (usize, bool) {
        let (tenant, name) = super::task::split_id(id);
        (self.part_of_name(&tenant, name), self.home(&tenant, None).is_some())
    }

    /// The part that has all tasks that a limit counts. `None` if the limit is divided into [grants](grant).
    #[must_use]
    pub fn part_of_limit(&self, limit: &[u8]) -> Option<usize> {
        match keys::split_tenant(limit) {
            ([letter::TENANT_LIMIT, tenant @ ..], None) => self.part_of_tenant(&keys::text(tenant)),
            ([letter::KEY_LIMIT, key @ ..], Some(tenant)) => {
                Some(self.part_of_name(&tenant, &keys::text(key)))
            }
            _ => None,
        }
    }
}
