//! The end of the process, for threads that run on until it comes.
//!
//! When the interpreter is finalized, it ends each daemon thread where that next asks for the GIL, by unwinding its
//! stack. If that is in Python code which a function of ours has called, the unwinding meets a Rust frame, and the
//! process aborts. So such calls are counted; at the end no new ones begin, and the last ones are waited for.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ponos_bindings_core::runtime::{self, Inside};
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;

static HAS_SHUT_DOWN: AtomicBool = AtomicBool::new(false);

/// Whether the interpreter may be gone.
pub(crate) fn has_shut_down() -> bool {
    HAS_SHUT_DOWN.load(Ordering::Relaxed)
}

/// Makes a call that runs Python code, unless the process is ending: that is a `ClosedError`.
pub(crate) fn into_python<T>(py: Python<'_>, call: impl FnOnce() -> PyResult<T>) -> PyResult<T> {
    static ENDING: PyOnceLock<Py<PyAny>> = PyOnceLock::new();
    let Ok(_inside) = Inside::begin() else {
        // Made beforehand: to make one is a call that runs Python code.
        return Err(PyErr::from_value(ENDING.import(py, "ponos.runtime", "ENDING")?.clone()));
    };
    call()
}

/// Ends the runtime, with calls in flight, within `seconds`.
#[pyfunction]
pub(crate) fn shutdown(py: Python<'_>, seconds: f64) {
    HAS_SHUT_DOWN.store(true, Ordering::Relaxed);
    py.detach(|| runtime::shutdown(Duration::from_secs_f64(seconds)));
}

/// A number that changes in the child of a fork, also if that runs none of Python's hooks.
#[pyfunction]
pub(crate) fn process_generation() -> u64 {
    runtime::process_generation()
}
