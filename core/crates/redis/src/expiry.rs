//! Policies and alarms on a Redis server.
//!
//! The server's own expiry is not used for data. A full server may evict such keys one by one, and writers of earlier releases would
//! not renew them.

use std::sync::Arc;

use ponos_engine::stream::StreamId;
use ponos_engine::{Alarm, MapId};
use ponos_model::error::Result;
use ponos_model::map::value::Position;
use ponos_model::policy::{DEFAULT_LOG_LEN, Policy, PolicyRecord};
use ponos_model::stream::log::KEEP_ALL;
use ponos_model::stream::record::EventId;
use ponos_store::object::{Kind, Object};
use ponos_store::records;

use crate::Redis;
use crate::answers::unexpected_reply;
use crate::args::Args;
use crate::codec::answer::{number, parts};
use crate::connection::link::Link;
use crate::map::writes;
use crate::pages::words;
use crate::resp::Value;
use crate::script::{EDIT_ALARMS, MAINTAIN_MAP, MAINTAIN_STREAM, TAKE_ALARMS};
use crate::stream::publishes;

/// Behind the first key of an object, it makes the key of its declaration: see `lua/policy.lua`.
const DECLARATION_SUFFIX: &[u8] = b"+";

impl Redis {
    pub(super) async fn maintain_object(&self, object: Object, named: Policy) -> Result<Option<u64>> {
        let link = self.link(object.scope());
        let scope = object.scope().to_owned();
        let name = object.name().to_owned();
        let (script, keys, mut args, receipt) = if object.kind() == Kind::Map {
            let id = MapId { scope, name, codec: String::new() };
            let keys = self.namespace.map(&id);
            let args = writes::head(&keys, "", DEFAULT_LOG_LEN, 0, Position::default(), link.now());
            (&MAINTAIN_MAP, keys.names.to_vec(), args, self.map_receipt(&id))
        } else {
            let id = StreamId { scope, name, codec: String::new() };
            let keys = self.namespace.stream(&id);
            let args = publishes::head(&keys, &KEEP_ALL, link.now(), EventId::default());
            (&MAINTAIN_STREAM, keys.all(), args, self.stream_receipt(&id))
        };
        args.push_numbers(named.numbers());
        let answer = link.run(script, &keys, &args).await?;
        let [due, deadline] = parts(&answer) else { return Err(unexpected_reply()) };
        let [due, deadline] = [due, deadline].map(|time| number(time).filter(|time| *time > 0));
        if deadline.is_some() {
            // A stream of dead letters is written without being opened, so its writer learns the deadline only here.
            receipt.saw_deadline(receipt.last().generation, deadline);
        }
        Ok(due)
    }

    pub(super) async fn read_policy(&self, object: Object) -> Result<PolicyRecord> {
        let link = self.link(object.scope());
        let scope = object.scope().to_owned();
        let name = object.name().to_owned();
        let key = match object.kind() {
            Kind::Map => self.namespace.map(&MapId { scope, name, codec: String::new() }).hash().clone(),
            _ => self.namespace.stream(&StreamId { scope, name, codec: String::new() }).info().clone(),
        };
        // In this order, because the first write moves a declaration into the head.
        let declaration = link.read(redis::Cmd::hget([&key, DECLARATION_SUFFIX].concat(), "")).await?;
        let head = link.read(redis::Cmd::hget(key, "")).await?;
        Ok(match (head, declaration) {
            (Value::Text(head), _) if object.kind() == Kind::Map => records::map::decode_tip(&head)?.record,
            (Value::Text(head), _) => PolicyRecord::of_head(&head, records::batch::STREAM_HEAD),
            (_, Value::Text(declaration)) => PolicyRecord::decode(&declaration).unwrap_or_default(),
            _ => PolicyRecord::default(),
        })
    }

    fn alarms_link(&self) -> Arc<Link> {
        Link::new(self.servers(), self.namespace.spare_key_of_alarms().into())
    }

    pub(super) async fn first_alarm(&self) -> Result<Option<u64>> {
        if self.servers().is_read_only() {
            return Ok(None);
        }
        let first = self.alarms_link().read(redis::Cmd::zrange(self.namespace.alarms(), 0, 0)).await?;
        Ok(words(first).first().and_then(|alarm| records::u64_at(alarm, 0)))
    }

    pub(super) async fn replace_alarms(&self, remove: Vec<Alarm>, add: Vec<Alarm>) -> Result<()> {
        let mut args = Args::default();
        args.push_number(remove.len());
        remove.iter().chain(&add).for_each(|alarm| args.push(alarm.encode()));
        self.alarms_link().run(&EDIT_ALARMS, &[self.namespace.alarms()], &args).await.map(drop)
    }

    pub(super) async fn take_due_alarms(&self, retry_at: u64) -> Result<Vec<Alarm>> {
        let link = self.alarms_link();
        let mut args = Args::default();
        args.push_number(link.now());
        args.push_number(retry_at);
        let due = link.run(&TAKE_ALARMS, &[self.namespace.alarms()], &args).await?;
        Ok(words(due).iter().filter_map(|alarm| Alarm::decode(alarm)).collect())
    }
}
