//! `ponos stream`.

use ponos::stream::{Event, PublishOptions, ReaderOptions, Start, StreamInfo, StreamSettings};
use ponos::{Error, EventId, Item, StreamOptions};
use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::confirm::Confirm;
use crate::terminal::table::counted;
use crate::view::{self, payload};
use crate::{terminal, times};

#[derive(clap::Subcommand)]
pub(crate) enum Stream {
    /// Show its codec and size
    Info(Name),
    /// Show a page of events, by default the newest
    View {
        #[command(flatten)]
        name: Name,
        #[command(flatten)]
        position: Position,
        /// How many events at most
        #[arg(long, short = 'n', default_value_t = 20)]
        limit: usize,
    },
    /// Print events as they are published
    Tail {
        #[command(flatten)]
        name: Name,
        #[command(flatten)]
        position: Position,
        /// Only these topics: * matches one level, > all that follow
        #[arg(long, value_name = "PATTERN")]
        topic: Vec<String>,
    },
    /// Publish an event; this trims nothing
    Publish(Publish),
    /// Remove all events; groups and delayed events stay
    Purge {
        #[command(flatten)]
        name: Name,
        #[command(flatten)]
        confirm: Confirm,
    },
}

#[derive(clap::Args)]
pub(crate) struct Name {
    /// The name of the stream
    stream: String,
}

#[derive(clap::Args)]
#[group(multiple = false)]
pub(crate) struct Position {
    /// Start with the oldest event
    #[arg(long)]
    first: bool,
    /// Start with the next event that is published
    #[arg(long)]
    end: bool,
    /// Start with the last N events
    #[arg(long, value_name = "N")]
    last: Option<u64>,
    /// Start after this event
    #[arg(long, value_name = "EVENT", value_parser = event_id)]
    after: Option<EventId>,
    /// Start at this time: 2h (ago), "2026-03-01 14:30" (UTC)
    #[arg(long, value_name = "TIME", value_parser = times::past)]
    since: Option<u64>,
}

#[derive(clap::Args)]
pub(crate) struct Publish {
    #[command(flatten)]
    name: Name,
    /// The topic of the event
    topic: String,
    /// Its payload, in the codec of the stream; "-" reads it from standard input
    #[arg(allow_negative_numbers = true)]
    payload: String,
    /// Its ordering key
    #[arg(long)]
    key: Option<String>,
    /// A header; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = header)]
    header: Vec<(String, ponos::Bytes)>,
}

pub(super) fn event_id(text: &str) -> Result<EventId, &'static str> {
    text.parse().map_err(|_| "the id of an event is two numbers, such as 1767225600000-17")
}

pub(super) fn header(text: &str) -> Result<(String, ponos::Bytes), &'static str> {
    text.split_once('=')
        .map(|(name, value)| (name.to_owned(), value.to_owned().into()))
        .ok_or("write it as NAME=VALUE")
}

impl Name {
    #[boxed]
    pub(super) async fn open(&self, context: &Context) -> Outcome<ponos::Stream> {
        let name = &self.stream;
        context
            .open("stream", name, async |scope| {
                scope.stream_with(name, StreamOptions::default().inspect()).await
            })
            .await
    }
}

impl Position {
    pub(super) fn start(&self) -> Option<Start> {
        let ends = self.first.then_some(Start::First).or_else(|| self.end.then_some(Start::End));
        [ends, self.last.map(Start::Last), self.after.map(Start::Behind), self.since.map(Start::Time)]
            .into_iter()
            .flatten()
            .next()
    }
}

pub(super) async fn info(stream: &ponos::Stream) -> Outcome<StreamInfo> {
    Ok(info_with_settings(stream).await?.0)
}

async fn info_with_settings(stream: &ponos::Stream) -> Outcome<(StreamInfo, StreamSettings)> {
    Ok(stream.info_with_settings().await?.ok_or_else(|| Error::not_found("the stream was deleted"))?)
}

impl Stream {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        match self {
            Self::Info(name) => {
                let stream = name.open(context).await?;
                let (info, settings) = info_with_settings(&stream).await?;
                let mut view = view::stream::info(&info, &settings, stream.stored_codec());
                let parts: &[&str] = if stream.parts() > 1 { &["parts"] } else { &[] };
                view["parts"] = stream.parts().into();
                if !context.json {
                    view["groups"] = info.groups.into_iter().map(|group| group.name).collect();
                }
                let state = ["codec", "events", "bytes", "first", "last", "groups"];
                let limits = ["max_len", "max_bytes", "max_age_ms", "when_behind"];
                context.record(
                    &view,
                    &[&state[..], parts, &limits, &["ttl_ms", "sliding_ttl_ms", "expires_at"]].concat(),
                )
            }
            Self::View { name, position, limit } => {
                let from = position.start().unwrap_or(Start::Last(limit as u64));
                show(context, &name.open(context).await?.events(from, limit).await?)
            }
            Self::Tail { name, position, topic } => {
                let options =
                    ReaderOptions::default().from(position.start().unwrap_or_default()).topics(topic);
                tail(context, name.open(context).await?.reader_with(options).await?).await
            }
            Self::Publish(Publish { name, topic, payload, key, header }) => {
                let (stream, mut options) =
                    (name.open(context).await?, PublishOptions::default().if_exists());
                (options.key, options.headers) = (key.unwrap_or_default(), header);
                let payload = payload::checked(
                    stream.stored_codec(),
                    terminal::payload(stream.stored_codec(), &payload)?,
                )?;
                let id =
                    stream.publish_with(&topic, payload, options).await?.id.unwrap_or_default().to_string();
                context.line(&json!({ "id": id }), &id)
            }
            Self::Purge { name, confirm } => {
                let stream = name.open(context).await?;
                let shown = info(&stream).await?;
                let events = counted(shown.len, "event");
                if !context
                    .agrees(&confirm, &format!("remove {events} of {:?}, for all its groups", name.stream))?
                {
                    return Ok(());
                }
                if !confirm.yes && info(&stream).await?.last != shown.last {
                    let message = "events were published meanwhile, so nothing was removed; --yes removes all, however many";
                    return Err(Failure::Failed(message.to_owned()));
                }
                let removed = stream.purge().await?;
                context
                    .line(&json!({ "removed": removed }), &format!("removed {}", counted(removed, "event")))
            }
        }
    }
}

fn show(context: &Context, events: &[Event]) -> Outcome {
    let mut rows: Vec<_> = events.iter().map(view::stream::event).collect();
    // What dead letters say in their headers.
    for row in rows.iter_mut().filter(|_| !context.json) {
        for (column, header) in [
            ("group", "ponos-group"),
            ("event", "ponos-id"),
            ("reason", "ponos-reason"),
            ("error", "ponos-error"),
        ] {
            row[column] = row["headers"][header].clone();
        }
    }
    let columns = ["id", "published_at", "topic", "key?", "group?", "event?", "reason?", "error?", "payload"];
    context.table(&rows, &columns, "there are no events from there on")
}

async fn tail(context: &Context, mut reader: ponos::Reader) -> Outcome {
    while let Some(item) = reader.next().await {
        match item? {
            Item::Event(event) => {
                context.follow(&view::stream::event(&event), &["id", "topic", "key", "payload"])?;
            }
            Item::Gap(gap) => terminal::note(&format!(
                "a gap of {} from {} on",
                counted(gap.count, "event"),
                gap.first_missing
            )),
            _ => terminal::note("the stream was deleted"),
        }
    }
    Ok(())
}
