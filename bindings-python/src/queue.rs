//! The completion queue of one event loop, and the way of a call: polled once where it is made, then, if it has to
//! wait, on the core's threads, whose answers come back through the queue.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use ponos::Result;
use ponos_bindings_core::waited::Waited;
use ponos_bindings_core::watched::Watched;
use ponos_bindings_core::{Held, Inside, OPERATIONS_ADDING_WORK, Object, Plain, Submitted, pause, place};
use pyo3::gc::{PyTraverseError, PyVisit};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyDict, PyWeakrefMethods, PyWeakrefReference};

use crate::codec::{Codec, Made};
use crate::errors::raised;
use crate::exit::{has_shut_down, into_python};
use crate::plain::{Handle, shown};

/// Where finished calls wait for an event loop.
#[pyclass(frozen, weakref, module = "ponos")]
pub(crate) struct Queue {
    owner: Py<PyWeakrefReference>,
    open: Held<Watched<Py<Pending>>>,
}

#[pymethods]
impl Queue {
    #[new]
    fn new(owner: &Bound<'_, PyAny>) -> PyResult<Self> {
        let owner = PyWeakrefReference::new(owner)?.unbind();
        Ok(Self { owner, open: Held::new(Watched::new()?) })
    }

    /// What the loop has to watch: readable when something waits.
    fn fileno(&self) -> PyResult<i32> {
        Ok(self.open.get().map_err(raised)?.fd())
    }

    /// Settles what has finished; to be called when `fileno` is readable.
    fn drain(&self, py: Python<'_>) -> PyResult<()> {
        let Ok(_inside) = Inside::begin() else { return Ok(()) };
        for (_, waiting, result) in self.open.get().map_err(raised)?.drain() {
            let settled = waiting.map_or(Ok(()), |waiting| waiting.get().settle(py, result));
            settled.unwrap_or_else(|error| error.write_unraisable(py, None));
        }
        Ok(())
    }

    /// Cancels what is in flight and takes nothing more: the loop is gone.
    fn close(&self) {
        drop(self.open.get().map(Watched::close));
    }

    fn __traverse__(&self, visit: PyVisit<'_>) -> Result<(), PyTraverseError> {
        self.open.get().map_or(Ok(()), |open| open.calls.visit(|waiting| visit.call(waiting)))
    }
}

impl Pending {
    fn settle(&self, py: Python<'_>, result: Result<Plain>) -> PyResult<()> {
        let future = self.future.bind(py);
        if future.call_method0(intern!(py, "done"))?.is_truthy()? {
            return Ok(());
        }
        match result.map_err(raised).and_then(|answer| shown(py, answer, &self.codec)) {
            Ok(object) => future.call_method1(intern!(py, "set_result"), (object,))?,
            Err(error) => future.call_method1(intern!(py, "set_exception"), (error.into_value(py),))?,
        };
        Ok(())
    }
}

/// One of asyncio, or an `AsyncResult` of gevent.
type Future = Py<PyAny>;

/// A call in flight: `future` gets its result.
#[pyclass(frozen, module = "ponos")]
pub(crate) struct Pending {
    #[pyo3(get)]
    future: Future,
    queue: Py<Queue>,
    codec: Arc<Codec>,
    call: u64,
}

#[pymethods]
impl Pending {
    /// A task that is forgotten while it waits is a cycle: task, frame, this, future, task.
    fn __traverse__(&self, visit: PyVisit<'_>) -> Result<(), PyTraverseError> {
        visit.call(&self.future)?;
        visit.call(&self.queue)
    }

    /// Ends the call; a write may still be applied.
    fn cancel(&self) {
        drop(self.queue.get().open.get().map(|open| open.calls.forget(self.call)));
    }
}

/// The queue of the loop that called last on a thread.
struct LastQueue(Option<Py<Queue>>);

impl Drop for LastQueue {
    fn drop(&mut self) {
        // While a greenlet waits in a call, pyo3 takes its thread for attached. It would free the queue after the interpreter's end.
        if has_shut_down() {
            std::mem::forget(self.0.take());
        }
    }
}

thread_local! {
    static LAST: RefCell<LastQueue> = const { RefCell::new(LastQueue(None)) };
}

/// Does an operation: gives its answer, or a [`Pending`] if it has to wait and is not to do so here. A thread without an event loop
/// has nothing else to do, and waits.
pub(crate) fn ask<'py>(py: Python<'py>, of: &Handle, op: &str, args: Vec<Plain>) -> Made<'py> {
    static RUNNING: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    let on = of.object.get().map_err(|error| raised(place(error, of.object.read(), op)))?;
    let running = (!of.waits).then(|| RUNNING.import(py, "asyncio", "_get_running_loop")?.call0());
    let Some(running) = running.transpose()?.filter(|running| !running.is_none()) else {
        return match gevent_waiter(py)? {
            Some(waiter) => wait_in_greenlet(&waiter, of, on, op, args),
            None => shown(py, wait(py, on, op, args)?.map_err(raised)?, &of.codec),
        };
    };
    // As a whole: the core, too, is not to be met while it is being shut down.
    into_python(py, || {
        begin(queue_of(py, &running)?.bind(py), of, on, op, args, || future_of(py, &running, op))
    })
}

/// Gives the answer of an operation, or a [`Pending`] that this queue settles.
fn begin<'py>(
    queue: &Bound<'py, Queue>,
    of: &Handle,
    on: &Object,
    op: &str,
    args: Vec<Plain>,
    new_future: impl FnOnce() -> Made<'py>,
) -> Made<'py> {
    let py = queue.py();
    let calls = &queue.get().open.get().map_err(raised)?.calls;
    match calls.begin(on, op, args) {
        (_, Submitted::Ready(result)) => shown(py, result.map_err(raised)?, &of.codec),
        (call, Submitted::Pending(cancel)) => {
            let future = new_future()?.unbind();
            let codec = of.codec.clone();
            let queue = queue.clone().unbind();
            let pending = Py::new(py, Pending { future, queue, codec, call })?;
            calls.wait(call, cancel, pending.clone_ref(py));
            Ok(pending.into_bound(py).into_any())
        }
    }
}

/// The `Waiter` of `greenlets.py`, if the caller shares its thread with other greenlets.
fn gevent_waiter(py: Python<'_>) -> PyResult<Option<Bound<'_, PyAny>>> {
    static MODULES: PyOnceLock<Py<PyDict>> = PyOnceLock::new();
    static WAITER: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    // Each call looks, because a program may patch at any time. Without gevent, this is all that it costs.
    if !MODULES.import(py, "sys", "modules")?.contains(intern!(py, "gevent.monkey"))? {
        return Ok(None);
    }
    let Ok(_inside) = Inside::begin() else { return Ok(None) };
    let waiter = WAITER.import(py, "ponos.greenlets", "current_waiter")?.call0()?;
    Ok(Some(waiter).filter(|waiter| !waiter.is_none()))
}

/// Does an operation, and lets the other greenlets run until its answer is there.
fn wait_in_greenlet<'py>(
    waiter: &Bound<'py, PyAny>,
    of: &Handle,
    on: &Object,
    op: &str,
    args: Vec<Plain>,
) -> Made<'py> {
    let py = waiter.py();
    let answer = into_python(py, || {
        let queue = waiter.getattr(intern!(py, "queue"))?.cast_into::<Queue>()?;
        begin(&queue, of, on, op, args, || waiter.call_method0(intern!(py, "create_future")))
    })?;
    if !answer.is_instance_of::<Pending>() {
        return Ok(answer);
    }
    // Not in `into_python`, or the end of the process would wait for this greenlet. It is on the main thread, which nobody unwinds.
    waiter.call_method1(intern!(py, "wait"), (answer,))
}

/// The future of a call. The end of an event loop waits for one that gives a pool work.
fn future_of<'py>(py: Python<'py>, running: &Bound<'py, PyAny>, op: &str) -> Made<'py> {
    static ADDING: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    if OPERATIONS_ADDING_WORK.contains(&op) {
        return ADDING.import(py, "ponos.adding", "AddingFuture")?.call0();
    }
    running.call_method0(intern!(py, "create_future"))
}

/// How often a waiting call looks for signals, such as Ctrl-C.
const SIGNALS: Duration = Duration::from_millis(100);

/// Does an operation and waits for its answer, also if an event loop runs on this thread.
fn wait(py: Python<'_>, on: &Object, op: &str, args: Vec<Plain>) -> PyResult<Result<Plain>> {
    let call = match py.detach(|| Waited::begin(on, op, args)) {
        Ok(result) => return Ok(result),
        Err(call) => call,
    };
    loop {
        if let Some(result) = py.detach(|| call.look(SIGNALS)) {
            return Ok(result);
        }
        py.check_signals().inspect_err(|_| call.cancel())?;
    }
}

/// The queue of the running loop.
fn queue_of(py: Python<'_>, running: &Bound<'_, PyAny>) -> PyResult<Py<Queue>> {
    static QUEUE: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    let last = LAST.with_borrow(|last| last.0.as_ref().map(|queue| queue.clone_ref(py)));
    // Not after a fork, even if the loop runs on in the child.
    let last = last.filter(|queue| queue.get().open.get().is_ok());
    let is_its = |queue: &Queue| queue.owner.bind(py).upgrade().is_some_and(|owner| owner.is(running));
    if let Some(queue) = last.filter(|queue| is_its(queue.get())) {
        return Ok(queue);
    }
    let queue = QUEUE.import(py, "ponos.runtime", "queue_of")?.call1((running,))?;
    let queue = queue.cast_into::<Queue>()?.unbind();
    drop(LAST.replace(LastQueue(Some(queue.clone_ref(py)))));
    Ok(queue)
}

/// Whether whoever has things at hand is to let the running loop have its turn before it takes the next one.
#[pyfunction]
pub(crate) fn is_due() -> bool {
    pause::is_due()
}
