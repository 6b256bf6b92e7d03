//! The maps, the streams or the pools that a client has open.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_model::error::{Error, Result};
use ponos_model::format;
use tokio::sync::OnceCell;

use crate::handle::{ClientContext, Handle, OpenObject, SharedState};

/// An object that is open or being opened: others who open it meanwhile wait for the first.
type Slot<T> = Arc<OnceCell<Arc<OpenObject<T>>>>;

/// An object that was destroyed may come back with another codec, while handles with the old one exist.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ObjectKey {
    pub(super) scope: String,
    pub(super) name: String,
    codec: String,
}

impl ObjectKey {
    pub(super) fn new(scope: &str, name: &str, codec: &str) -> Self {
        Self {
            scope: scope.to_owned(),
            name: name.to_owned(),
            codec: format::canonical_codec(codec).to_owned(),
        }
    }

    fn has_name_of(&self, other: &Self) -> bool {
        self.scope == other.scope && self.name == other.name
    }
}

pub(super) struct Registry<T: SharedState>(Mutex<Slots<T>>);

struct Slots<T: SharedState> {
    by_key: BTreeMap<ObjectKey, Slot<T>>,
    /// How many the last pruning has left. The next one comes at twice as many, so its cost for each object is constant.
    kept: usize,
}

impl<T: SharedState> Default for Registry<T> {
    fn default() -> Self {
        Self(Mutex::new(Slots { by_key: BTreeMap::new(), kept: 0 }))
    }
}

impl<T: SharedState> Registry<T> {
    /// A new handle of an object. `open` is called unless it is open.
    pub(super) async fn handle<F: Future<Output = Result<Arc<T>>>>(
        &self,
        key: &ObjectKey,
        client: &ClientContext,
        open: impl Fn() -> F,
    ) -> Result<Arc<Handle<T>>> {
        loop {
            let slot = self.0.lock().slot(key)?;
            let opening = || async { open().await.map(|shared| OpenObject::new(shared, client)) };
            // Otherwise its last handle was released meanwhile.
            if let Some(handle) = slot.get_or_try_init(opening).await?.handle() {
                return Ok(handle);
            }
        }
    }

    /// Forgets the objects that nobody needs, with all that they hold.
    pub(super) fn prune(&self) {
        self.0.lock().prune();
    }

    /// The open objects, in the order of their names.
    pub(super) fn list(&self) -> Vec<(ObjectKey, Arc<T>)> {
        let slots = self.0.lock();
        let objects = slots.by_key.iter().filter_map(|(key, slot)| Some((key, open_in(slot)?)));
        let mut objects: Vec<_> = objects.map(|(key, object)| (key.clone(), object.shared.clone())).collect();
        objects.dedup_by(|(one, _), (other, _)| one.has_name_of(other));
        objects
    }

    /// What is open under a name, with any codec.
    pub(super) fn named(&self, scope: &str, name: &str) -> Vec<Arc<T>> {
        let key = ObjectKey::new(scope, name, "");
        let slots = self.0.lock();
        let named = slots.by_key.range(&key..).take_while(|(other, _)| other.has_name_of(&key));
        named.filter_map(|(_, slot)| Some(open_in(slot)?.shared.clone())).collect()
    }

    pub(super) async fn close(&self, key: &ObjectKey) {
        let slot = self.0.lock().by_key.remove(key);
        if let Some(object) = slot.as_ref().and_then(|slot| slot.get()) {
            object.close().await;
        }
    }

    /// All close at the same time, because each may wait for a whole timeout while the engine is away.
    pub(super) async fn close_all(&self) {
        let objects = self.take_all();
        join_all(objects.iter().map(|object| object.close())).await;
    }

    /// The later ones stay usable for the handlers that an earlier one drains.
    pub(super) async fn close_one_by_one(&self) {
        for object in self.take_all() {
            object.close().await;
        }
    }

    fn take_all(&self) -> Vec<Arc<OpenObject<T>>> {
        let slots = std::mem::take(&mut self.0.lock().by_key);
        slots.values().filter_map(|slot| slot.get().cloned()).collect()
    }

    #[cfg(test)]
    pub(super) fn len(&self) -> usize {
        self.0.lock().by_key.len()
    }
}

fn open_in<T: SharedState>(slot: &Slot<T>) -> Option<&Arc<OpenObject<T>>> {
    slot.get().filter(|object| !object.is_closed())
}

/// Whether its object is being opened, or has users.
fn is_in_use<T: SharedState>(slot: &Slot<T>) -> bool {
    Arc::strong_count(slot) > 1 || open_in(slot).is_some_and(|object| object.is_in_use())
}

impl<T: SharedState> Slots<T> {
    fn slot(&mut self, key: &ObjectKey) -> Result<Slot<T>> {
        if let Some(slot) = self.by_key.get(key).filter(|slot| !slot.initialized() || open_in(slot).is_some())
        {
            return Ok(slot.clone());
        }
        self.check_other_codecs(key)?;
        if self.by_key.len() >= 2 * self.kept {
            self.prune();
        }
        let slot = Slot::default();
        self.by_key.insert(key.clone(), slot.clone());
        Ok(slot)
    }

    /// Forgets what is open under this name without users. A second codec is refused here while the engine has no object to refuse it by.
    fn check_other_codecs(&mut self, key: &ObjectKey) -> Result<()> {
        let from = ObjectKey::new(&key.scope, &key.name, "");
        let mut unused = Vec::new();
        for (other, slot) in self.by_key.range(from..).take_while(|(other, _)| other.has_name_of(key)) {
            if !is_in_use(slot) {
                unused.push(other.clone());
            } else if open_in(slot).is_some_and(|object| !object.shared.has_existed()) {
                return Err(differs(
                    T::KIND,
                    [("codec", other.codec.clone())],
                    [("codec", key.codec.clone())],
                ));
            }
        }
        for other in &unused {
            self.by_key.remove(other);
        }
        Ok(())
    }

    fn prune(&mut self) {
        let is_worth_keeping = |object: &Arc<OpenObject<T>>| object.shared.is_worth_keeping();
        self.by_key.retain(|_, slot| is_in_use(slot) || open_in(slot).is_some_and(is_worth_keeping));
        self.kept = self.by_key.len();
    }
}

/// An option's name and its value, as an error says them.
type Listed = (&'static str, String);

/// The error for an object that is open with other options than it is wanted: it names those that differ.
pub(super) fn differs<const N: usize>(kind: &str, open: [Listed; N], wanted: [Listed; N]) -> Error {
    let pairs = open.iter().zip(&wanted).filter(|(open, wanted)| open != wanted);
    let differ: Vec<String> =
        pairs.map(|((name, open), (_, wanted))| format!("with {name}={open}, not {wanted}")).collect();
    let message = format!("the {kind} is open {}; close it first or ask for the same", differ.join(" and "));
    Error::invalid(message)
}
