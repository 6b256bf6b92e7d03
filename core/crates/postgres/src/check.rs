//! The check of a deployment: which settings and states of a database put work at risk.

use ponos_engine::finding::Judgement;
use ponos_engine::{Durability, Finding, Persistence, Severity};
use ponos_model::error::{Result, quoted};

use crate::database::Database;
use crate::obstacles::Obstacles;
use crate::schema::FORMAT;
use crate::vacuum::Vacuum;

/// From this share on, a listener has stalled. The schema sends no notifications from one half on.
const FILLING_QUEUE: f64 = 0.1;

/// The settings and the state of a database.
struct DatabaseInfo {
    version: String,
    /// The hosted service that runs it, if that keeps copies of its data which Postgres does not show.
    provider: Option<String>,
    /// Whether a commit survives a power cut.
    flushes: bool,
    /// The number of standbys.
    replicas: usize,
    /// Whether anything follows its log: a standby, a subscriber or an archive.
    has_senders: bool,
    waits_for_replica: bool,
    vacuum: Vacuum,
    /// The default isolation of transactions.
    isolation: String,
    /// The number of refused requests that it keeps.
    refused: u64,
    /// The number of requests that wait while no client applies them.
    unapplied: u64,
    /// The share of the server's queue of notifications that is in use.
    notification_queue: f64,
    is_read_only: bool,
    /// The roles that have more than one of the three sets of rights.
    roles_with_excess: Option<String>,
}

impl DatabaseInfo {
    async fn of(database: &Database) -> Result<Self> {
        let row = database.ask(include_str!("questions/deployment.sql")).await?;
        let count = |column| row.get::<_, i64>(column).unsigned_abs();
        let provider: Option<String> = row.get("provider");
        Ok(Self {
            version: row.get("version"),
            // Neon turns fsync off, and flushes the log on other machines.
            flushes: row.get("flushes") || provider.as_deref() == Some("Neon"),
            provider,
            replicas: count("replicas") as usize,
            has_senders: row.get("has_senders"),
            waits_for_replica: row.get("waits_for_replica"),
            vacuum: Vacuum::of(&row),
            isolation: row.get("isolation"),
            refused: count("refused"),
            unapplied: count("unapplied"),
            notification_queue: row.get("notification_queue"),
            is_read_only: row.get("is_read_only"),
            roles_with_excess: row.get("roles_with_excess"),
        })
    }
}

pub(crate) async fn durability(database: &Database) -> Result<Durability> {
    let info = DatabaseInfo::of(database).await?;
    Ok(Durability::new(
        if info.flushes { Persistence::SyncedLog } else { Persistence::Log },
        Some(info.replicas),
        info.waits_for_replica.into(),
        Some("noeviction".to_owned()),
    ))
}

pub(crate) async fn findings(database: &Database, format: i32) -> Result<Vec<Finding>> {
    let info = DatabaseInfo::of(database).await?;
    let obstacles = Obstacles(database.ask(Obstacles::QUESTION).await?);
    let mut judgements = vec![
        ("version", version(&info, format)),
        ("persistence", persistence(&info)),
        ("replicas", replicas(&info)),
        ("vacuum", info.vacuum.judge()),
        ("notifications", notifications(&info, database.can_listen().await)),
        ("isolation", isolation(&info)),
        ("requests", requests(&info)),
        ("rights", rights(&info, format)),
    ];
    let link = database.connector.link().await?;
    let refusal = link.refusal_of_second(&database.connector.targets().main).await;
    let lack_of_connections = refusal.map(|refusal| {
        let message = format!("a worker cannot open its two connections: {}", refusal.message());
        (Severity::Danger, message, "raise max_connections or the limit of the role")
    });
    judgements
        .extend(writes(&info, &obstacles).or(lack_of_connections).map(|judgement| ("writes", judgement)));
    if format > 1 {
        let task: Option<String> = database.ask("SELECT ponos.doubtful_skip()").await?.get(0);
        judgements.extend(task.map(|task| ("once", doubtful_skip(&task))));
    }
    let location = link.host.to_string();
    Ok(judgements
        .into_iter()
        .map(|(subject, judgement)| Finding::new(&location, subject, judgement))
        .collect())
}

fn fine(message: &str) -> Judgement {
    (Severity::Ok, message.to_owned(), "")
}

fn persistence(info: &DatabaseInfo) -> Judgement {
    if info.flushes {
        return fine("each write is flushed to the disk before it returns");
    }
    (Severity::Danger, "a power cut can damage the database".into(), "set fsync = on")
}

fn replicas(info: &DatabaseInfo) -> Judgement {
    if let Some(provider) = info.provider.as_ref().filter(|_| info.replicas == 0) {
        return fine(&format!(
            "{provider} manages the failover: its console shows whether that is turned on"
        ));
    }
    let (severity, message, remedy) = match (info.replicas, info.waits_for_replica) {
        (0, true) if !info.has_senders => {
            (Severity::Danger, "writes wait for a replica, and there is none", "start a replica")
        }
        (0, _) => (Severity::Warning, "no replica can take over if this server fails", "add a replica"),
        (_, false) => (
            Severity::Warning,
            "a failover loses the writes that its replica lacks",
            "set synchronous_standby_names",
        ),
        (_, true) => (Severity::Ok, "a replica has each write before it returns", ""),
    };
    (severity, message.into(), remedy)
}

fn notifications(info: &DatabaseInfo, can_listen: bool) -> Judgement {
    if info.notification_queue >= FILLING_QUEUE {
        let message = format!(
            "the queue of notifications is {:.0} % full; from 50 % on, clients poll",
            info.notification_queue * 100.0
        );
        return (Severity::Warning, message, "end the session that listens and stays in a transaction");
    }
    if can_listen {
        return fine("notifications arrive");
    }
    (
        Severity::Warning,
        "notifications do not arrive, so clients poll".into(),
        "behind a pooler, give listen_url",
    )
}

fn isolation(info: &DatabaseInfo) -> Judgement {
    if info.isolation != "serializable" {
        return fine("transactions of ponos abort no others");
    }
    let remedy = "set default_transaction_isolation to read committed for the role of ponos";
    (Severity::Warning, "transactions of ponos are serializable, and can abort yours".into(), remedy)
}

fn requests(info: &DatabaseInfo) -> Judgement {
    if info.unapplied > 0 && info.refused == 0 {
        let message = format!("{} request(s) wait, and no program applies them", info.unapplied);
        return (Severity::Warning, message, "start a worker");
    }
    if info.refused == 0 {
        return fine("no request of a transaction was refused");
    }
    let remedy = "read the view requests, then call retry_refused or discard_refused";
    (Severity::Warning, format!("{} request(s) of transactions were refused", info.refused), remedy)
}

fn version(info: &DatabaseInfo, format: i32) -> Judgement {
    let server = format!("the server has version {:.20}", info.version.split(' ').next().unwrap_or_default());
    if format >= FORMAT {
        return fine(&server);
    }
    (
        Severity::Warning,
        format!("{server}, and the schema the older format {format}"),
        "have its owner run the output of `ponos sql`",
    )
}

fn rights(info: &DatabaseInfo, format: i32) -> Judgement {
    let Some(roles) = &info.roles_with_excess else {
        return fine("roles have only the rights that grant_to gives");
    };
    let remedy = if format >= FORMAT {
        "call grant_to for each role that uses the schema, and revoke the rights of all others"
    } else {
        "run the output of `ponos sql`, call grant_to for each role that uses the schema, and revoke the rights of all others"
    };
    (
        Severity::Warning,
        format!("these roles have more rights than grant_to gives: {}", quoted(roles)),
        remedy,
    )
}

fn writes(info: &DatabaseInfo, obstacles: &Obstacles) -> Option<Judgement> {
    if info.is_read_only {
        let remedy =
            "turn default_transaction_read_only off; hosted services turn it on when the disk is full";
        return Some((Severity::Danger, "the database is read-only".into(), remedy));
    }
    obstacles.worth_reporting().map(|cause| (Severity::Danger, cause.message().to_owned(), ""))
}

fn doubtful_skip(task: &str) -> Judgement {
    let message = format!(
        "a marker of the SQL function once has turned the task {} away, and may be that of another pool or round",
        quoted(task)
    );
    (Severity::Warning, message, "see whether that task has had its effect, and use once_per_task")
}
