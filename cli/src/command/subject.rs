//! The kind or tenant that a subcommand is about, and the check of its spelling.

use std::collections::BTreeSet;

use ponos::pool::Whose;
use ponos::{Error, Pool};
use ponos_macros::boxed;

use crate::failure::{Failure, Outcome};
use crate::pool::lookup;
use crate::{spelling, terminal};

#[derive(clap::Args)]
pub(crate) struct Subject {
    /// A kind of tasks, instead of the whole pool
    #[arg(long, conflicts_with = "tenant")]
    kind: Option<String>,
    /// A tenant, instead of the whole pool
    #[arg(long)]
    tenant: Option<String>,
    /// Accept a name that looks misspelt
    #[arg(long)]
    force: bool,
}

impl Subject {
    #[boxed]
    pub(super) async fn checked(self, pool: &Pool) -> Outcome<Whose> {
        match (&self.kind, &self.tenant) {
            (Some(kind), _) if !self.force => refuse_misspelt_kind(pool, kind).await?,
            (_, Some(tenant)) if !self.force => {
                refuse_misspelt("tenant", tenant, &lookup::tenants(pool).await?)?;
            }
            _ => {}
        }
        Ok(self.kind.map(Whose::Kind).or_else(|| self.tenant.map(Whose::Tenant)).unwrap_or(Whose::Pool))
    }
}

pub(super) async fn refuse_misspelt_kind(pool: &Pool, kind: &str) -> Outcome {
    refuse_misspelt("kind", kind, &lookup::kinds(pool).await?)
}

/// Pausing a misspelt name would succeed and stop nothing. A name that is merely new is allowed.
fn refuse_misspelt(what: &str, name: &str, known: &BTreeSet<String>) -> Outcome {
    match spelling::closest(name, known.iter().map(String::as_str)) {
        _ if name.is_empty() => {
            return Err(Failure::usage(format!("the {what} is empty; if you mean that, add --force")));
        }
        _ if known.contains(name) => {}
        Some(known) => {
            let message =
                format!("the {what} {name:?} has no tasks; did you mean {known:?}? If not, add --force");
            return Err(Error::not_found(message).into());
        }
        None => terminal::note(&format!("the {what} {name:?} has no tasks at the moment")),
    }
    Ok(())
}

/// Explains why a filter will find nothing.
#[boxed]
pub(super) async fn note_unknown_kind(pool: &Pool, kind: Option<&str>) -> Outcome {
    let Some(kind) = kind else { return Ok(()) };
    let known = lookup::kinds(pool).await?;
    if !known.contains(kind) {
        terminal::note(spelling::unknown("kind", kind, known.iter().map(String::as_str)).message());
    }
    Ok(())
}
