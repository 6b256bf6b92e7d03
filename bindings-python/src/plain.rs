//! What crosses to and from Python: plain values, what a program holds of the core, and what readers and sinks give.

use std::sync::Arc;
use std::time::Duration;

use ponos::Bytes;
use ponos::stream::{Gap, Item, Merged as MergedItem};
use ponos_bindings_core::items::{Given, Kept};
use ponos_bindings_core::{Held, Object, Plain, api};
use pyo3::IntoPyObjectExt as _;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{
    PyBool, PyByteArray, PyBytes, PyDateTime, PyDelta, PyFloat, PyInt, PyList, PyMapping, PyMemoryView,
    PyString, PyTuple,
};

use crate::codec::{Codec, Made, Value};
use crate::data::{Event, Merged, StreamEvent};
use crate::errors::raised;

/// A client, map, snapshot, watcher, stream, sink or reader; or nothing, for what is done on no object.
#[pyclass(frozen, subclass, generic, module = "ponos")]
pub(crate) struct Handle {
    pub(crate) object: Held<Object>,
    pub(crate) codec: Arc<Codec>,
    /// Whether calls on it wait for their answers.
    pub(crate) waits: bool,
}

impl Handle {
    pub(crate) fn new(object: Object, codec: Arc<Codec>) -> Self {
        Self { object: Held::new(object), waits: codec.waits, codec }
    }
}

pub(crate) fn list<'py>(values: impl Iterator<Item = Bound<'py, PyAny>>, deep: u8) -> PyResult<Vec<Plain>> {
    // `collect` into a `Result` does not know the length, and would allocate several times.
    let mut list = Vec::with_capacity(values.size_hint().0);
    for value in values {
        list.push(given(&value, deep)?);
    }
    Ok(list)
}

/// A value from Python, also a thing of the core or what it gave. Bytes are copied, because no thread of the core may touch a Python object.
/// What is in more than `deep` others means nothing anywhere.
pub(crate) fn given(value: &Bound<'_, PyAny>, deep: u8) -> PyResult<Plain> {
    let Some(deep) = deep.checked_sub(1) else { return Ok(Plain::Other("something that deep".into())) };
    Ok(if value.is_none() || value.is(value.py().Ellipsis()) {
        Plain::Nil
    } else if let Ok(text) = value.cast::<PyString>() {
        Plain::Text(text.to_str()?.to_owned().into())
    } else if let Ok(bytes) = value.cast::<PyBytes>() {
        Plain::Bytes(Bytes::copy_from_slice(bytes.as_bytes()))
    } else if let Ok(flag) = value.cast::<PyBool>() {
        Plain::Bool(flag.is_true())
    } else if value.is_instance_of::<PyInt>() {
        let number = value.extract::<i64>().map(i128::from).or_else(|_| value.extract::<i128>());
        // What has still more bits is more than any place takes, and is refused by its digits.
        let digits = || value.str().map_or_else(|_| "a longer number".into(), |digits| digits.to_string());
        number.map_or_else(|_| Plain::Large(digits()), Plain::Int)
    } else if let Ok(number) = value.cast::<PyFloat>() {
        Plain::Float(number.value())
    } else if let Ok(values) = value.cast_exact::<PyList>() {
        Plain::List(list(values.iter(), deep)?)
    } else if value.is_instance_of::<PyList>() || value.is_instance_of::<PyTuple>() {
        Plain::List(list(value.extract::<Vec<_>>()?.into_iter(), deep)?)
    } else if value.is_instance_of::<PyByteArray>() || value.is_instance_of::<PyMemoryView>() {
        Plain::Bytes(Bytes::from(PyByteArray::from(value)?.to_vec()))
    } else if value.is_instance_of::<PyDelta>() {
        Plain::Span(value.call_method0("total_seconds")?.extract::<f64>()? * 1e3)
    } else if value.is_instance_of::<PyDateTime>() && !value.call_method0("utcoffset")?.is_none() {
        // To the microsecond, as it was given. Nothing here is older than 1970.
        let seconds: f64 = value.call_method0("timestamp")?.extract()?;
        Plain::Time((seconds * 1e6).round() as u64 / 1_000)
    } else if let Ok(handle) = value.cast::<Handle>() {
        Plain::Object(handle.get().object.get().map_err(raised)?.clone())
    } else if let Ok(delivery) = value.cast::<Delivery>() {
        delivery.get().given.read().ticket().into()
    } else if let Ok(fields) = value.cast::<PyMapping>()
        && let Ok(fields) = fields.items()?.extract::<Vec<(String, Bound<'_, PyAny>)>>()
    {
        let field = |(name, value)| Ok((name, given(&value, deep)?));
        Plain::Record(fields.into_iter().map(field).collect::<PyResult<_>>()?)
    } else {
        Plain::Other(value.repr().map_or_else(|_| value.get_type().to_string(), |shown| shown.to_string()))
    })
}

/// A plain value for Python; `codec` is that of the map it comes from.
pub(crate) fn shown<'py>(py: Python<'py>, plain: Plain, codec: &Arc<Codec>) -> Made<'py> {
    match plain {
        Plain::Bool(flag) => flag.into_bound_py_any(py),
        Plain::Int(number) if number < 0 => (number as i64).into_bound_py_any(py),
        Plain::Int(number) => (number as u64).into_bound_py_any(py),
        Plain::Count(number) => number.into_bound_py_any(py),
        Plain::Float(number) => number.into_bound_py_any(py),
        Plain::Time(ms) => Duration::from_millis(ms).as_secs_f64().into_bound_py_any(py),
        Plain::Text(text) => text.into_bound_py_any(py),
        Plain::Bytes(bytes) => Ok(PyBytes::new(py, &bytes).into_any()),
        Plain::Value(bytes, shape) => Value::new(bytes, shape, codec.clone()).into_bound_py_any(py),
        Plain::List(list) => all(py, list, |each| shown(py, each, codec)),
        Plain::Object(object) => Handle::new(object, codec.clone()).into_bound_py_any(py),
        Plain::Events(events) => {
            all(py, events, |event| Event::new(api::Event(event), codec.clone()).into_bound_py_any(py))
        }
        Plain::Items(items) => all(py, items, |item| given_item(py, item, codec)),
        Plain::Merged(items) => all(py, items, |MergedItem { stream, late, item }| {
            let item = given_item(py, item.map(Given::from), &codec.parts[stream])?;
            Merged::new(stream, late, item.unbind()).into_bound_py_any(py)
        }),
        Plain::Entries(entries) => {
            all(py, entries, |(key, entry)| (&*key, codec.known(py, &key, &entry)?).into_bound_py_any(py))
        }
        _ => Ok(py.None().into_bound(py)),
    }
}

/// A list of what becomes of each.
fn all<'py, T>(py: Python<'py>, of: Vec<T>, each: impl Fn(T) -> Made<'py>) -> Made<'py> {
    of.into_iter().map(each).collect::<PyResult<Vec<_>>>()?.into_bound_py_any(py)
}

/// An item of a stream, whose codec this is.
fn given_item<'py>(py: Python<'py>, item: Item<Given>, codec: &Arc<Codec>) -> Made<'py> {
    static NEWS: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    let news = || NEWS.import(py, "ponos.records", "NEWS");
    let given = match item {
        Item::Event(given) => given,
        Item::Gap(Gap { first_missing, next, count }) => {
            return news()?.get_item(1)?.call1((first_missing.to_string(), next.to_string(), count));
        }
        _ => return news()?.get_item(0)?.call0(),
    };
    let event = StreamEvent::new(api::StreamEvent(Kept::Given(given.event().clone())), codec.clone());
    let Given::Delivery(given) = given else { return event.into_bound_py_any(py) };
    let delivery = PyClassInitializer::from(event).add_subclass(Delivery { given: Held::new(given) });
    Ok(Bound::new(py, delivery)?.into_any())
}

/// An event that a sink gave, to be answered once: with `ack`, `nack`, `term` or `ack_with`. Unanswered, it is delivered
/// again when its `ack_wait` is over. A copy of it for another process is an event: nobody can answer that.
#[pyclass(frozen, generic, extends = StreamEvent, module = "ponos")]
pub(crate) struct Delivery {
    pub(crate) given: Held<ponos::Delivery>,
}
