//! @generated from bindings-core/src/api by `make generate`: what is given many at once. Most fields of most events are never
//! looked at, so each is made for Python when somebody does.

use std::sync::Arc;
use std::time::Duration;

use ponos::Shape;
use ponos_bindings_core::api;
use ponos_bindings_core::args::Word;
use pyo3::prelude::*;
use pyo3::types::{IntoPyDict, PyBytes, PyDict, PyType};

use crate::codec::{Codec, Packed, Value};
use crate::errors::raised;

/// A change of a map.
///
/// If the watcher was too slow, one event can stand for several changes of a key. Then `coalesced` is their number,
/// and `old` is the value before the first of them.
#[pyclass(frozen, generic, subclass, module = "ponos")]
pub(crate) struct Event {
    of: api::Event,
    codec: Arc<Codec>,
    value: Option<Value>,
    old: Option<Value>,
}

impl Event {
    pub(crate) fn new(of: api::Event, codec: Arc<Codec>) -> Self {
        let value = of.value().map(|it| Value::new(it, of.shape().unwrap_or_default(), codec.clone()));
        let old = of.old().map(|it| Value::new(it, of.old_shape().unwrap_or_default(), codec.clone()));
        Self { of, codec, value, old }
    }
}

#[pymethods]
impl Event {
    #[classattr]
    #[pyo3(name = "__match_args__")]
    const MATCHED: (&'static str, &'static str, &'static str) = ("kind", "key", "value");

    #[classattr]
    #[pyo3(name = "_names")]
    const NAMES: &'static str = "kind key value shape old revision coalesced reason";

    /// One that was copied, from what `__reduce__` gives.
    #[new]
    fn copied(packed: &[u8], decode: Option<Py<PyAny>>) -> PyResult<Self> {
        Ok(Self::new(api::Event::unpack(packed).map_err(raised)?, Arc::new(Codec::new(decode))))
    }

    fn __reduce__<'py>(&self, py: Python<'py>) -> (Bound<'py, PyType>, Packed<'py>) {
        (py.get_type::<Self>(), (PyBytes::new(py, &self.of.pack()), self.codec.decoder(py)))
    }

    /// Nobody can change it.
    const fn __copy__(slf: Py<Self>) -> Py<Self> {
        slf
    }

    /// What happened. After `synced` the watcher gets changes as they happen. `resynced` means that changes were missed,
    /// and that the events up to the next change are the difference.
    #[getter]
    fn kind(&self) -> &'static str {
        self.of.kind().word()
    }

    /// The key; nothing for events about the whole map.
    #[getter]
    fn key(&self) -> Option<&str> {
        self.of.key()
    }

    /// The new value of a `set`.
    #[getter]
    fn value<'py>(&self, py: Python<'py>) -> PyResult<Option<Bound<'py, PyAny>>> {
        self.value.as_ref().map(|value| value.decoded(py)).transpose()
    }

    /// Whether the new value is plain, a list or a set.
    #[getter]
    fn shape(&self) -> Option<&'static str> {
        self.of.shape().map(Word::word)
    }

    /// The value before the change, if it is known.
    #[getter]
    fn old<'py>(&self, py: Python<'py>) -> PyResult<Option<Bound<'py, PyAny>>> {
        self.old.as_ref().map(|value| value.decoded(py)).transpose()
    }

    /// The revision of the change.
    #[getter]
    fn revision(&self) -> u64 {
        self.of.revision()
    }

    /// How many changes the event stands for; 0 for `synced` and `resynced`.
    #[getter]
    fn coalesced(&self) -> u32 {
        self.of.coalesced()
    }

    /// Why the map was `resynced`.
    #[getter]
    fn reason(&self) -> Option<&'static str> {
        self.of.reason().map(Word::word)
    }
}

/// An event of a stream.
#[pyclass(frozen, generic, subclass, module = "ponos")]
pub(crate) struct StreamEvent {
    of: api::StreamEvent,
    codec: Arc<Codec>,
    value: Value,
}

impl StreamEvent {
    pub(crate) fn new(of: api::StreamEvent, codec: Arc<Codec>) -> Self {
        let value = Value::new(of.value(), Shape::Plain, codec.clone());
        Self { of, codec, value }
    }

    pub(crate) const fn codec(&self) -> &Arc<Codec> {
        &self.codec
    }
}

#[pymethods]
impl StreamEvent {
    #[classattr]
    #[pyo3(name = "__match_args__")]
    const MATCHED: (&'static str, &'static str) = ("topic", "value");

    #[classattr]
    #[pyo3(name = "_names")]
    const NAMES: &'static str = "id topic key headers value at";

    /// One that was copied, from what `__reduce__` gives.
    #[new]
    fn copied(packed: &[u8], decode: Option<Py<PyAny>>) -> PyResult<Self> {
        Ok(Self::new(api::StreamEvent::unpack(packed).map_err(raised)?, Arc::new(Codec::new(decode))))
    }

    fn __reduce__<'py>(&self, py: Python<'py>) -> (Bound<'py, PyType>, Packed<'py>) {
        (py.get_type::<Self>(), (PyBytes::new(py, &self.of.pack()), self.codec.decoder(py)))
    }

    /// Nobody can change it.
    const fn __copy__(slf: Py<Self>) -> Py<Self> {
        slf
    }

    /// `event`.
    #[classattr]
    #[pyo3(name = "kind")]
    const KIND: &'static str = "event";

    /// Its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for another event.
    #[getter]
    fn id(&self) -> String {
        self.of.id().to_string()
    }

    /// The topic that it was published to.
    #[getter]
    fn topic(&self) -> &str {
        self.of.topic()
    }

    /// The ordering key that it was published with.
    #[getter]
    fn key(&self) -> Option<&str> {
        self.of.key()
    }

    /// Names and values that were published with the payload.
    #[getter]
    fn headers<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        self.of.headers().firsts().map(|(name, value)| (name, PyBytes::new(py, value))).into_py_dict(py)
    }

    /// The payload, decoded by the codec of the stream.
    #[getter]
    fn value<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        self.value.decoded(py)
    }

    /// When it was published, by the engine's clock. For a delayed event, that is the end of its delay.
    #[getter]
    fn at(&self) -> f64 {
        Duration::from_millis(self.of.at()).as_secs_f64()
    }

    /// Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted. Each part has
    /// its own.
    #[getter]
    fn seq(&self) -> u64 {
        self.of.seq()
    }

    /// The payload as bytes.
    #[getter]
    fn payload<'py>(&self, py: Python<'py>) -> Bound<'py, PyBytes> {
        PyBytes::new(py, &self.of.payload())
    }
}

/// What a stream gives, as Python has it.
type Item = Py<PyAny>;

/// An item of one of several streams.
#[pyclass(frozen, generic, get_all, module = "ponos")]
pub(crate) struct Merged {
    /// The number of its stream, in the order in which the streams were given, from 0.
    stream: usize,
    /// Whether it came too late: an event that belongs after it was already returned.
    late: bool,
    /// The item.
    item: Item,
}

#[pymethods]
impl Merged {
    #[classattr]
    #[pyo3(name = "__match_args__")]
    const MATCHED: (&'static str, &'static str) = ("stream", "item");

    #[classattr]
    #[pyo3(name = "_names")]
    const NAMES: &'static str = "stream late item";

    #[new]
    pub(crate) const fn new(stream: usize, late: bool, item: Item) -> Self {
        Self { stream, late, item }
    }

    fn __getnewargs__(&self, py: Python<'_>) -> (usize, bool, Item) {
        (self.stream, self.late, self.item.clone_ref(py))
    }
}
