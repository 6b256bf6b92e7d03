//! What a program asks of what it holds: operations by name, and the hottest reads.

use std::sync::Arc;

use ponos::Entry;
use ponos_bindings_core::packed::DEEP;
use ponos_bindings_core::{Held, Object, caught, local, mistyped, place};
use pyo3::exceptions::PyKeyError;
use pyo3::prelude::*;
use pyo3::types::{PyString, PyTuple};

use crate::codec::{Codec, Made};
use crate::errors::raised;
use crate::plain::{self, Delivery, Handle};
use crate::queue;

/// What a codec has made of the value of a key, if there is one.
type Found<'py> = PyResult<Option<Bound<'py, PyAny>>>;

/// What is given by place.
type Args<'py> = Bound<'py, PyTuple>;

/// What should be text.
type Key<'py> = Bound<'py, PyAny>;

/// What decodes values, of one object or of each of several.
#[derive(FromPyObject)]
enum Reads {
    Each(Vec<Py<Handle>>),
    One { decode: Py<PyAny> },
}

impl Handle {
    fn find<'py>(&self, py: Python<'py>, key: &Key<'_>) -> Found<'py> {
        let object = self.object.read();
        let Ok(text) = key.cast::<PyString>() else {
            // The core would say the same, but these reads do not go through it.
            let wrong = mistyped("the key", "text", &plain::given(key, DEEP)?);
            return Err(raised(place(wrong, object, "map.get")));
        };
        let key = text.to_str()?;
        let seen = |entry: &Entry| self.codec.seen(py, key, entry).ok_or_else(|| entry.clone());
        // A panic as the exception that pyo3 makes of it would pass every `except Exception`.
        let find = || match object.look(key, seen) {
            None => Ok(None),
            Some(Ok(seen)) => Ok(Some(seen)),
            Some(Err(entry)) => self.codec.learn(py, key, &entry).map(Some),
        };
        caught(find).unwrap_or_else(|error| Err(raised(error)))
    }
}

#[pymethods]
impl Handle {
    /// The same as another, or on no object; with a codec if one is given, as of a map that was just opened, or with
    /// those of a list of streams, as of a reader that merges them. Calls wait for their answers if that is said, or if those of the
    /// other do.
    #[new]
    #[pyo3(signature = (of: "Handle[_V] | None" = None, *_rest, codec = None, waits = None))]
    fn again(of: Option<&Self>, _rest: &Args<'_>, codec: Option<Reads>, waits: Option<bool>) -> Self {
        let object = of.map(|of| of.object.read().clone()).unwrap_or_default();
        let first = || Arc::new(Codec { waits: waits.unwrap_or_default(), ..Codec::default() });
        let known = of.map_or_else(first, |of| of.codec.clone());
        let made = |decode, parts| Arc::new(Codec { decode, parts, waits: known.waits, ..Codec::default() });
        let codec = match codec {
            Some(Reads::Each(all)) => made(None, all.iter().map(|of| of.get().codec.clone()).collect()),
            Some(Reads::One { decode }) => made(Some(decode), Vec::new()),
            None => known,
        };
        Self { object: Held::new(object), waits: waits.unwrap_or(codec.waits), codec }
    }

    /// Does an operation: gives its answer, or a [`Pending`](queue::Pending) if it has to wait and is not to do so here.
    #[pyo3(name = "_ask", signature = (op, *args))]
    fn ask<'py>(&self, py: Python<'py>, op: &str, args: &Args<'py>) -> PyResult<Bound<'py, PyAny>> {
        let object = self.object.read();
        match local(object, op, plain::list(args.iter(), DEEP)?) {
            Ok(answer) => plain::shown(py, answer.map_err(raised)?, &self.codec),
            Err(args) => queue::ask(py, self, op, args),
        }
    }

    /// The value of `key` in the local copy, or `default`; of a list a list of its items, of a set a frozen set.
    ///
    /// Errors: those of the codec, if the bytes are not its own.
    /// Consistency: of a map, shows every write of this handle that has returned, and others' as they arrive;
    /// never a value past its deadline. Of a snapshot, what was there when it was taken.
    /// Cost: no round trip. Bytes are copied; what a codec made of them is kept until the entry changes. What you get is
    /// yours to change: it changes nothing here.
    ///
    ///     client = await ponos.open("memory://")
    ///     prices = await client.map("prices", codec=ponos.json)
    ///     assert prices.get("btc", 0) == 0
    ///     await prices.set("btc", 64_000)
    ///     assert prices["btc"] == prices.get("btc") == 64_000
    #[pyo3(signature = (key: "str", default: "_V | _T" = None, /) -> "_V | _T")]
    fn get<'py>(&self, py: Python<'py>, key: Key<'py>, default: Option<Key<'py>>) -> Found<'py> {
        Ok(self.find(py, &key)?.or(default))
    }

    /// As `get`; a `KeyError` if the key is absent.
    fn __getitem__<'py>(&self, py: Python<'py>, key: Key<'py>) -> Made<'py> {
        self.find(py, &key)?.ok_or_else(|| PyKeyError::new_err(key.unbind()))
    }

    fn __len__(&self) -> usize {
        self.object.read().keys()
    }

    fn __contains__(&self, key: &Bound<'_, PyAny>) -> PyResult<bool> {
        let Ok(key) = key.cast::<PyString>() else { return Ok(false) };
        Ok(self.object.read().look(key.to_str()?, |_| ()).is_some())
    }
}

#[pymethods]
impl Delivery {
    /// Asks its sink about it.
    #[pyo3(name = "_ask", signature = (op, *args))]
    fn ask<'py>(slf: &Bound<'py, Self>, op: &str, args: &Bound<'py, PyTuple>) -> Made<'py> {
        let given = slf.get().given.get().map_err(raised)?;
        let mut all = vec![given.ticket().into()];
        all.append(&mut plain::list(args.iter(), DEEP)?);
        let sink = Handle::new(Object::Sink(given.sink()), slf.as_super().get().codec().clone());
        queue::ask(slf.py(), &sink, op, all)
    }

    /// Whether that waits for the answer, as all of `ponos.sync` does.
    #[getter]
    #[pyo3(name = "_waits")]
    fn waits(slf: &Bound<'_, Self>) -> bool {
        slf.as_super().get().codec().waits
    }

    /// The name of its group, for traces.
    #[getter]
    #[pyo3(name = "_group")]
    fn group(&self) -> String {
        self.given.read().sink().group().to_owned()
    }

    /// How often it has been delivered, this time included.
    #[getter]
    fn count(&self) -> u32 {
        self.given.read().count()
    }
}
