//! `ponos group`.

use std::time::Duration;

use ponos::stream::{GroupOptions, RedriveOptions, SeekPreview};
use ponos::{Error, EventId, Stream};
use ponos_macros::boxed;
use serde_json::json;

use super::pause::pause_state;
use super::stream::{self, Position};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::confirm::Confirm;
use crate::terminal::table::counted;
use crate::{spelling, terminal, times, view};

#[derive(clap::Subcommand)]
pub(crate) enum Group {
    /// List the groups of a stream, with their lag and options
    Ls(stream::Name),
    /// List the events that a group has taken and not settled, oldest first
    Pending {
        #[command(flatten)]
        target: Target,
        /// How many events at most
        #[arg(long, short = 'n', default_value_t = 50)]
        limit: usize,
    },
    /// Say why a group or one of its events waits
    Why {
        #[command(flatten)]
        target: Target,
        /// The id of an event
        #[arg(value_parser = stream::event_id)]
        event: Option<EventId>,
    },
    /// List the consumers of a group, with their hosts and their pace
    Consumers(Target),
    /// Change options, also for running consumers, and show them all
    Edit(Edit),
    /// Move a group back or forward
    Seek(Seek),
    /// Settle a pending event without handling it, for this group only
    Skip(Skip),
    /// Deliver nothing more; running handlers go on
    Pause(Target),
    /// End a pause
    Resume(Target),
    /// Send dead letters to this group again, and to no other
    Redrive(Redrive),
    /// Delete a group with its pending events
    Delete(Change),
}

#[derive(clap::Args)]
pub(crate) struct Target {
    #[command(flatten)]
    name: stream::Name,
    /// The name of the group
    group: String,
}

#[derive(clap::Args)]
pub(crate) struct Change {
    #[command(flatten)]
    target: Target,
    #[command(flatten)]
    confirm: Confirm,
}

#[derive(clap::Args)]
pub(crate) struct Edit {
    #[command(flatten)]
    change: Change,
    /// How long a consumer may take to acknowledge an event
    #[arg(long, value_name = "TIME", value_parser = times::duration)]
    ack_wait: Option<Duration>,
    /// The pauses before the second, third … delivery: 1s,1m
    #[arg(long, value_name = "TIMES", value_delimiter = ',', value_parser = times::duration)]
    backoff: Option<Vec<Duration>>,
    /// How often an event is delivered at most; 0 for no limit
    #[arg(long, value_name = "N")]
    max_deliver: Option<u32>,
    /// The stream that gets events that are given up; "" drops them
    #[arg(long, value_name = "STREAM")]
    dead_letter: Option<String>,
}

#[derive(clap::Args)]
pub(crate) struct Seek {
    #[command(flatten)]
    change: Change,
    #[command(flatten)]
    position: Position,
}

#[derive(clap::Args)]
pub(crate) struct Skip {
    #[command(flatten)]
    change: Change,
    /// The id of the event
    #[arg(value_parser = stream::event_id)]
    event: EventId,
}

#[derive(clap::Args)]
pub(crate) struct Redrive {
    #[command(flatten)]
    change: Change,
    /// Only the dead letter of this event
    #[arg(value_parser = stream::event_id)]
    event: Option<EventId>,
    /// How many at most, oldest first; up to 10000
    #[arg(long, short = 'n', default_value_t = 1_000)]
    limit: usize,
}

impl Group {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        match self {
            Self::Ls(name) => list(context, &name.open(context).await?).await,
            Self::Pending { target, limit } => {
                let events = target.open(context).await?.pending(&target.group, limit).await?;
                let columns = [
                    "id",
                    "topic",
                    "key?",
                    "age_ms",
                    "deliveries",
                    "consumer",
                    "held_ms?",
                    "due_at?",
                    "error?",
                ];
                context.table(
                    &events.iter().map(view::stream::pending).collect::<Vec<_>>(),
                    &columns,
                    "no event is pending",
                )
            }
            Self::Why { target, event } => {
                super::why::of_group(context, &target.open(context).await?, &target.group, event).await
            }
            Self::Consumers(target) => {
                let consumers = target.open(context).await?.group(&target.group).await?.consumers;
                let rows: Vec<_> = consumers.iter().map(view::stream::consumer).collect();
                let columns = ["id", "host", "pid", "running", "per_minute", "blocked_at?", "dropped_at?"];
                context.table(&rows, &columns, "the group has no living consumer")
            }
            Self::Edit(command) => command.run(context).await,
            Self::Seek(command) => command.run(context).await,
            Self::Skip(Skip { change, event }) => {
                let Some(stream) = change.agreed(context, &format!("drop the event {event} for")).await?
                else {
                    return Ok(());
                };
                if !stream.skip(&change.target.group, event).await? {
                    return Err(
                        Error::not_found(format!("the event {event} is not pending in this group")).into()
                    );
                }
                context.line(&json!({ "skipped": event.to_string() }), &format!("skipped {event}"))
            }
            Self::Pause(target) => target.set_paused(context, true).await,
            Self::Resume(target) => target.set_paused(context, false).await,
            Self::Redrive(command) => command.run(context).await,
            Self::Delete(change) => change.delete(context).await,
        }
    }
}

#[boxed]
async fn list(context: &Context, stream: &Stream) -> Outcome {
    let groups = view::stream::examined(stream, &stream::info(stream).await?).await?;
    let row = |(counts, details): (_, Option<_>)| {
        view::merged(counts, details.as_ref().map(view::stream::details).unwrap_or_default())
    };
    let rows: Vec<_> = groups.into_iter().map(row).collect();
    let columns = [
        "group",
        "lag",
        "pending",
        "oldest_ms?",
        "cause?",
        "consumers",
        "order",
        "max_deliver",
        "dead_letter?",
        "paused?",
    ];
    context.table(&rows, &columns, "the stream has no groups")
}

impl Target {
    /// The stream, unless it lacks the group. An unreadable group is there: it can be deleted.
    async fn open(&self, context: &Context) -> Outcome<Stream> {
        let stream = self.name.open(context).await?;
        if stream.group(&self.group).await.is_err_and(|error| error.kind() == ponos::ErrorKind::NotFound) {
            let groups = stream::info(&stream).await?.groups;
            return Err(
                spelling::unknown("group", &self.group, groups.iter().map(|group| &*group.name)).into()
            );
        }
        Ok(stream)
    }

    async fn set_paused(&self, context: &Context, paused: bool) -> Outcome {
        let stream = self.open(context).await?;
        if stream.group(&self.group).await?.paused == paused {
            let text = format!("the group {:?} was {}: nothing has changed", self.group, pause_state(paused));
            let done = if paused { "paused" } else { "resumed" };
            return context.line(&json!({ done: self.group, "changed": false }), &text);
        }
        if paused {
            stream.pause(&self.group).await?;
            self.report(context, "paused")
        } else {
            stream.resume(&self.group).await?;
            self.report(context, "resumed")
        }
    }

    fn report(&self, context: &Context, done: &str) -> Outcome {
        context.line(&json!({ done: self.group }), &format!("{done} the group {:?}", self.group))
    }
}

impl Change {
    /// The stream, if the operator agrees to do this to the group.
    async fn agreed(&self, context: &Context, change: &str) -> Outcome<Option<Stream>> {
        let stream = self.target.open(context).await?;
        let change = format!("{change} the group {:?} of {:?}", self.target.group, stream.name());
        Ok(context.agrees(&self.confirm, &change)?.then_some(stream))
    }

    async fn delete(&self, context: &Context) -> Outcome {
        let groups = stream::info(&self.target.open(context).await?).await?.groups;
        if groups.iter().any(|group| group.name == self.target.group && group.consumers > 0) {
            return Err(Failure::Failed(
                "stop the group's consumers first: they would create it again, and get all events again"
                    .to_owned(),
            ));
        }
        let open =
            groups.iter().find(|group| group.name == self.target.group).map_or(0, |it| it.lag + it.pending);
        let change = format!("drop {} and delete", counted(open, "open event"));
        let Some(stream) = self.agreed(context, &change).await? else { return Ok(()) };
        stream.delete_group(&self.target.group).await?;
        self.target.report(context, "deleted")
    }
}

impl Seek {
    #[boxed]
    async fn run(self, context: &Context) -> Outcome {
        let Self { change: Change { target, confirm }, position } = self;
        let to = position
            .start()
            .ok_or_else(|| Failure::usage("say where to: --first, --end, --last, --after or --since"))?;
        let stream = target.open(context).await?;
        // The preview has no position in several parts. This one is no later, so it drops no more than is shown.
        let in_parts = if stream.parts() > 1 { Some(stream.bookmark(to).await?) } else { None };
        let SeekPreview { dropped, repeated, is_exact, position, .. } =
            stream.preview_seek(&target.group, to).await?;
        let bound = if is_exact { "" } else { "up to " };
        let change = format!(
            "move the group {:?} of {:?}, so that it never gets {bound}{}, and gets {bound}{} again",
            target.group,
            stream.name(),
            counted(dropped, "open event"),
            counted(repeated, "settled event"),
        );
        if confirm.dry_run {
            let view =
                json!({ "would": change, "dropped": dropped, "repeated": repeated, "exact": is_exact });
            return context.line(&view, &format!("would {change}"));
        } else if confirm.yes {
            terminal::note(&format!("this will {change}"));
        }
        confirm.ask(&change)?;
        stream.seek_behind(&target.group, &in_parts.unwrap_or_else(|| position.into())).await?;
        target.report(context, "moved")
    }
}

impl Edit {
    #[boxed]
    async fn run(self, context: &Context) -> Outcome {
        let Self { change: Change { target, mut confirm }, ack_wait, backoff, max_deliver, dead_letter } =
            self;
        let (stream, group) = (target.open(context).await?, &target.group);
        let drops = match &dead_letter {
            Some(name) => name.is_empty(),
            None => max_deliver > Some(0) && stream.group(group).await?.dead_letter.is_none(),
        };
        confirm.yes |= !drops;
        let effect =
            if drops { ", so that it drops the events that it gives up (see --dead-letter)" } else { "" };
        if !context.agrees(&confirm, &format!("edit the group {group:?}{effect}"))? {
            return Ok(());
        }
        let mut options = GroupOptions::default();
        (options.ack_wait, options.backoff, options.max_deliver, options.dead_letter) =
            (ack_wait, backoff, max_deliver, dead_letter);
        let before = view::stream::details(&stream.group(group).await?);
        stream.edit_group(group, options).await?;
        let after = view::stream::details(&stream.group(group).await?);
        let fields = [
            "group",
            "topics",
            "order",
            "partitions",
            "ack_wait_ms",
            "backoff_ms",
            "max_deliver",
            "dead_letter",
            "paused",
            "position",
        ];
        if fields.iter().all(|field| *field == "position" || before[field] == after[field]) {
            terminal::note("the group had these options: nothing has changed");
        }
        context.record(&after, &fields)
    }
}

impl Redrive {
    #[boxed]
    async fn run(self, context: &Context) -> Outcome {
        let mut options = RedriveOptions::default();
        options.event = self.event;
        options.max = self.limit;
        let letters = if let Some(event) = self.event {
            format!("the dead letter of {event}")
        } else {
            let stream = self.change.target.open(context).await?;
            let scope = context.client().await?.scope(&context.find("stream", stream.name()).await?.scope);
            let group = stream.group(&self.change.target.group).await?;
            let count = view::stream::dead_letters(&scope, stream.name(), &group, u64::MAX).await?.count;
            // Those that are given up while the person reads the question are not sent unseen.
            options.max = self.limit.min(count.max(1) as usize);
            counted(count.min(self.limit as u64), "dead letter")
        };
        let Some(stream) = self.change.agreed(context, &format!("send {letters} to")).await? else {
            return Ok(());
        };
        let done = stream.redrive(&self.change.target.group, options).await?;
        context.line(
            &json!({ "sent": done.sent, "gone": done.gone, "more": done.more }),
            &format!("sent {}", counted(done.sent, "dead letter")),
        )?;
        if done.more {
            terminal::note("there are more: repeat the command when the group has caught up");
        }
        match (done.sent, done.gone, self.event) {
            (0, 0, Some(event)) => {
                Err(Error::not_found(format!("the group has no dead letter of the event {event}")).into())
            }
            (_, 0, _) => Ok(()),
            (_, gone, _) => Err(Failure::Failed(format!(
                "{} could not be sent, because the stream no longer has the events; a new publish would reach all groups",
                counted(gone, "dead letter")
            ))),
        }
    }
}
