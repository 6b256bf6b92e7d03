//! Summaries of the maps, streams and pools of a server, with their problems.

use std::time::Duration;

use futures_util::{StreamExt, TryStreamExt, stream};
use ponos::{ErrorKind, ObjectInfo, ObjectKind, Ponos, PoolOptions, Result, Scope, StreamOptions};
use ponos_macros::boxed;
use serde_json::{Value, json};

use crate::doctor::{self, Problem, Severity};
use crate::failure::explain;
use crate::view::{self, map, merged, pool};

/// How many objects are read at the same time.
pub(crate) const AT_ONCE: usize = 16;

/// The summaries and the problems of some objects.
#[derive(Default)]
pub(crate) struct Survey {
    pub(crate) summaries: Vec<Value>,
    /// The worst is first.
    pub(crate) problems: Vec<Problem>,
}

/// One that cannot be read has an `error`, and does not hide the others. One that was deleted meanwhile is left out. `patience` is how long
/// work may wait; without it, no problems are looked for.
#[boxed]
pub(crate) async fn survey(
    client: &Ponos,
    objects: &[ObjectInfo],
    patience: Option<Duration>,
) -> Result<Survey> {
    let reads: Vec<_> = objects.iter().map(|object| examine(client, object, patience)).collect();
    let found: Vec<_> = stream::iter(reads).buffered(AT_ONCE).try_collect().await?;
    let mut survey = Survey::default();
    for (summary, problems) in found.into_iter().flatten() {
        survey.summaries.push(summary);
        survey.problems.extend(problems);
    }
    doctor::sort(&mut survey.problems);
    Ok(survey)
}

#[boxed]
async fn examine(
    client: &Ponos,
    object: &ObjectInfo,
    patience: Option<Duration>,
) -> Result<Option<(Value, Vec<Problem>)>> {
    let scope = client.scope(&object.scope);
    let read = match object.kind {
        ObjectKind::Pool => of_pool(&scope, object, patience).await,
        ObjectKind::Stream => of_stream(&scope, &object.name, patience).await,
        _ => scope.map_info(&object.name).await.map(|info| (map::info(&info), Vec::new())),
    };
    let (summary, problems) = match read {
        Ok(read) => read,
        Err(error) if error.is_of_part() => {
            let remedy = "bring its shard back; if that has lost its data, restore it or start a program that opens this. The other parts go on meanwhile";
            let problem = Problem::new(Severity::Critical, "part_missing", explain(&error), remedy);
            (json!({ "error": explain(&error) }), vec![problem])
        }
        Err(error) => match error.kind() {
            ErrorKind::NotFound => return Ok(None),
            ErrorKind::Timeout | ErrorKind::Unavailable | ErrorKind::Closed => return Err(error),
            _ => {
                let problem = Problem::new(Severity::Critical, "unreadable", explain(&error), "");
                (json!({ "error": explain(&error) }), vec![problem])
            }
        },
    };
    let name = json!({ "type": object.kind.as_str(), "scope": object.scope, "name": object.name });
    let problems = problems.into_iter().map(|problem| problem.about(name.clone())).collect();
    Ok(Some((merged(summary, name), problems)))
}

fn parts_differ(difference: String) -> Problem {
    let remedy = "repeat the call that has set or deleted it; for a pause or a limit, it is enough to start a worker or consumer";
    Problem::new(Severity::Critical, "parts_differ", difference, remedy)
}

#[boxed]
async fn of_pool(
    scope: &Scope,
    object: &ObjectInfo,
    patience: Option<Duration>,
) -> Result<(Value, Vec<Problem>)> {
    let opened = scope.pool_with(&object.name, PoolOptions::default().inspect()).await?;
    let (info, workers) = tokio::try_join!(opened.info(), opened.workers())?;
    let problems = match patience {
        Some(patience) => {
            let mut problems =
                doctor::pool::problems(&opened, &object.scope, &info, &workers, patience).await?;
            problems.extend(opened.differences().await?.into_iter().map(parts_differ));
            problems
        }
        None => Vec::new(),
    };
    Ok((merged(pool::info(&info), json!({ "workers": workers.len() })), problems))
}

#[boxed]
async fn of_stream(scope: &Scope, name: &str, patience: Option<Duration>) -> Result<(Value, Vec<Problem>)> {
    let opened = scope.stream_with(name, StreamOptions::default().inspect()).await?;
    let (info, settings) = opened
        .info_with_settings()
        .await?
        .ok_or_else(|| ponos::Error::not_found("the stream was deleted"))?;
    let groups = view::stream::examined(&opened, &info).await?;
    let mut problems = Vec::new();
    if patience.is_some() {
        problems.extend(opened.differences().await?.into_iter().map(parts_differ));
    }
    for (group, patience) in groups.iter().filter_map(|(_, details)| details.as_ref().zip(patience)) {
        let own = doctor::group::problems(group, patience);
        let letters = doctor::group::dead_letters(scope, name, group).await?;
        problems.extend(
            own.into_iter().chain(letters).map(|problem| problem.about(json!({ "group": group.name }))),
        );
    }
    let groups: Value = groups.into_iter().map(|(view, _)| view).collect();
    Ok((
        merged(view::stream::info(&info, &settings, opened.stored_codec()), json!({ "groups": groups })),
        problems,
    ))
}
