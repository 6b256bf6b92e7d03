//! The calls of the schema's functions. Each is one unnamed statement, so it takes one round trip and suits any pooler.

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{join3, try_join_all};
use ponos_applier::server::{
    Commit, Continuity, Fetched, Head, Inbox, Mark, NOBODY, Need, Part, Poll, Polled, Purpose, VACANT,
};
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_store::machine::requests::Request;
use ponos_store::notice::Channel;
use ponos_store::rows::Key;
use tokio_postgres::types::{FromSql, ToSql, Type};
use tokio_postgres::{Client, Row};

use crate::errors::{is_lost_race, of_driver};
use crate::keys::{self, Bounds};
use crate::schema::{self, FORMAT};

/// The most channels that a notification names. It may have 8,000 bytes.
const NAMED_CHANNELS: usize = 400;

/// The statements for one schema.
pub(crate) struct Calls {
    channel: String,
    submit: String,
    poll: String,
    commit: String,
    fetch: String,
}

fn signed(numbers: impl Iterator<Item = u64>) -> Vec<i64> {
    numbers.map(u64::cast_signed).collect()
}

/// The numbers of a row; none if one of them is null.
fn numbers(row: &Row) -> Vec<u64> {
    row.try_get::<_, Vec<i64>>(1).unwrap_or_default().into_iter().map(i64::cast_unsigned).collect()
}

fn column<'a, T: FromSql<'a>>(row: &'a Row, index: usize) -> Result<T> {
    row.try_get(index).map_err(|_| unexpected())
}

fn unexpected() -> Error {
    Error::unavailable("the schema has no last commit: it is being restored, or its tables were changed")
}

/// A text that a database of any encoding can store.
fn in_ascii(text: &str) -> String {
    let is_plain = |character: char| character.is_ascii() && character != '\0';
    text.chars()
        .map(
            |character| {
                if is_plain(character) { character.into() } else { character.escape_unicode().to_string() }
            },
        )
        .collect()
}

/// The columns of some keys.
fn key_columns<'a>(keys: impl Iterator<Item = &'a Key>) -> (Vec<&'a [u8]>, Vec<Option<&'a [u8]>>) {
    keys.map(|key| keys::split(key)).unzip()
}

/// The text of a commit's notification: its number, and hashes of its channels unless it is for all.
fn announcement(commit: &Commit) -> String {
    let mut text = format!("{:x}", commit.mark().number);
    if commit.applier == NOBODY || commit.messages.len() > NAMED_CHANNELS {
        return text + " *";
    }
    text.extend(commit.messages.iter().map(|(channel, _)| format!(" {:x}", channel.0)));
    text
}

/// The number of the commit in such a text, and its channels unless it is for all.
pub(crate) fn read_announcement(text: &str) -> Option<(u64, Option<Vec<Channel>>)> {
    let mut numbers = text.split(' ').map(|word| u64::from_str_radix(word, 16).ok());
    Some((numbers.next()??, numbers.map(|number| number.map(Channel)).collect()))
}

impl Calls {
    pub(crate) fn new(schema: &str) -> Self {
        let call = |function: &str, parameters: usize| {
            let parameters: Vec<_> = (1..=parameters).map(|number| format!("${number}")).collect();
            format!("SELECT * FROM \"{schema}\".{function}({})", parameters.join(","))
        };
        Self {
            channel: schema::channel(schema),
            submit: call("submit_batch", 1),
            poll: call("poll", 5),
            commit: call("write_commit", 20),
            fetch: call("read_rows", 7),
        }
    }

    pub(crate) async fn submit(&self, client: &Client, batches: &[Bytes]) -> Result<()> {
        let submit =
            async |batch: &Bytes| client.execute_typed(&self.submit, &[(&&batch[..], Type::BYTEA)]).await;
        // An error of one says nothing about the others.
        let is_alone = batches.len() == 1;
        try_join_all(batches.iter().map(submit)).await.map(drop).map_err(|error| {
            let error = of_driver(error);
            let maybe_applied = error.maybe_applied() || !is_alone;
            error.with_maybe_applied(maybe_applied)
        })
    }

    pub(crate) async fn poll(&self, client: &Client, poll: &Poll) -> Result<Polled> {
        let parameters: [(&(dyn ToSql + Sync), Type); 5] = [
            (&poll.after.map(|mark| mark.number.cast_signed()), Type::INT8),
            (&poll.after.map(|mark| mark.token.cast_signed()), Type::INT8),
            (&poll.client.cast_signed(), Type::INT8),
            (&signed(poll.channels.iter().map(|channel| channel.0)), Type::INT8_ARRAY),
            (&poll.patience.map(|patience| time::whole_ms(patience).cast_signed()), Type::INT8),
        ];
        read_polled(&client.query_typed(&self.poll, &parameters).await.map_err(of_driver)?)
    }

    /// Sends three statements at once. The notification has a transaction of its own, which does not wait for the disk.
    pub(crate) async fn commit(
        &self,
        client: &Client,
        commit: &Commit,
        then: &Poll,
    ) -> Result<Option<Polled>> {
        let notify = async {
            if commit.messages.is_empty() && commit.applier != NOBODY {
                return;
            }
            let parameters = [(&self.channel as _, Type::TEXT), (&announcement(commit) as _, Type::TEXT)];
            // Without it, the others find the commit at their next poll.
            drop(client.execute_typed("SELECT pg_catalog.pg_notify($1, $2)", &parameters).await);
        };
        match join3(self.write(client, commit), notify, self.poll(client, then)).await {
            (Ok(true), (), polled) => polled.map(Some).map_err(|error| error.with_maybe_applied(true)),
            (Ok(false), ..) => Ok(None),
            (Err(error), ..) if is_lost_race(&error) => Ok(None),
            (Err(error), ..) => Err(of_driver(error)),
        }
    }

    async fn write(&self, client: &Client, commit: &Commit) -> Result<bool, tokio_postgres::Error> {
        let Commit { after, deleted, inserted, messages, requests, .. } = commit;
        let (old_keys, old_rests) = key_columns(deleted.iter().map(|(_, key)| key));
        let (new_keys, new_rests) = key_columns(inserted.iter().map(|(_, key, _)| key));
        let versions = keys::versions(commit.mark().number, inserted.iter().map(|(_, key, _)| &key[..]));
        let values: Vec<_> = inserted.iter().map(|(.., value)| &value[..]).collect();
        let notices: Vec<_> = messages.iter().map(|(_, message)| &message[..]).collect();
        let reasons: Vec<_> = requests.iter().map(|(_, reason)| reason.as_deref().map(in_ascii)).collect();
        let parameters: [(&(dyn ToSql + Sync), Type); 20] = [
            (&FORMAT, Type::INT4),
            (&after.number.cast_signed(), Type::INT8),
            (&after.token.cast_signed(), Type::INT8),
            (&commit.token.cast_signed(), Type::INT8),
            (&commit.applier.cast_signed(), Type::INT8),
            (&commit.at.cast_signed(), Type::INT8),
            (&commit.cursor, Type::TEXT),
            (&signed(deleted.iter().map(|(table, _)| table.0)), Type::INT8_ARRAY),
            (&old_keys, Type::BYTEA_ARRAY),
            (&old_rests, Type::BYTEA_ARRAY),
            (&signed(inserted.iter().map(|(table, ..)| table.0)), Type::INT8_ARRAY),
            (&versions, Type::INT8_ARRAY),
            (&new_keys, Type::BYTEA_ARRAY),
            (&new_rests, Type::BYTEA_ARRAY),
            (&values, Type::BYTEA_ARRAY),
            (&signed(messages.iter().map(|(channel, _)| channel.0)), Type::INT8_ARRAY),
            (&notices, Type::BYTEA_ARRAY),
            (&signed(commit.batches.iter().copied()), Type::INT8_ARRAY),
            (&signed(requests.iter().map(|(number, _)| *number)), Type::INT8_ARRAY),
            (&reasons, Type::TEXT_ARRAY),
        ];
        client.query_typed_one(&self.commit, &parameters).await?.try_get(0)
    }

    pub(crate) async fn fetch(&self, client: &Client, needs: &[Need], purpose: Purpose) -> Result<Fetched> {
        let bounds: Vec<_> = needs.iter().map(Bounds::of).collect();
        let modes: Vec<_> = bounds.iter().map(|each| each.mode.cast_signed()).collect();
        let (froms, ends): (Vec<_>, Vec<_>) =
            bounds.iter().map(|each| (&each.from[..], &each.end[..])).unzip();
        let (rows, bytes): (Vec<_>, Vec<_>) = bounds.iter().map(|each| (each.rows, each.bytes)).unzip();
        let vacancy = match purpose {
            Purpose::Turn => None,
            Purpose::Query => Some(time::whole_ms(VACANT).cast_signed()),
            Purpose::CatchUp => Some(0),
        };
        let parameters: [(&(dyn ToSql + Sync), Type); 7] = [
            (&modes, Type::CHAR_ARRAY),
            (&signed(needs.iter().map(|need| need.table.0)), Type::INT8_ARRAY),
            (&froms, Type::BYTEA_ARRAY),
            (&ends, Type::BYTEA_ARRAY),
            (&rows, Type::INT8_ARRAY),
            (&bytes, Type::INT8_ARRAY),
            (&vacancy, Type::INT8),
        ];
        read_fetched(needs, &client.query_typed(&self.fetch, &parameters).await.map_err(of_driver)?)
    }
}

fn read_polled(rows: &[Row]) -> Result<Polled> {
    let (last, rows) = rows.split_last().ok_or_else(unexpected)?;
    let [now, run, number, token, applier, at, age, reached, reached_token, continuity, has_requests, ..] =
        numbers(last)[..]
    else {
        return Err(unexpected());
    };
    let mut messages = Vec::new();
    let mut inbox = Inbox::default();
    for row in rows {
        let id = || numbers(row).first().copied().ok_or_else(unexpected);
        let data = || column(row, 3).map(Bytes::copy_from_slice);
        match column::<i8>(row, 0)?.cast_unsigned() {
            b'm' => messages.push((Channel(id()?), data()?)),
            b'b' => inbox.batches.push((id()?, data()?)),
            b'r' => inbox
                .requests
                .push((id()?, Request { fields: schema::fields_of(column(row, 2)?), data: data()? })),
            b'o' => inbox.behind.push(data()?),
            b'c' => inbox.cursor = column(row, 2)?,
            _ => {}
        }
    }
    Ok(Polled {
        now,
        run,
        head: Head { mark: Mark { number, token }, applier, at, age: Duration::from_millis(age) },
        reached: Mark { number: reached, token: reached_token },
        continuity: match continuity {
            0 => Continuity::Whole,
            1 => Continuity::Trimmed,
            _ => Continuity::Forked,
        },
        messages,
        has_requests: has_requests == 1,
        inbox: inbox.cursor.is_some().then_some(inbox),
    })
}

fn read_fetched(needs: &[Need], rows: &[Row]) -> Result<Fetched> {
    let (first, rows) = rows.split_first().ok_or_else(unexpected)?;
    let [now, run, number, token, ref requests @ ..] = numbers(first)[..] else { return Err(unexpected()) };
    let mut parts = vec![Part::default(); needs.len()];
    for row in rows {
        let place = usize::try_from(column::<i32>(row, 0)? - 1).ok().filter(|place| *place < needs.len());
        let place = place.ok_or_else(unexpected)?;
        match column(row, 2)? {
            Some(front) => {
                let rest: Option<&[u8]> = column(row, 3)?;
                keys::add_row(
                    &mut parts[place],
                    &needs[place],
                    front,
                    rest.unwrap_or_default(),
                    column(row, 4)?,
                );
            }
            None => parts[place].count = numbers(row).first().map_or(0, |count| *count as usize),
        }
    }
    let requests = requests.first().copied().zip(requests.get(1).copied());
    Ok(Fetched { now, run, head: Mark { number, token }, requests, parts })
}
