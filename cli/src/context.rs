//! The context of a subcommand: the server, the scope, and the form of the output.

use std::collections::BTreeSet;

use ponos::{ErrorKind, Listing, ObjectInfo, OpenOptions, Ponos, Pool, PoolOptions, Scope};
use ponos_macros::boxed;
use serde_json::Value;
use tokio::sync::OnceCell;

use crate::failure::{Failure, Outcome};
use crate::terminal::confirm::Confirm;
use crate::terminal::{self, escape, table};
use crate::{environment, spelling};

#[derive(clap::Args)]
#[command(next_help_heading = "Options of all commands")]
pub(crate) struct Context {
    /// The server or the SQLite file, as your programs open it
    #[arg(long, global = true, env = "PONOS_URL", hide_env_values = true, value_parser = environment::url)]
    url: Option<String>,
    /// The scope of the map, stream or pool, if several scopes have its name
    #[arg(long, global = true)]
    pub(crate) scope: Option<String>,
    /// Print JSON, for scripts
    #[arg(long, global = true)]
    pub(crate) json: bool,
    #[arg(skip)]
    client: OnceCell<Ponos>,
}

impl Context {
    /// There is no default: a command must never change a server that nobody has named.
    pub(crate) fn url(&self) -> Outcome<&str> {
        let url = self.url.as_deref().filter(|url| !url.is_empty());
        url.ok_or_else(|| {
            Failure::usage(
                "name the server with --url or PONOS_URL, such as redis://host:6379 or sqlite://ponos.db",
            )
        })
    }

    /// Connects at the first call. It creates no SQLite file and no schema of Postgres: a wrong URL would look like an empty engine.
    pub(crate) async fn client(&self) -> Outcome<&Ponos> {
        self.connect(false).await
    }

    /// The same, and says whether a missing file or schema is created.
    #[boxed]
    pub(crate) async fn connect(&self, creates: bool) -> Outcome<&Ponos> {
        let mut options = OpenOptions::default();
        options.create = Some(creates);
        let url = self.url()?;
        if url.starts_with("memory:") {
            return Err(Failure::usage(
                "memory:// exists only inside its program: start the dashboard there, with client.dashboard()",
            ));
        }
        Ok(self
            .client
            .get_or_try_init(|| {
                crate::log::install(tracing::Level::WARN, self.json);
                Ponos::open_with(url, options)
            })
            .await?)
    }

    pub(crate) async fn close(&self) {
        if let Some(client) = self.client.get() {
            client.close().await;
        }
    }

    /// Opens a "map", "stream" or "pool" by `open`, which has to fail with `NotFound` if the scope has none of this name.
    pub(crate) async fn open<T, F: Future<Output = ponos::Result<T>>>(
        &self,
        kind: &str,
        name: &str,
        open: impl Fn(Scope) -> F,
    ) -> Outcome<T> {
        let client = self.client().await?;
        // Most objects are in the scope of their own name, and are found without a scan.
        match open(client.scope(self.scope.as_deref().unwrap_or(name))).await {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            opened => return Ok(opened?),
        }
        Ok(open(client.scope(&self.find(kind, name).await?.scope)).await?)
    }

    /// The object that a name means: that in the scope of its own name, or else the only one.
    #[boxed]
    pub(crate) async fn find(&self, kind: &str, name: &str) -> Outcome<ObjectInfo> {
        let Listing { mut objects, unreachable, .. } = self.listing().await?;
        let is_own = |it: &&ObjectInfo| (it.kind.as_str(), &*it.scope, &*it.name) == (kind, name, name);
        if let Some(object) = objects.iter().find(is_own) {
            return Ok(object.clone());
        }
        if !unreachable.is_empty() && self.scope.is_none() {
            let message = format!(
                "a shard that does not answer may have the {kind} {name:?}: name its scope with --scope"
            );
            return Err(ponos::Error::unavailable(message).into());
        }
        let namesake = objects.iter().find(|it| it.name == name).map(|it| it.kind.as_str());
        objects.retain(|object| object.kind.as_str() == kind);
        let named: Vec<&ObjectInfo> = objects.iter().filter(|it| it.name == name).collect();
        match named[..] {
            [] if let Some(other) = namesake => {
                Err(ponos::Error::not_found(format!("{name:?} is a {other}, not a {kind}")).into())
            }
            [] => Err(spelling::unknown(kind, name, objects.iter().map(|it| &*it.name)).into()),
            [only] => Ok(only.clone()),
            [one, other, ..] => Err(Failure::usage(format!(
                "{} scopes have a {kind} {name:?}: choose one with --scope, such as {:?} or {:?}",
                named.len(),
                one.scope,
                other.scope
            ))),
        }
    }

    #[boxed]
    pub(crate) async fn pool(&self, name: &str) -> Outcome<Pool> {
        self.open("pool", name, async |scope| scope.pool_with(name, PoolOptions::default().inspect()).await)
            .await
    }

    /// The objects of the server; with `--scope`, those of that scope.
    #[boxed]
    pub(crate) async fn listing(&self) -> Outcome<Listing> {
        let mut listing = self.client().await?.objects().await?;
        let Listing { objects, unreachable, orphans, .. } = &mut listing;
        for shard in &*unreachable {
            terminal::note(&format!("the shard {shard} does not answer, so its objects are missing"));
        }
        if let Some(scope) = &self.scope {
            let scopes: BTreeSet<&str> = objects.iter().map(|object| &*object.scope).collect();
            if !scopes.contains(&**scope) {
                if !unreachable.is_empty() {
                    return Err(
                        ponos::Error::unavailable("a shard that does not answer may have the scope").into()
                    );
                }
                return Err(spelling::unknown("scope", scope, scopes).into());
            }
            objects.retain(|object| object.scope == *scope);
            orphans.retain(|orphan| orphan.object.scope == *scope);
        }
        Ok(listing)
    }

    /// Prints views as a JSON array, or their `columns` as a table. `none` says that there are no rows.
    pub(crate) fn table(&self, rows: &[Value], columns: &[&str], none: &str) -> Outcome {
        match rows {
            _ if self.json => terminal::print(&escape::json(&rows.into())),
            [] => {
                terminal::note(none);
                Ok(())
            }
            _ => terminal::print(&table::rows(rows, columns)),
        }
    }

    /// Prints a view as JSON, or those of its `fields` that have a value, one below the other.
    pub(crate) fn record(&self, view: &Value, fields: &[&str]) -> Outcome {
        terminal::print(&if self.json { escape::json(view) } else { table::record(view, fields) })
    }

    /// As [`Confirm::ask`]; a dry run prints the change.
    pub(crate) fn agrees(&self, confirm: &Confirm, change: &str) -> Outcome<bool> {
        if confirm.dry_run {
            self.line(&serde_json::json!({ "would": change }), &format!("would {change}"))?;
        }
        confirm.ask(change)
    }

    /// Prints one of an endless series of views: as JSON, or the values of its `fields` on a line.
    pub(crate) fn follow(&self, view: &Value, fields: &[&str]) -> Outcome {
        let values =
            fields.iter().map(|field| table::text(field, &view[field])).filter(|text| !text.is_empty());
        self.line(view, &values.collect::<Vec<_>>().join("  "))
    }

    /// Prints one line: the view as JSON, or the text.
    pub(crate) fn line(&self, view: &Value, text: &str) -> Outcome {
        terminal::print(&if self.json { escape::json(view) } else { escape::line(text) })
    }
}
