//! Opening a stream: finding out whether it has parts, and giving a handle its parts.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::parts;
use ponos_model::policy::Policy;
use ponos_model::stream::directory::Directory;

use super::{DirectoryLink, Parted, reachable, refusal, unless_missing};
use crate::handle::Handle;
use crate::parts::{SHARD_PATIENCE, SLOW_PART, ask_all};
use crate::stream::{Shared, Stream, StreamOptions};

/// What a name has turned out to be.
pub(crate) enum Opened {
    Ordinary(Stream),
    Parts(Directory),
}

impl DirectoryLink {
    /// Awaits `ordinary`, unless the stream has parts or is to get them. `known` is what this client has open under the name.
    pub(crate) async fn open(
        &self,
        options: &StreamOptions,
        known: &[Arc<Shared>],
        ordinary: impl Future<Output = Result<Stream>>,
    ) -> Result<Opened> {
        let named = options.parts.filter(|_| !options.inspect);
        parts::check(&self.id.scope, named.unwrap_or(1))?;
        let is_known = !known.is_empty() && known.iter().all(|shared| shared.exists_without_parts());
        let lost = if is_known { None } else { self.lost().await };
        let found = if let Some(copy) = lost {
            if options.inspect { copy } else { self.establish(&copy).await? }
        } else if let Some(count @ 2..) = named {
            check_policy(options.policy())?;
            self.establish(&Directory::new(count, &options.codec)).await?
        } else {
            let opening = async {
                self.refuse_outdated(known).await?;
                ordinary.await
            };
            tokio::select! {
                biased;
                opened = opening => match opened {
                    Ok(stream) => return Ok(Opened::Ordinary(stream)),
                    Err(error) => Directory::of_error(&error).ok_or(error)?,
                },
                copy = self.copy_after_silence() => copy,
            }
        };
        if !options.inspect {
            self.check(&found, &Directory::new(named.unwrap_or(found.count), &options.codec))?;
        }
        for shared in known {
            match &shared.parts {
                Some(set) => set.learn(&found),
                None => shared.set_replaced(true),
            }
        }
        Ok(Opened::Parts(found))
    }

    /// A further handle of an open stream reads nothing, and so would miss a directory that is newer than the first handle.
    async fn refuse_outdated(&self, known: &[Arc<Shared>]) -> Result<()> {
        if known.iter().all(|shared| shared.exists_without_parts()) {
            return Ok(());
        }
        match self.read().await {
            Ok(Some(found)) if found.count > 1 => Err(found.error()),
            // The ordinary way of opening reports or mends what is wrong.
            _ => Ok(()),
        }
    }
}

fn check_policy(policy: Policy) -> Result<()> {
    if policy.ttl.is_some_and(|ttl| ttl.sliding().is_some()) {
        return Err(refusal(
            "sliding_ttl",
            "a quiet part would end while the others are in use: use ttl or max_age",
        ));
    }
    Ok(())
}

impl Stream {
    /// Gives a new handle of a stream with parts a handle of each, and stores the settings in them.
    #[boxed]
    pub(crate) async fn with_parts(shared: Arc<Handle<Shared>>, policy: Policy) -> Result<Self> {
        check_policy(policy)?;
        let set = shared.parts.clone().expect("it was opened by its directory");
        let share = |limit| set.directory.share(limit);
        let policy =
            Policy { max_len: policy.max_len.map(share), max_bytes: policy.max_bytes.map(share), ..policy };
        let streams = set.new_handles().ok_or_else(|| shared.closed())?;
        let parted = shared.own.parted.get_or_init(|| Parted { set, streams });
        // A scrape of the metrics has no time to wait for a shard that is down.
        let patience = if shared.is_inspected { SHARD_PATIENCE } else { shared.timeout };
        if policy.ttl_ms().is_some() && shared.engine.has_shards() {
            let reads: Vec<_> = parted.set.iter().map(Shared::ask).collect();
            ask_all(SLOW_PART, reads).await;
        }
        // Naming another time to live than the stored one would begin it again.
        let ttl_of =
            |part: &Stream| policy.ttl.filter(|_| !parted.set.ends_with_others(&part.shared, policy.ttl));
        let preparations: Vec<_> =
            parted.streams.iter().map(|part| prepare(part, Policy { ttl: ttl_of(part), ..policy })).collect();
        let outcomes = reachable(ask_all(patience, preparations).await)?;
        for (index, outcome) in outcomes.iter().enumerate() {
            if outcome.is_none() {
                parted.set.spreader.avoid(index);
                parted.set.doubts.set(index, true);
            }
        }
        parted.set.confirm_existing_parts();
        let present = parted.set.iter().filter(|part| part.tracker.reading().generation > 0).count();
        let is_partial = (1..outcomes.len()).contains(&present);
        if is_partial && !shared.is_inspected && !outcomes.contains(&None) {
            unless_missing(parted.report_lost_part().await)?;
            unless_missing(parted.begin_together().await)?;
        }
        parted.set.doubt_unequal_settings();
        Ok(Self { shared })
    }
}

async fn prepare(part: &Stream, policy: Policy) -> Result<()> {
    let shared = &part.shared;
    let attempt = || async {
        shared.name_policy(policy, true).await?;
        let was_read = shared.tracker.reading().at > 0;
        if was_read { Ok(()) } else { shared.ask().await.map(drop) }
    };
    shared.client.through_outages(attempt).await.map_err(|error| shared.explain(error))
}
