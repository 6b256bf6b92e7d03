//! Summaries of the maps, streams and pools of a server.

use futures_util::future::join_all;
use ponos::{ErrorKind, ObjectInfo, ObjectKind, Ponos, PoolOptions, Result, StreamOptions};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::{map, merged, pool, stream};
use crate::failure::explain;

/// How many objects are read at the same time.
pub(crate) const AT_ONCE: usize = 16;

/// One that cannot be read has an `error`, and does not hide the others. One that was deleted meanwhile is left out.
#[boxed]
pub(crate) async fn summaries(client: &Ponos, objects: &[ObjectInfo]) -> Result<Vec<Value>> {
    let mut views = Vec::new();
    for some in objects.chunks(AT_ONCE) {
        let summaries = join_all(some.iter().map(|object| summary(client, object))).await;
        for (object, summary) in some.iter().zip(summaries) {
            let summary = match summary {
                Ok(summary) => summary,
                Err(error) => match error.kind() {
                    ErrorKind::NotFound => continue,
                    ErrorKind::Timeout | ErrorKind::Unavailable | ErrorKind::Closed => return Err(error),
                    _ => json!({ "error": explain(&error) }),
                },
            };
            let name = json!({ "type": object.kind.as_str(), "scope": object.scope, "name": object.name });
            views.push(merged(summary, name));
        }
    }
    Ok(views)
}

#[boxed]
async fn summary(client: &Ponos, object: &ObjectInfo) -> Result<Value> {
    let (scope, name) = (client.scope(&object.scope), &object.name);
    match object.kind {
        ObjectKind::Pool => {
            let opened = scope.pool_with(name, PoolOptions::default().inspect()).await?;
            let (info, workers) = tokio::try_join!(opened.info(), opened.workers())?;
            Ok(merged(pool::info(&info), json!({ "workers": workers.len() })))
        }
        ObjectKind::Stream => {
            let opened = scope.stream_with(name, StreamOptions::default().inspect()).await?;
            let info =
                opened.info().await?.ok_or_else(|| ponos::Error::not_found("the stream was deleted"))?;
            let groups = stream::groups(&opened, &info).await;
            Ok(merged(stream::info(&info, opened.stored_codec()), json!({ "groups": groups })))
        }
        _ => Ok(map::info(&scope.map_info(name).await?)),
    }
}
