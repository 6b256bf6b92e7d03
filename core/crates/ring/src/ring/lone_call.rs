//! The start of a call, which decides whether its caller borrows the connections.

use ponos_base::url::Callers;
use ponos_model::error::Result;
use tokio::sync::oneshot::Receiver;

use super::Ring;
use super::process::Process;
use crate::wire::Borrower;

impl Ring {
    /// Gives a call to the peer. For a lone caller of another language, the answer is mostly there when this returns.
    pub(super) fn begin_call<T: Send>(
        &self,
        begin: impl FnOnce(&mut Process) -> Result<Receiver<T>>,
    ) -> Result<Receiver<T>> {
        let Callers::Far(blocking) = self.shared.callers else { return self.peer(begin)? };
        let lone_calls = &self.shared.lone_calls;
        let mut borrower = None;
        let mut is_alone = false;
        let answer = self.peer(|peer| {
            is_alone = peer.calls_in_flight() == 0;
            if lone_calls.keeps_thread(is_alone, is_alone && lone_calls.is_close()) {
                borrower = Borrower::new();
            }
            begin(peer)
        })??;
        let is_answered = || !answer.is_empty();
        if borrower.is_some() && !is_answered() {
            // The connections go back first: the thread may then wait long for the lock of its language.
            blocking(&mut || {
                if let Some(borrower) = borrower.take() {
                    borrower.drive(is_answered);
                    lone_calls.kept(is_answered());
                }
            });
        }
        // Also if the answer is still to come: a call that is worth a loan ends soon after this.
        if is_alone {
            lone_calls.answered();
        }
        Ok(answer)
    }
}
