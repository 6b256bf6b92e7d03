//! The mailboxes of a task. A message is a signal whose name has a number, so it is stored, awaited and replayed like any other.

use std::collections::BTreeMap;

use bytes::Bytes;
use smol_str::{SmolStr, format_smolstr};

use crate::pool::task::{Message, TokenSeed};
use crate::pool::wire::{Wire, structs};

/// In the name of a message's checkpoint, it is between the mailbox and the number.
pub const MESSAGE_INFIX: &str = " (message ";

structs! {
    /// The value of a message's checkpoint.
    pub struct Envelope {
        /// The message.
        pub message: Message,
        /// Until when its sender waits for an answer.
        pub answer_by: u64,
        /// The body with which its sender starts the task, if that has ended; empty if the sender does not.
        pub start_body: Bytes,
    }

    /// What a task takes along when it begins again. It is one value, so a long backlog of messages adds no checkpoints to a round.
    pub struct Carried {
        /// What the tokens of the next round follow from, if anything.
        pub seed: TokenSeed,
        /// The unread messages, oldest first: each with its mailbox and its encoded [`Envelope`].
        pub messages: Vec<(SmolStr, Bytes)>,
        /// The latest dedup ids that the handler has got, oldest first: each with its mailbox.
        pub dedup_ids: Vec<(SmolStr, SmolStr)>,
    }
}

impl Envelope {
    /// Reads a stored value. A plain signal under the name of a message is all payload.
    #[must_use]
    pub fn open(value: Bytes) -> Self {
        let plain = |payload| Self { message: Message { payload, ..Message::default() }, ..Self::default() };
        Self::decode(value.clone()).unwrap_or_else(|| plain(value))
    }
}

/// The checkpoint of a message. Numbers begin at 1.
#[must_use]
pub fn checkpoint_name(mailbox: &str, number: u64) -> SmolStr {
    format_smolstr!("{mailbox}{MESSAGE_INFIX}{number})")
}

/// The mailbox in such a name.
#[must_use]
pub fn mailbox_of(checkpoint: &str) -> Option<&str> {
    let (mailbox, number) = checkpoint.strip_suffix(')')?.rsplit_once(MESSAGE_INFIX)?;
    number.parse::<u64>().is_ok().then_some(mailbox)
}

/// Numbers the messages among some signals from 1 on, for a task that begins again. They have to be in their order.
pub fn renumber(signals: &mut [(SmolStr, Bytes)]) {
    let mut counts = BTreeMap::<SmolStr, u64>::new();
    for (name, _) in signals {
        let Some(mailbox) = mailbox_of(name) else { continue };
        let count = counts.entry(mailbox.into()).or_default();
        *count += 1;
        *name = checkpoint_name(mailbox, *count);
    }
}
