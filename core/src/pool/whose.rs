//! The subject of a limit or a pause, and its name in the store.

use ponos_model::error::Result;
use ponos_pool_model::pool::keys::{self, Key};

use super::options::check_name;

/// What a limit applies to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Whose {
    /// One tenant.
    Tenant(String),
    /// One kind of tasks, in all its versions.
    Kind(String),
    /// One key, for all tenants together. It applies to tasks that are added while it is set; the default [`Limit`](super::Limit) removes it.
    Key(String),
    /// That of the whole pool: only [`Limit::waiting`](super::Limit::waiting). It counts tasks that are added while it is set.
    Pool,
    /// That of one tenant's key. For tasks that are added while it is set, it takes the place of [`Whose::Key`].
    TenantKey {
        /// The tenant.
        tenant: String,
        /// The key.
        key: String,
    },
}

impl Whose {
    pub(super) fn checked_key(&self) -> Result<Key> {
        if let Self::Tenant(name) | Self::Kind(name) | Self::Key(name) = self {
            check_name("name", name)?;
        }
        if let Self::TenantKey { tenant, key } = self {
            check_name("tenant", tenant)?;
            check_name("key", key)?;
        }
        Ok(self.key())
    }

    /// Its name in a sentence.
    pub(super) fn subject(&self) -> String {
        match self {
            Self::Tenant(name) => format!("the tenant {name:?}"),
            Self::Kind(name) => format!("the kind {name:?}"),
            Self::Key(key) | Self::TenantKey { key, .. } => format!("the key {key:?}"),
            Self::Pool => "the pool".to_owned(),
        }
    }

    pub(super) fn key(&self) -> Key {
        match self {
            Self::Tenant(name) => keys::tenant_limit(name),
            Self::Kind(name) => keys::kind_limit(name),
            Self::Key(key) => keys::key_limit(key),
            Self::TenantKey { tenant, key } => keys::tenant_key_limit(tenant, key),
            Self::Pool => keys::POOL.to_vec(),
        }
    }

    pub(super) fn of_key(key: &[u8]) -> Option<Self> {
        let (key, tenant) = keys::split_tenant(key);
        let (letter, name) = key.split_first()?;
        let name = String::from_utf8_lossy(name).into_owned();
        if let Some(tenant) = tenant.filter(|_| key.starts_with(&keys::key_limit(""))) {
            return Some(Self::TenantKey { tenant: tenant.into(), key: name });
        }
        [Self::Tenant(name.clone()), Self::Kind(name.clone()), Self::Key(name), Self::Pool]
            .into_iter()
            .find(|whose| whose.key()[0] == *letter)
    }
}
