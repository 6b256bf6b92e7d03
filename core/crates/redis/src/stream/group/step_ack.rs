//! The acknowledgement in a step. The server removes the event itself, so concurrent steps need not wait for each other's versions.

use parking_lot::Mutex;
use ponos_model::error::Result;
use ponos_model::stream::group::{Answer, EventRef, Part, Request};
use ponos_store::records;

use super::RedisGroup;
use crate::args::Args;
use crate::codec::group::VersionedGroup;
use crate::losses::AckRecord;
use crate::resp::Value;

/// Forgets what is known of a group, unless it is told that this is still true.
struct Doubt<'a>(Option<&'a Mutex<Option<VersionedGroup>>>);

impl Drop for Doubt<'_> {
    fn drop(&mut self) {
        if let Some(known) = self.0 {
            *known.lock() = None;
        }
    }
}

impl RedisGroup {
    /// Returns the answer of the step's script, or the refusal of the group. `send` gets the arguments of the step's first part.
    pub(crate) async fn ack_in_step<F>(
        &self,
        event_ref: EventRef,
        send: impl Fn(Args) -> F,
    ) -> Result<Result<Vec<Value>, Answer>>
    where
        F: Future<Output = Result<Vec<Value>>>,
    {
        loop {
            let state = self.state.read().await;
            let args = self.ack_arguments(state.lock().as_ref(), event_ref);
            let Ok(args) = args else {
                drop(state);
                match self.refusal(event_ref).await? {
                    Some(refusal) => return Ok(Err(refusal)),
                    None => continue,
                }
            };
            let mut doubt = Doubt(Some(&state));
            let answer = send(args).await?;
            match &answer[..] {
                [Value::Int(1), Value::Int(0)] => continue,
                [Value::Int(1), _] => return Ok(Err(Answer::Fenced)),
                [Value::Int(0), ..] => self.note_ack(&mut state.lock(), event_ref),
                _ => {}
            }
            doubt.0 = None;
            self.unanswered.lock().remove(&event_ref);
            return Ok(Ok(answer));
        }
    }

    /// Why the consumer cannot acknowledge an event. It reads the group again, unless another step has just done so.
    async fn refusal(&self, event_ref: EventRef) -> Result<Option<Answer>> {
        let mut state = self.state.write().await;
        let known = state.get_mut();
        if self.ack_arguments(known.as_ref(), event_ref).is_err() {
            *known = self.read().await?;
        }
        let Err(refusal) = self.ack_arguments(known.as_ref(), event_ref) else { return Ok(None) };
        // An event that is gone was settled by an earlier attempt, unless an operator may have skipped it.
        let edit = known.as_ref().map(|known| known.group.control().version);
        let is_edited = self.unanswered.lock().remove(&event_ref).is_some_and(|before| Some(before) != edit);
        Ok(Some(if is_edited { Answer::Fenced } else { refusal }))
    }

    fn ack_arguments(
        &self,
        known: Option<&VersionedGroup>,
        (partition, seq): EventRef,
    ) -> Result<Args, Answer> {
        let known = known.ok_or(Answer::Fenced)?;
        let member = known.group.members().get(&self.consumer).ok_or(Answer::Fenced)?;
        member
            .in_flight
            .get(&partition)
            .and_then(|in_flight| in_flight.get(seq))
            .ok_or_else(|| Answer::Lost(vec![(partition, seq)]))?;
        self.unanswered.lock().entry((partition, seq)).or_insert_with(|| known.group.control().version);
        let part = Part::Member(self.consumer);
        let mut args = Args::default();
        args.push(records::group::field(part));
        args.push(&self.name);
        args.push_number(self.generation);
        args.push_number(known.group.floor_without(Some(self.consumer)));
        args.push(known.version(part).unwrap_or_default());
        args.push_number(seq);
        Ok(args)
    }

    fn note_ack(&self, known: &mut Option<VersionedGroup>, event_ref: EventRef) {
        if let Some(known) = known
            && let Some(version) = known.acked(self.consumer, &Request::ack(event_ref))
        {
            *self.last_ack.lock() =
                Some(AckRecord::new(self.consumer, version, &known.group, self.link.process()));
        }
    }
}
