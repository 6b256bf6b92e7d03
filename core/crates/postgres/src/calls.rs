//! The calls of the schema's functions.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::try_join_all;
use ponos_applier::server::{
    Commit, Continuity, Fetched, Flags, Head, Inbox, Insert, Inserted, Mark, Need, Part, Poll, PollMode,
    Polled, Purpose, Requests, Submitted, VACANT,
};
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_store::machine::requests::Request;
use ponos_store::notice::Channel;
use ponos_store::rows::Key;
use tokio_postgres::Row;
use tokio_postgres::types::{FromSql, ToSql, Type};

use crate::announcement;
use crate::connection::first_row;
use crate::database::Database;
use crate::keys::{self, Bounds};
use crate::link::Traffic;
use crate::schema::{self, FORMAT};
use crate::sessions::SessionMark;

/// Later formats add numbers to the head of a poll.
const HEAD_LENGTH_OF_FORMAT_1: usize = 11;
const POLL_PARAMETERS: usize = 5;
const WRITE_COMMIT_PARAMETERS: usize = 20;
/// A batch with flags begins with this byte. A batch without begins with the id of its client, which is not zero.
const FLAGS_MARKER: u8 = 0;

/// The statements for one schema.
pub(crate) struct Calls {
    /// As of the last poll.
    pub(crate) clock_lead: AtomicU64,
    submit: String,
    submit_of_format_1: String,
    poll: String,
    long_poll: String,
    long_poll_of_format_2: String,
    insert: String,
    settle: String,
    waiting_requests: String,
    commit: String,
    commit_of_format_1: String,
    fetch: String,
    wait_for_replica: String,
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

/// The cursor of a commit, set back to the first batch that it leaves. That is the second item of the cursor's array.
fn cursor_of(commit: &Commit) -> Option<String> {
    let Some(first_left) = commit.first_left_batch else { return commit.cursor.clone() };
    let (front, rest) = commit.cursor.as_ref()?.split_once(',')?;
    let (first_unread, back) = rest.split_once(',')?;
    Some(format!("{front},{},{back}", first_left.min(first_unread.parse().unwrap_or(u64::MAX))))
}

impl Calls {
    pub(crate) fn new(schema: &str) -> Self {
        let call = |verb: &str, routine: &str, parameters: usize| {
            let parameters: Vec<_> = (1..=parameters).map(|number| format!("${number}")).collect();
            format!("{verb} \"{schema}\".{routine}({})", parameters.join(","))
        };
        let select = |function, parameters| call("SELECT * FROM", function, parameters);
        Self {
            clock_lead: AtomicU64::new(0),
            submit: call("CALL", "submit_batch_with_flags", 2),
            submit_of_format_1: select("submit_batch", 1),
            long_poll: select("wait_and_poll", 6),
            long_poll_of_format_2: select("long_poll", 5),
            insert: call("CALL", "submit_direct_requests", 9),
            settle: select("settle_insert", 2),
            waiting_requests: select("waiting_requests", 3),
            poll: select("poll", 5),
            commit: call("CALL", "store_commit", 24),
            commit_of_format_1: select("write_commit", WRITE_COMMIT_PARAMETERS),
            fetch: select("read_rows", 7),
            wait_for_replica: select("wait_for_replica", 0),
        }
    }

    pub(crate) async fn submit(
        &self,
        database: &Database,
        format: i32,
        batches: &[Submitted],
        wakes: bool,
    ) -> Result<()> {
        let submit = async |Submitted { data, flags }: &Submitted| {
            if format == 1 {
                return database
                    .query(Traffic::Commits, &self.submit_of_format_1, &[(&&data[..], Type::BYTEA)])
                    .await;
            }
            let flagged = [&[FLAGS_MARKER, flags.unwrap_or_default().0], &data[..]].concat();
            database
                .query(Traffic::Commits, &self.submit, &[(&flagged, Type::BYTEA), (&wakes, Type::BOOL)])
                .await
        };
        // An error of one says nothing about the others.
        let is_alone = batches.len() == 1;
        try_join_all(batches.iter().map(submit)).await.map(drop).map_err(|error| {
            let maybe_applied = error.maybe_applied() || !is_alone;
            error.with_maybe_applied(maybe_applied)
        })
    }

    pub(crate) async fn wait_for_replica(&self, database: &Database) -> Result<()> {
        database.query(Traffic::Commits, &self.wait_for_replica, &[]).await.map(drop)
    }

    pub(crate) async fn insert(&self, database: &Database, insert: &Insert) -> Result<Inserted> {
        let Insert { requests, limits, .. } = insert;
        let texts = || requests.iter().flat_map(|request| request.fields.values());
        // No text of Postgres can have it.
        if texts().any(|text| text.contains('\0')) {
            return Ok(Inserted::Declined);
        }
        let (pools, limits): (Vec<_>, Vec<_>) =
            limits.iter().map(|(pool, key)| (pool.key(), &key[..])).unzip();
        let objects: Vec<_> = requests.iter().map(|request| request.object_key().to_vec()).collect();
        let as_json = |request: &Request| serde_json::to_vec(&request.fields).expect("texts are JSON");
        let fields: Vec<_> = requests.iter().map(as_json).collect();
        let data: Vec<_> = requests.iter().map(|request| &request.data[..]).collect();
        let parameters: [(&(dyn ToSql + Sync), Type); 9] = [
            (&insert.run.cast_signed(), Type::INT8),
            (&insert.deadline.cast_signed(), Type::INT8),
            (&insert.receipt.cast_signed(), Type::INT8),
            (&pools, Type::BYTEA_ARRAY),
            (&limits, Type::BYTEA_ARRAY),
            (&texts().all(|text| text.is_ascii()), Type::BOOL),
            (&objects, Type::BYTEA_ARRAY),
            (&fields, Type::BYTEA_ARRAY),
            (&data, Type::BYTEA_ARRAY),
        ];
        let row = first_row(database.query_once(Traffic::Queries, &self.insert, &parameters).await?)?;
        Ok(match column::<Vec<i64>>(&row, 0).map_err(|error| error.with_maybe_applied(true))?[..] {
            [0, now, number, token, _, lag_ms, _, waiting, ..] => Inserted::Stored {
                now: now.cast_unsigned(),
                head: Mark { number: number.cast_unsigned(), token: token.cast_unsigned() },
                lag: Duration::from_millis(lag_ms.cast_unsigned()),
                waiting: waiting.cast_unsigned(),
            },
            [place] if place > 0 => Inserted::Limited(place as usize - 1),
            _ => Inserted::Declined,
        })
    }

    pub(crate) async fn settle(&self, database: &Database, insert: &Insert) -> Result<bool> {
        let parameters: [(&(dyn ToSql + Sync), Type); 2] =
            [(&insert.deadline.cast_signed(), Type::INT8), (&insert.receipt.cast_signed(), Type::INT8)];
        let row = first_row(database.query(Traffic::Queries, &self.settle, &parameters).await?)?;
        column::<Option<bool>>(&row, 0)?
            .ok_or_else(|| Error::timeout("the answer of the server was lost, and it has forgotten the call"))
    }

    pub(crate) async fn waiting_requests(
        &self,
        database: &Database,
        which: &Requests,
    ) -> Result<Option<(u64, u64)>> {
        let parameters: [(&(dyn ToSql + Sync), Type); 3] = [
            (&&which.pool[..], Type::BYTEA),
            (&which.lowest.cast_signed(), Type::INT8),
            (&which.only_direct, Type::BOOL),
        ];
        let row = first_row(database.query(Traffic::Queries, &self.waiting_requests, &parameters).await?)?;
        let number = |index| column::<Option<i64>>(&row, index).map(|it| it.map(i64::cast_unsigned));
        Ok(number(0)?.zip(number(1)?))
    }

    pub(crate) async fn poll(&self, database: &Database, format: i32, poll: &Poll) -> Result<Polled> {
        let longest = if let PollMode::Long(time) = poll.mode { time::whole_ms(time) } else { 0 };
        let parameters: [(&(dyn ToSql + Sync), Type); 6] = [
            (&poll.after.map(|mark| mark.number.cast_signed()), Type::INT8),
            (&poll.after.map(|mark| mark.token.cast_signed()), Type::INT8),
            (&poll.client.cast_signed(), Type::INT8),
            (&signed(poll.channels.iter().map(|channel| channel.0)), Type::INT8_ARRAY),
            (&poll.patience.map(|patience| time::whole_ms(patience).cast_signed()), Type::INT8),
            (&longest.cast_signed(), Type::INT8),
        ];
        let traffic = if poll.mode == PollMode::Overlapped { Traffic::Queries } else { Traffic::Commits };
        let (statement, parameters) = match poll.mode {
            PollMode::Long(_) if format >= FORMAT => (&self.long_poll, &parameters[..]),
            PollMode::Long(_) => (&self.long_poll_of_format_2, &parameters[..POLL_PARAMETERS]),
            PollMode::Short | PollMode::Overlapped => (&self.poll, &parameters[..POLL_PARAMETERS]),
        };
        let rows = database.query(traffic, statement, parameters).await?;
        let head = rows.last().map(numbers).unwrap_or_default();
        if let Some(&[pid, clock_lead, ..]) = head.get(HEAD_LENGTH_OF_FORMAT_1..) {
            database.note_session(pid as i32);
            self.clock_lead.store(clock_lead, Ordering::Relaxed);
        }
        read_polled(&rows)
    }

    /// Stores a commit and announces it. Returns whether this call has stored it.
    pub(crate) async fn commit(
        &self,
        database: &Database,
        format: i32,
        commit: &Commit,
        client: u64,
    ) -> Result<bool> {
        let announcement = announcement::write(commit.mark().number, &commit.announcement);
        let recipients = signed(commit.recipients.iter().map(|client| SessionMark::of(*client).key()));
        let Commit { after, deleted, inserted, messages, requests, .. } = commit;
        let (old_keys, old_rests) = key_columns(deleted.iter().map(|(_, key)| key));
        let (new_keys, new_rests) = key_columns(inserted.iter().map(|(_, key, _)| key));
        let versions = keys::versions(commit.mark().number, inserted.iter().map(|(_, key, _)| &key[..]));
        let values: Vec<_> = inserted.iter().map(|(.., value)| &value[..]).collect();
        let notices: Vec<_> = messages.iter().map(|(_, message)| &message[..]).collect();
        let reasons: Vec<_> = requests.iter().map(|(_, reason)| reason.as_deref().map(in_ascii)).collect();
        let parameters: [(&(dyn ToSql + Sync), Type); 24] = [
            (&FORMAT, Type::INT4),
            (&after.number.cast_signed(), Type::INT8),
            (&after.token.cast_signed(), Type::INT8),
            (&commit.token.cast_signed(), Type::INT8),
            (&commit.applier.cast_signed(), Type::INT8),
            (&commit.at.cast_signed(), Type::INT8),
            (&cursor_of(commit), Type::TEXT),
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
            (&announcement, Type::TEXT),
            (&commit.announcement.is_needed(), Type::BOOL),
            (&recipients, Type::INT8_ARRAY),
            (&(database.is_direct() && commit.applier == client), Type::BOOL),
        ];
        if format > 1 {
            return column(
                &first_row(database.query(Traffic::Commits, &self.commit, &parameters).await?)?,
                0,
            );
        }
        let of_commit = &parameters[..WRITE_COMMIT_PARAMETERS];
        let is_stored = column(
            &first_row(database.query(Traffic::Commits, &self.commit_of_format_1, of_commit).await?)?,
            0,
        )?;
        if is_stored && announcement.is_some() {
            let notify = format!("SELECT pg_catalog.pg_notify('{}', $1)", schema::channel(&database.schema));
            // Without it, the others find the commit at their next poll.
            drop(database.query(Traffic::Commits, &notify, &[(&announcement, Type::TEXT)]).await);
        }
        Ok(is_stored)
    }

    pub(crate) async fn fetch(
        &self,
        database: &Database,
        needs: &[Need],
        purpose: Purpose,
    ) -> Result<Fetched> {
        let bounds: Vec<_> = needs.iter().map(Bounds::of).collect();
        let modes: Vec<_> = bounds.iter().map(|each| each.mode.cast_signed()).collect();
        let (froms, ends): (Vec<_>, Vec<_>) =
            bounds.iter().map(|each| (&each.from[..], &each.end[..])).unzip();
        let (rows, bytes): (Vec<_>, Vec<_>) = bounds.iter().map(|each| (each.rows, each.bytes)).unzip();
        let vacancy = match purpose {
            Purpose::Turn => None,
            Purpose::Overlap => Some(i64::MAX),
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
        let traffic = if purpose == Purpose::Turn { Traffic::Commits } else { Traffic::Queries };
        read_fetched(needs, &database.query(traffic, &self.fetch, &parameters).await?)
    }
}

fn read_polled(rows: &[Row]) -> Result<Polled> {
    let (last, rows) = rows.split_last().ok_or_else(unexpected)?;
    let head = numbers(last);
    let [
        now,
        run,
        number,
        token,
        applier,
        at,
        age,
        reached,
        reached_token,
        continuity,
        has_requests,
        ref added @ ..,
    ] = head[..]
    else {
        return Err(unexpected());
    };
    let [_session, _clock_lead, is_busy, is_backlogged, can_wait, has_no_waiters, server_micros] =
        added.first_chunk().copied().unwrap_or_default();
    let mut messages = Vec::new();
    let mut inbox = Inbox::default();
    for row in rows {
        let id = || numbers(row).first().copied().ok_or_else(unexpected);
        let data = || column(row, 3).map(Bytes::copy_from_slice);
        match column::<i8>(row, 0)?.cast_unsigned() {
            b'm' => messages.push((Channel(id()?), data()?)),
            b'b' => {
                let flags = numbers(row).get(1).map(|flags| Flags(*flags as u8));
                inbox.batches.push((id()?, Submitted { data: data()?, flags }));
            }
            b'r' => inbox
                .requests
                .push((id()?, Request { fields: schema::fields_of(column(row, 2)?), data: data()? })),
            b'o' => inbox.behind.push(data()?),
            b'c' => {
                inbox.cursor = column(row, 2)?;
                inbox.unread = numbers(row).first_chunk().map(|&[first, last]| (first, last));
            }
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
        is_busy: is_busy == 1,
        is_backlogged: is_backlogged == 1,
        can_wait: can_wait == 1,
        has_no_waiters: has_no_waiters == 1,
        server_time: Duration::from_micros(server_micros),
        inbox: inbox.cursor.is_some().then_some(inbox),
    })
}

fn read_fetched(needs: &[Need], rows: &[Row]) -> Result<Fetched> {
    let (first, rows) = rows.split_first().ok_or_else(unexpected)?;
    let [now, run, number, token, ref requests @ ..] = numbers(first)[..] else { return Err(unexpected()) };
    let mut parts = vec![Part::default(); needs.len()];
    for row in rows {
        let index = usize::try_from(column::<i32>(row, 0)? - 1).ok().filter(|index| *index < needs.len());
        let index = index.ok_or_else(unexpected)?;
        match column(row, 2)? {
            Some(front) => {
                let rest: Option<&[u8]> = column(row, 3)?;
                keys::add_row(
                    &mut parts[index],
                    &needs[index],
                    front,
                    rest.unwrap_or_default(),
                    column(row, 4)?,
                );
            }
            None => parts[index].count = numbers(row).first().map_or(0, |count| *count as usize),
        }
    }
    let requests = requests.first().copied().zip(requests.get(1).copied());
    Ok(Fetched { now, run, head: Mark { number, token }, requests, parts })
}
