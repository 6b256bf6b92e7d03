//! `ponos why`.

use ponos::{EventId, Pool, Stream, StreamOptions, WaitCause};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::pool::lookup;
use crate::terminal::table::counted;
use crate::terminal::{self, table};
use crate::view;
use crate::view::pool::by_cause;

const EXAMPLES: &str = "Examples:
  ponos why mails                          each cause for which tasks of a kind wait
  ponos why mails order-17                 a task
  ponos why mails --key ann                a key
  ponos why orders --group billing [EVENT] a group of a stream, or one of its events";

#[derive(clap::Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Why {
    /// The name of the pool; with --group, of the stream
    name: String,
    /// The id of a task; with --group, of an event
    id: Option<String>,
    /// A key of the pool
    #[arg(long, conflicts_with_all = ["id", "group"])]
    key: Option<String>,
    /// The tenant of the key
    #[arg(long, requires = "key")]
    tenant: Option<String>,
    /// A group of the stream
    #[arg(long)]
    group: Option<String>,
}

impl Why {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let Self { name, id, key, tenant, group } = self;
        if let Some(group) = group {
            let inspect = async |scope: ponos::Scope| {
                scope.stream_with(&name, StreamOptions::default().inspect()).await
            };
            let event = id.as_deref().map(view::stream::event_id).transpose().map_err(Failure::usage)?;
            return of_group(context, &context.open("stream", &name, inspect).await?, &group, event).await;
        }
        let pool = context.pool(&name).await?;
        let why = match (id, key) {
            (Some(id), _) => lookup::task(&pool, &id).await?.why().await?,
            (_, Some(key)) => lookup::of_tenant(&pool, &tenant.unwrap_or_default()).why_key(&key).await?,
            _ => return each_kind(context, &pool).await,
        };
        context.record(&view::why::show(&why), view::why::FIELDS)
    }
}

async fn each_kind(context: &Context, pool: &Pool) -> Outcome {
    let info = pool.info().await?;
    let mut answers = Vec::new();
    for waiting in by_cause(&info.blocked) {
        // Asked alone, a task names what it waits for in more detail. It may have started by now.
        let own = pool.task(&waiting.oldest.oldest_task)?.why().await.ok();
        let is_same_wait = |why: &ponos::Why| match waiting.oldest.why.cause {
            // Its predecessors may have ended while there was no worker to notice that.
            WaitCause::Predecessor => !matches!(why.cause, WaitCause::Nothing | WaitCause::Running),
            cause => why.cause == cause,
        };
        let own = own.filter(is_same_wait).map(|why| view::why::show(&why));
        answers.push(view::merged(view::pool::cause(&waiting), own.unwrap_or_default()));
    }
    for kind in info.kinds.iter().filter(|kind| kind.hung > 0) {
        let Some(id) = &kind.oldest_running_task else { continue };
        let Ok(why) = pool.task(id)?.why().await else { continue };
        answers.push(view::merged(
            json!({ "kind": kind.kind, "tasks": kind.hung, "task": id }),
            view::why::show(&why),
        ));
    }
    for (task, kind, why) in view::pool::stuck_runs(pool, &pool.workers().await?).await? {
        answers.push(view::merged(json!({ "kind": kind, "task": task }), view::why::show(&why)));
    }
    if info.unexamined > 0 {
        terminal::note(&format!("{} more were too many to examine", counted(info.unexamined, "task")));
    }
    if context.json || answers.is_empty() {
        return context.table(&answers, &[], "no task is queued");
    }
    print(&answers, &["kind", "tasks", "tenants", "task", "tenant", "waited_ms"])
}

/// Says why an event waits, or each cause for which the events of a group do.
pub(super) async fn of_group(
    context: &Context,
    stream: &Stream,
    group: &str,
    event: Option<EventId>,
) -> Outcome {
    let mut first = view::why::show(&stream.why(group, event).await?);
    let causes = if event.is_some() { Vec::new() } else { stream.group(group).await?.causes };
    let others =
        causes.iter().filter(|why| why.cause != WaitCause::Running && first["cause"] != why.cause.as_str());
    let others: Vec<Value> = others.map(view::why::show).collect();
    if context.json {
        first["other_causes"] = others.into();
        return context.record(&first, &[]);
    }
    print(&[vec![first], others].concat(), &[])
}

fn print(answers: &[Value], own_fields: &[&str]) -> Outcome {
    let fields = [own_fields, view::why::FIELDS].concat();
    terminal::print(
        &answers.iter().map(|answer| table::record(answer, &fields)).collect::<Vec<_>>().join("\n\n"),
    )
}
