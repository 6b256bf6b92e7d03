//! The engine of `postgres://`. Its backend is the crate `ponos-applier`.

use std::sync::Arc;

use ponos_applier::{Bell, Remote};
use ponos_base::url::{PostgresUrl, Settings};
use ponos_engine::stored::{Hub, Server, StoredEngine};
use ponos_engine::{Durability, Finding, Reply, Statement};
use ponos_model::error::Result;
use ponos_store::backend::Subscriber;
use ponos_store::machine::requests::Request;

use crate::database::Database;
use crate::server::Postgres;
use crate::{check, schema};

/// Opens a database.
///
/// # Errors
/// `Invalid` with the reason if it cannot be used; `Unavailable` or `Timeout` if no primary answers.
pub async fn open(url: &PostgresUrl, settings: &Settings) -> Result<StoredEngine> {
    let hub = Arc::new(Hub::default());
    let bell = Arc::new(Bell::default());
    let database = Database::new(url, settings, hub.id(), bell.clone(), hub.health.clone())?;
    let server = Arc::new(Postgres::open(database, url.migrates).await?);
    let backend = Remote::open(server.clone(), bell, hub.clone(), settings.timeout).await?;
    server.database.set_running();
    Ok(StoredEngine::new(Arc::new(backend), hub, settings.max_value, settings.log_len).on(server))
}

/// Returns the SQL that creates or upgrades the schema of Ponos in a Postgres database, for a tool that runs migrations. It is one statement,
/// and does nothing if the schema is current. `schema` is the parameter of the URL with that name.
///
/// *Errors*: `Invalid` for a bad name. *Cost*: none.
///
/// ```
/// # use ponos_postgres::engine as ponos;
/// assert!(ponos::postgres_schema(Some("jobs"))?.contains("CREATE SCHEMA \"jobs\""));
/// # Ok::<(), ponos_model::error::Error>(())
/// ```
pub fn postgres_schema(schema: Option<&str>) -> Result<String> {
    PostgresUrl::schema_of(schema).map(schema::script)
}

impl Server for Postgres {
    fn durability(&self) -> Reply<'_, Durability> {
        Box::pin(check::durability(&self.database))
    }

    fn check(&self) -> Reply<'_, Vec<Finding>> {
        Box::pin(check::findings(&self.database, self.format()))
    }

    fn statement(&self, request: &Request) -> Result<Statement> {
        let (sql, parameter) = schema::statement(&self.database.schema, request)?;
        Ok(Statement::new(sql, parameter, request.text("id").to_owned()))
    }

    fn authenticate(&self, user: String, password: String) -> Reply<'_, ()> {
        Box::pin(async move {
            let is_other_user = self.database.connector.log_in(&user, &password).await?;
            if is_other_user {
                self.database.listener.reset();
            }
            Ok(())
        })
    }

    fn close(&self) -> Reply<'_, ()> {
        Box::pin(async {
            self.database.close().await;
            Ok(())
        })
    }
}
