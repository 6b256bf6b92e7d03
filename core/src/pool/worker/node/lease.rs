//! The lease of a node: it renews its own, watches those of others, and joins again if it was taken for dead.

use std::sync::Arc;

use super::{LONGEST, Node, State};
use crate::engine::pool::Topic;
use crate::model::pool::NodeId;
use crate::model::pool::life::Life;
use crate::model::pool::permits::Permits;
use crate::pool::board::Nodes;
use crate::time;

impl Node {
    /// Says that it lives.
    pub(super) async fn renew(self: Arc<Self>, me: NodeId, beat: u64) {
        let asked = self.now();
        let renewed = time::within(time::now() + LONGEST, "the answer", self.link.renew(me, beat)).await;
        let is_member = match renewed {
            // An earlier attempt may have raised it, or others have taken this node for dead: that shows among the counts.
            Ok(is_raised) => is_raised || self.clone().look_at_others(me).await,
            Err(error) => return tracing::debug!(pool = self.name, %error, "the lease was not renewed"),
        };
        let mut state = self.state.lock();
        if is_member && state.me == me {
            state.life.renewed(asked);
            drop(state);
            self.wake.notify_one();
        }
    }

    /// Looks who else lives. Whether `me` is still one of them, as far as is known; by then it may have begun another life.
    pub(super) async fn look_at_others(self: Arc<Self>, me: NodeId) -> bool {
        let counts = time::within(time::now() + LONGEST, "the answer", self.link.beats()).await;
        let Ok(counts) = counts else { return false };
        let dead = {
            let mut state = self.state.lock();
            if state.me != me {
                return false;
            }
            if !counts.iter().any(|(node, _)| *node == me) {
                self.die(&mut state);
                return false;
            }
            state.life.see(&counts, self.now())
        };
        self.wake.notify_one();
        for (node, beat) in dead {
            tracing::info!(pool = self.name, node, "a worker is not heard of: others take its tasks");
            let nodes = Nodes { dead: vec![(node, beat)], ..Nodes::default() };
            let evicted = self.clone().redraw(nodes, |store| store.members.leave(node)).await;
            tracing::debug!(?evicted, "the board without it");
        }
        true
    }

    /// Lets the lease end while its handlers are stuck, so that other workers take over.
    pub(in crate::pool::worker) fn set_stuck(&self, is_stuck: bool) {
        if std::mem::replace(&mut self.state.lock().is_stuck, is_stuck) == is_stuck {
            return;
        }
        if is_stuck {
            let limit = self.options.max_blocked;
            tracing::error!(
                pool = self.name,
                ?limit,
                "the event loop is blocked for too long: this worker gives up its tasks until it runs again"
            );
        }
        self.wake.notify_one();
    }

    /// It was taken for dead: it begins a new life under another id.
    pub(in crate::pool::worker) fn die(self: &Arc<Self>, state: &mut State) {
        tracing::warn!(
            pool = self.name,
            "others have taken this worker for dead: it stops what runs and joins again"
        );
        // Not from here: the engine may be telling us something.
        let (link, before) = (self.link.clone(), Topic::Node(state.me));
        self.tasks.spawn(async move { link.ignore(before) });
        for action in state.holding.stop() {
            self.act(state, action);
        }
        state.me = time::random_u64().max(1);
        state.holding.reborn(state.me);
        state.life = Life::new(state.replica.store.lease);
        state.permits = Permits::new(self.options.concurrency as u64);
        state.joined = false;
        self.wake.notify_one();
    }
}
