//! Further leases of a runtime. A worker has one in each part of its pool, and the end of one fences only its own calls.

use std::convert::Infallible;
use std::sync::Arc;

use ponos_model::handler::call::{CancelLevel, Interrupt, Terms};

use super::runtime::{KnownLease, Runtime, State};
use crate::lease::Lease;
use crate::{Permit, Work};

impl<W: Work> State<W> {
    /// Fences the calls of a lease whose term has ended. Returns its current term.
    pub(crate) fn check_lease(&mut self, position: usize) -> Option<u64> {
        let known = &mut self.leases[position];
        let term = known.lease.term();
        if std::mem::replace(&mut known.term, term) != term {
            let own = self.calls.iter().filter(|(_, call)| call.data.lease == Some(position));
            for id in own.map(|(id, _)| id).collect::<Vec<_>>() {
                self.calls.stop(id, CancelLevel::Fenced, Interrupt::Lost);
            }
        }
        term
    }

    fn position_of(&mut self, lease: &Arc<Lease>) -> usize {
        self.leases.iter().position(|known| Arc::ptr_eq(&known.lease, lease)).unwrap_or_else(|| {
            self.leases.push(KnownLease { lease: lease.clone(), term: None });
            self.leases.len() - 1
        })
    }
}

impl<W: Work> Runtime<W> {
    /// Admits a call that ends with this lease. Its holder has to run [`Runtime::follow_lease`].
    pub fn admit_under(self: &Arc<Self>, lease: &Arc<Lease>, terms: Terms) -> Permit<W> {
        if Arc::ptr_eq(lease, &self.lease) {
            return self.admit(terms);
        }
        self.update(|state| {
            let position = state.position_of(lease);
            let term = state.check_lease(position);
            let mut permit = self.admit_to(&mut state.calls, terms);
            permit.call.cancellation.lease = lease.clone();
            permit.call.cancellation.term = term;
            if let Some(call) = state.calls.get(permit.call.id) {
                call.data.lease = Some(position);
            }
            if term.is_none() {
                state.calls.stop(permit.call.id, CancelLevel::Fenced, Interrupt::Lost);
            }
            permit
        })
    }

    /// Fences the calls of a further lease whenever it ends.
    pub async fn follow_lease(&self, lease: &Arc<Lease>) -> Infallible {
        let position = self.state.lock().position_of(lease);
        loop {
            lease.leaves(self.update(|state| state.check_lease(position))).await;
        }
    }
}
