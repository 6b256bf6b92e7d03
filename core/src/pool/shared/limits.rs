//! Reads limits together with the counts of their tasks.

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::control::limit::Limit;
use ponos_pool_model::pool::inspect::why::LimitStatus;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::metering::hold::holds_in;
use ponos_pool_model::pool::records::{Account, Bounds};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use super::Shared;

impl Shared {
    #[boxed]
    pub(crate) async fn read_limits(&self, names: Vec<Key>) -> Result<Vec<LimitStatus>> {
        let rows: Vec<Key> = names
            .iter()
            .flat_map(|name| [name.clone(), keys::pause(name), keys::timed_holds(name)])
            .collect();
        let (rows, accounts) =
            (self.rows(Table::Limits, &rows).await?, self.rows(Table::Accounts, &names).await?);
        let context = names.into_iter().zip(accounts).zip(rows.chunks(3)).map(|((name, account), rows)| {
            let (limit, bounds) = (
                rows[0].clone().map(Limit::of_bounds).unwrap_or_default(),
                rows[0].clone().and_then(Bounds::decode),
            );
            let paused = rows[1].is_some() || bounds.as_ref().map_or(limit.paused, |bounds| bounds.paused);
            LimitStatus {
                name,
                limit,
                bounds,
                paused,
                holds: holds_in(rows[2].clone()),
                elsewhere: Account::default(),
                missing_part: None,
                account: account.and_then(Account::decode).unwrap_or_default(),
            }
        });
        Ok(context.collect())
    }
}
