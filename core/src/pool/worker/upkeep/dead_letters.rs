//! A worker stores the option `on_dead` of its kinds. The engine then adds a task for each dead letter.

use futures_util::future::try_join_all;
use ponos_model::error::Result;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys;

use crate::pool::shared::Shared;
use crate::pool::worker::Handlers;

impl Handlers {
    /// Stores `on_dead` for the kinds that name it. The others keep what is stored.
    pub(in crate::pool::worker) async fn declare_on_dead(&self, shared: &Shared) -> Result<()> {
        let mut calls = Vec::new();
        for (kind, options) in &self.defaults {
            if let Some(follower) = &options.on_dead {
                calls.push(shared.apply(Command::OnDead((kind.into(), follower.into()))));
            }
        }
        try_join_all(calls).await.map(drop)
    }

    /// As [`Handlers::declare_on_dead`], for the kinds that have no stored follower.
    pub(in crate::pool::worker) async fn restore_on_dead(&self, shared: &Shared) -> Result<()> {
        for (kind, options) in &self.defaults {
            let Some(follower) = options.on_dead.as_ref().filter(|follower| !follower.is_empty()) else {
                continue;
            };
            if shared.get(&[keys::on_dead(kind)]).await?.pop().flatten().is_none() {
                shared.apply(Command::OnDead((kind.into(), follower.into()))).await?;
            }
        }
        Ok(())
    }
}
