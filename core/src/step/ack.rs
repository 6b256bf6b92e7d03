//! A step that acknowledges an event.

use ponos_model::error::Result;

use super::StepBuilder;
use crate::stream::{Answer, Delivery};

impl Delivery {
    /// See [`Answer::ack_with`].
    pub async fn ack_with(&self, step: impl Into<StepBuilder>) -> Result<()> {
        self.answer().ack_with(step).await
    }
}

impl Answer<'_> {
    /// Acknowledges the event and does the writes of `step`, in one atomic step: both happen, or neither.
    /// `step` is a transaction on one map, or a [`StepBuilder`].
    ///
    /// *Errors*: `Conflict` if a condition of the step does not hold; then nothing has changed, and the event
    /// can still be answered in another way. Otherwise the errors of its parts. *Cost*: one round trip.
    pub async fn ack_with(self, step: impl Into<StepBuilder>) -> Result<()> {
        let (mut step, ack) = (step.into(), self.part());
        ack.check().map_err(|error| error.at("sink.ack_with", ack.group))?;
        let home = ack.home();
        step.check(home.clone(), false, ack.stream());
        self.crash_before_step().await.map_err(|error| error.at("sink.ack_with", ack.group))?;
        let done = match step.wrong.take() {
            Some(wrong) => Err(wrong),
            None => ack.during(|settlement, was_given| step.run(&home, Some((settlement, was_given)))).await,
        };
        done.map_err(|error| error.at("sink.ack_with", ack.group))
    }
}
