//! Requests to residents and to the mailboxes of tasks, and their answers.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_engine::Engine;
use ponos_engine::reply::abandoned;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::task::Message;
use tokio::sync::oneshot;

use crate::handle::Handle;
use crate::pool::shared::Shared;

/// How often a caller that waits for an answer looks whether the receiver has ended.
const END_POLL_INTERVAL: Duration = Duration::from_millis(500);

/// With what an answer begins, and what is sent if there is none.
const ANSWER_TAG: u8 = 1;
const NO_ANSWER_TAG: u8 = 0;

/// Sends an answer to the program that has asked; nothing if there is none.
pub(crate) async fn answer(engine: &dyn Engine, to: String, answer: Option<Vec<u8>>) {
    let said = answer.map_or_else(|| vec![NO_ANSWER_TAG], |answer| [&[ANSWER_TAG][..], &answer].concat());
    if let Err(error) = engine.reply(to, said.into()).await {
        tracing::debug!(%error, "an answer is lost: the program that has asked waits until its timeout");
    }
}

impl Handle<Shared> {
    /// Sends a request by `post`, which returns the id of its receiver, and waits for the answer. `receiver` is the noun for errors.
    pub(crate) async fn ask<F: Future<Output = Result<TaskId>>>(
        &self,
        receiver: &str,
        payload: Bytes,
        timeout: Duration,
        post: impl FnOnce(Message) -> F,
    ) -> Result<Bytes> {
        let deadline = time::after(timeout);
        let (sender, reply) = oneshot::channel();
        let listening = self.engine.listen(&self.id.scope, sender);
        let address = time::within(deadline, "listening for the answer", listening).await?;
        let id = post(Message { id: address.name().into(), asks: true, payload }).await?;
        let reply = async {
            tokio::select! {
                biased;
                reply = reply => reply.map_err(|_| self.enter().err().unwrap_or_else(abandoned)),
                () = self.wait_for_end(&id) => Ok(Bytes::from_static(&[NO_ANSWER_TAG])),
            }
        };
        let reply = time::within(deadline, "the answer", reply).await;
        let reply = reply.map_err(|error| error.with_maybe_applied(true))?;
        if reply.first() != Some(&ANSWER_TAG) {
            return Err(Error::not_found(format!("the {receiver} has given no answer")));
        }
        Ok(reply.slice(1..))
    }

    /// Waits until a task has ended, and for the answers that it may have sent just before.
    #[boxed]
    async fn wait_for_end(&self, id: &TaskId) {
        let mut has_ended = false;
        loop {
            time::sleep_awake(time::awake() + END_POLL_INTERVAL).await;
            if has_ended {
                return;
            }
            has_ended =
                self.task(id).await.is_ok_and(|task| task.is_none_or(|task| task.head.state.has_ended()));
        }
    }
}
