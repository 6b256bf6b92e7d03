//! How a handler ends its task.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_pool_model::pool::checkpoint::Restart;
use ponos_pool_model::pool::task::{Options, Outcome};

/// How a handler ends without an error.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Done {
    /// The task is done, with this result. If it is larger than `max_value`, the task is given up instead.
    Result(Bytes),
    /// The task goes back to the queue for this time, for any worker. This uses up no retry.
    Back(Duration),
    /// The task continues elsewhere. Another program ends it by its [token](super::Job::token), within this time:
    /// see [`Pool::complete`](crate::pool::Pool::complete).
    Later(Duration),
    /// A retry makes no sense: the task is given up, for this reason.
    GiveUp(String),
    /// The task begins again with this payload and without checkpoints. It keeps its id, its key, its options, and
    /// the signals that no wait has taken.
    Again(Bytes),
}

impl From<()> for Done {
    fn from((): ()) -> Self {
        Self::Result(Bytes::new())
    }
}

/// Results that are bytes already.
macro_rules! results {
    ($($type:ty),*) => {
        $(impl From<$type> for Done {
            fn from(result: $type) -> Self {
                Self::Result(Bytes::from(result))
            }
        })*
    };
}

results!(Bytes, Vec<u8>, String, &'static str);

impl Done {
    /// `body` is that of its task.
    pub(crate) fn outcome(self, body: &Bytes) -> Outcome {
        match self {
            Self::Again(payload) => {
                let options = Options::of_body(body).unwrap_or_default().0;
                let body = Options { after: Vec::new(), batch: 0, ..options }.body(&payload);
                Outcome::Again(Restart { body, ..Restart::default() })
            }
            Self::Later(time) => Outcome::Open(time::whole_ms(time)),
            Self::Result(result) => Outcome::Done(result),
            Self::Back(time) => Outcome::Postponed(time::whole_ms(time)),
            Self::GiveUp(error) => Outcome::GiveUp(error),
        }
    }
}
