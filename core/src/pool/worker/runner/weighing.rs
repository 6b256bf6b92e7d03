//! The weight of a part in a worker's scheduler, and in the division of a limit. Without it, a tenant that is alone in its part would get as much as all tenants of another.

use std::collections::BTreeSet;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::keys::{self, Class, Fields, Key, merged};
use ponos_pool_model::pool::records::{Bounds, Seat};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::Runner;

/// The shares of further tenants are estimated from those of this many.
const SAMPLED_TURNS: usize = 500;
const SAMPLED_CLASSES: usize = 8;

impl Runner {
    /// The sum of the shares of the tenants that have a ready task for this worker.
    #[boxed]
    pub(super) async fn waiting_shares(&self, worker: WorkerId) -> Result<u64> {
        self.shares_in(self.turn_prefixes(worker).await?).await
    }

    /// The same for the tenants that the limit of a kind blocks.
    #[boxed]
    pub(super) async fn blocked_shares(&self, limit: &[u8]) -> Result<u64> {
        let prefix = keys::holds(limit);
        let turns_of = |hold: &Key| {
            let (_, subject) = keys::split(&prefix, hold);
            let class = Class::parse(subject)?;
            let class = if class.is_merged() { Class::parse(&subject[class.key.len()..])? } else { class };
            Some(keys::turns(&class.key))
        };
        let holds = self.pool.shared.range(&prefix, &prefix, SAMPLED_CLASSES).await?;
        self.shares_in(holds.iter().filter_map(turns_of).collect()).await
    }

    async fn shares_in(&self, turn_prefixes: Vec<Key>) -> Result<u64> {
        let shared = &self.pool.shared;
        let mut tenants = BTreeSet::new();
        let mut most_turns = 0;
        for prefix in turn_prefixes {
            let turns = shared.range(&prefix, &prefix, SAMPLED_TURNS).await?;
            tenants.extend(turns.iter().map(|turn| keys::tenant_limit(keys::split(&prefix, turn).1)));
            if turns.len() == SAMPLED_TURNS {
                most_turns = most_turns.max(shared.count(&prefix, &prefix.clone().then(keys::LAST)).await?);
            }
        }
        let limits = shared.rows(Table::Limits, &Vec::from_iter(tenants)).await?;
        let sampled = limits.len().max(1) as u64;
        let shares = limits
            .into_iter()
            .map(|row| row.and_then(Bounds::decode).map_or(1, |bounds| u64::from(bounds.share)));
        Ok(shares.sum::<u64>() * sampled.max(most_turns as u64) / sampled)
    }

    /// The prefixes of the turns in the classes that this worker claims from.
    async fn turn_prefixes(&self, worker: WorkerId) -> Result<Vec<Key>> {
        let shared = &self.pool.shared;
        let epoch = shared.overview(None).await?.extension.epoch;
        if epoch > 0 {
            let key = merged::prefix(epoch, merged::DIRECTORY).then([merged::SEAT]).number(worker);
            let seat = shared.get(&[key]).await?.pop().flatten().and_then(Seat::decode);
            let classes = seat.into_iter().flat_map(|seat| [seat.own, seat.shared]);
            return Ok(classes.map(|number| merged::prefix(epoch, number).then([merged::TURNS])).collect());
        }
        // They are few, or the claim before this would have merged them.
        let mut prefixes = Vec::new();
        for queue_prefix in [keys::worker_queues(worker), keys::group_queues(&self.options.group)] {
            let all = keys::turns(&queue_prefix);
            let mut from = all.clone();
            while let Some(class) =
                shared.range(&all, &from, 1).await?.pop().and_then(|entry| Class::parse(&entry[1..]))
            {
                from = keys::turns(&class.key).then(keys::LAST);
                if self.handlers.kinds.contains_key(&*class.kind) {
                    prefixes.push(keys::turns(&class.key));
                }
            }
        }
        Ok(prefixes)
    }
}
