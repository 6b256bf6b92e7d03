//! The parameters of a request, from its query or its form.

use std::collections::BTreeMap;
use std::fmt::Display;

use ponos::pool::{ResumeOptions, TaskFilter, Whose};
use ponos::{Error, Pool, Result};

use crate::pool::filter::{self, Filter};
use crate::pool::queue::Queue;
use crate::times;

pub(super) struct Parameters(BTreeMap<String, String>);

impl Parameters {
    pub(super) fn parse(encoded: &[u8]) -> Self {
        Self(url::form_urlencoded::parse(encoded).into_owned().collect())
    }

    /// Empty if it is absent: a form does not tell the two apart.
    pub(super) fn text(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    pub(super) fn optional(&self, name: &str) -> Option<String> {
        self.0.get(name).filter(|text| !text.is_empty()).cloned()
    }

    pub(super) fn flag(&self, name: &str) -> bool {
        self.text(name) == "true"
    }

    pub(super) fn parsed<T, E: Display>(
        &self,
        name: &str,
        parse: fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>> {
        let parsed = self.optional(name).map(|text| parse(&text)).transpose();
        parsed.map_err(|mistake| Error::invalid(format!("{name}: {mistake}")))
    }

    pub(super) fn required<T, E: Display>(&self, name: &str, parse: fn(&str) -> Result<T, E>) -> Result<T> {
        self.parsed(name, parse)?.ok_or_else(|| Error::invalid(format!("{name} is missing")))
    }

    /// One step of a search.
    pub(super) fn filter(&self) -> Result<TaskFilter> {
        let [kind, tenant, key, id, error, error_pattern, payload, worker] =
            ["kind", "tenant", "key", "id", "error", "error_pattern", "payload", "worker"]
                .map(|name| self.optional(name));
        let (since, until) = (self.parsed("since", times::past)?, self.parsed("until", times::past)?);
        let state = self
            .parsed("state", |states| states.split(',').map(filter::state).collect())?
            .unwrap_or_default();
        let filter =
            Filter { state, kind, tenant, key, id, error, error_pattern, payload, worker, since, until };
        Ok(filter.step(self.optional("cursor")))
    }

    /// The queue to which a search or a bulk change is confined.
    pub(super) async fn queue(&self, pool: &Pool) -> Result<Option<Queue>> {
        let Some(name) = self.optional("queue") else { return Ok(None) };
        Queue::named(pool, &name).await.map(Some)
    }

    /// Which checkpoints a retry forgets.
    pub(super) fn resume_options(&self) -> ResumeOptions {
        let mut options = ResumeOptions::default();
        options.forget.extend(self.optional("forget"));
        options.forget_from = self.optional("forget_from");
        options.keep = self.flag("forget_all").then(Vec::new);
        options
    }

    /// What a limit or a pause applies to.
    pub(super) fn whose(&self) -> Result<Whose> {
        match self.text("of") {
            "pool" => Ok(Whose::Pool),
            "kind" => self.required("subject", str::parse).map(Whose::Kind),
            "key" => self.required("subject", str::parse).map(Whose::Key),
            "tenant_key" => Ok(Whose::TenantKey {
                tenant: self.text("tenant").to_owned(),
                key: self.required("subject", str::parse)?,
            }),
            "tenant" => Ok(Whose::Tenant(self.text("subject").to_owned())),
            _ => Err(Error::invalid("a limit is of a pool, a kind, a tenant or a key")),
        }
    }
}
