//! Export and import of all keys of a ring, for the command `ponos`.

mod file;

use std::collections::BTreeSet;
use std::io::{Read, Write};

use bytes::Bytes;
use futures_util::{StreamExt, TryStreamExt, stream};
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::map::op::{self, Condition};
use ponos_ring_model::data::change::Change;
use ponos_ring_model::data::page::Wanted;
use ponos_ring_model::data::record::{Key, Record};
use ponos_ring_model::data::siblings::Edit;
use ponos_ring_model::membership::layout::TIERS;
use ponos_ring_model::membership::quorum::Level;
use ponos_ring_model::request::{Done, Op, Options};

use self::file::{ExportedKey, ExportedValue, Reader, Writer};
use super::Ring;

const KEYS_PER_PAGE: usize = 1_000;
const CALLS_IN_FLIGHT: usize = 256;

/// The keys of an export or an import.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RingTransfer {
    /// Those that were written.
    pub keys: u64,
    /// Those that an import has left as they were, because the ring has them.
    pub present: u64,
    /// Those whose deadline has passed since the export.
    pub expired: u64,
}

enum Imported {
    Written,
    Present,
    Expired,
}

impl Ring {
    /// Writes the keys of all stores to a file, as most of their owners have them. It is no snapshot.
    #[doc(hidden)]
    #[boxed]
    pub async fn export(&self, file: &mut (dyn Write + Send)) -> Result<RingTransfer> {
        let mut writer = Writer::new(file)?;
        let lead_ms = self.lead_over_wall_clocks()?;
        let mut done = RingTransfer::default();
        let tiers =
            self.peer(|peer| peer.model().view().map(|view| view.newest().tiers()))?.unwrap_or_default();
        for tier in (0..=TIERS).filter(|tier| tiers.has((*tier).into())) {
            let prefix = with_tier(tier, &[]);
            let mut next = Some((0, Key::new()));
            while let Some(after) = next {
                let wanted = Wanted { after, prefix: prefix.clone(), most: KEYS_PER_PAGE, values: true };
                let listed = self.call_majority(Key::new(), Op::List(wanted)).await;
                let page = listed.map_err(|error| needs_owners(error, tier))?.page.unwrap_or_default();
                next = page.next;
                let exported = |(key, record): (Key, Record)| ExportedKey {
                    key: key.slice(prefix.len()..),
                    copies: tier.into(),
                    has_siblings: record.siblings().is_some(),
                    values: self.values_of(&record, lead_ms),
                };
                let keys: Vec<_> =
                    page.records.into_iter().map(exported).filter(|key| !key.values.is_empty()).collect();
                done.keys += keys.len() as u64;
                writer.write(keys)?;
            }
        }
        writer.finish().map(|()| done)
    }

    /// Reads a whole export, and fails if it is not sound.
    #[doc(hidden)]
    pub fn check_export(file: &mut (dyn Read + Send)) -> Result<()> {
        let mut reader = Reader::new(file)?;
        while reader.next()?.is_some() {}
        Ok(())
    }

    /// Writes the keys of an export that the ring lacks. So an import that has failed can be repeated.
    #[doc(hidden)]
    #[boxed]
    pub async fn import(&self, file: &mut (dyn Read + Send)) -> Result<RingTransfer> {
        let mut reader = Reader::new(file)?;
        let mut done = RingTransfer::default();
        let lead_ms = self.lead_over_wall_clocks()?;
        let copies = self.peer(|peer| peer.copies())?.unwrap_or_default();
        let mut seen = BTreeSet::new();
        while let Some(keys) = reader.next()? {
            let expected_count = seen.len() + keys.len();
            seen.extend(keys.iter().map(|key| key_in_ring(key, copies)));
            if seen.len() < expected_count {
                return Err(Error::invalid(format!(
                    "two stores of the export have one name and a key in common, and this ring would merge them: import into a ring with more copies: copies={copies}"
                )));
            }
            let mut imports = stream::iter(keys)
                .map(|key| self.import_key(key, copies, lead_ms))
                .buffer_unordered(CALLS_IN_FLIGHT);
            while let Some(imported) = imports.try_next().await? {
                match imported {
                    Imported::Written => done.keys += 1,
                    Imported::Present => done.present += 1,
                    Imported::Expired => done.expired += 1,
                }
            }
        }
        Ok(done)
    }

    async fn import_key(
        &self,
        mut exported: ExportedKey,
        ring_copies: usize,
        lead_ms: i64,
    ) -> Result<Imported> {
        let key = key_in_ring(&exported, ring_copies);
        let wall_ms = || self.clock().now().ms().saturating_add_signed(-lead_ms);
        exported.values.retain(|value| value.expires.is_none_or(|deadline| deadline > wall_ms()));
        let ttl =
            |value: &ExportedValue| value.expires.map(|deadline| deadline.saturating_sub(wall_ms()).max(1));
        let Some(first) = exported.values.first() else { return Ok(Imported::Expired) };
        if !exported.has_siblings {
            let op = op::Op::Set { value: first.value.clone(), ttl: ttl(first), when: Condition::Absent };
            let done =
                self.call_majority(key, Op::Change(Change { op, if_version: None, ttl: None })).await?;
            return Ok(if done.refused.is_some() { Imported::Present } else { Imported::Written });
        }
        let found = self.call_majority(key.clone(), Op::Get).await?.record;
        let present = found.map(|record| self.values_of(&record, lead_ms)).unwrap_or_default();
        let missing = missing_values(exported.values, &present);
        for value in &missing {
            let expires = ttl(value).map(|ttl| self.clock().deadline(ttl));
            let edit = Edit { value: Some(value.value.clone()), expires, ..Edit::default() };
            self.call_majority(key.clone(), Op::Edit(edit)).await?;
        }
        Ok(if missing.is_empty() { Imported::Present } else { Imported::Written })
    }

    /// By how many milliseconds the ring's time is ahead of the members' wall clocks. A file goes by those: the clock here may be wrong.
    fn lead_over_wall_clocks(&self) -> Result<i64> {
        Ok(self.peer(|peer| peer.model().lead_over_wall_clocks())?.unwrap_or(0))
    }

    /// The values of a record that have not expired.
    fn values_of(&self, record: &Record, lead_ms: i64) -> Vec<ExportedValue> {
        let now = self.clock().now();
        let exported = |value: &Bytes, expires: Option<u64>| ExportedValue {
            value: value.clone(),
            expires: expires.map(|deadline| deadline.saturating_add_signed(-lead_ms)),
        };
        let siblings = record.siblings().into_iter().flat_map(|siblings| siblings.values());
        let siblings = siblings
            .filter(|sibling| sibling.is_live(now))
            .map(|sibling| exported(&sibling.value, sibling.expires));
        siblings.chain(record.value_at(now).map(|value| exported(value, record.expires))).collect()
    }

    async fn call_majority(&self, key: Key, op: Op) -> Result<Done> {
        let options = Options {
            level: Level::Quorum,
            sloppy: false,
            patience: time::whole_ms(self.shared.url.timeout),
        };
        let answer = self.peer(|peer| peer.call(key, op, options))?;
        answer.await.map_err(|_| self.closed())?.map_err(|unmet| self.unmet_error(unmet))
    }
}

fn needs_owners(error: Error, tier: u8) -> Error {
    if error.kind() != ErrorKind::Quorum {
        return error;
    }
    let stores =
        if tier == 0 { "each key".to_owned() } else { format!("each key of the stores with copies={tier}") };
    let cure = "start the members that `ponos ring status` shows as silent";
    Error::new(error.kind(), format!("an export needs most owners of {stores}: {cure}; {}", error.message()))
}

/// A store has at most the copies of its ring.
fn key_in_ring(exported: &ExportedKey, ring_copies: usize) -> Key {
    let tier = u8::try_from(exported.copies).ok().filter(|tier| usize::from(*tier) < ring_copies);
    with_tier(tier.unwrap_or(0), &exported.key)
}

/// A key as the ring has it. Tier 0 is that with the copies of the ring.
fn with_tier(tier: u8, key: &[u8]) -> Key {
    Some(tier).filter(|tier| *tier > 0).into_iter().chain(key.iter().copied()).collect()
}

/// The values that an interrupted import has not written. There are none if the key has a value of its own: it may be a counter, whose
/// old parts would count twice.
fn missing_values(mut exported: Vec<ExportedValue>, present: &[ExportedValue]) -> Vec<ExportedValue> {
    for ExportedValue { value, .. } in present {
        let Some(at) = exported.iter().position(|other| other.value == *value) else { return Vec::new() };
        exported.remove(at);
    }
    exported
}
