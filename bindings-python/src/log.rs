//! Passes the log records of the core to a function of Python.

use ponos_bindings_core::log::{Forwarder, Record};
use pyo3::prelude::*;

type Row = (&'static str, &'static str, String);

fn rows(records: Vec<Record>) -> Vec<Row> {
    records.into_iter().map(|Record { level, target, message }| (level, target, message)).collect()
}

/// Calls `write` with the records up to a level, on a thread that exists only while there are some.
#[pyclass(frozen, module = "ponos._ponos")]
pub(crate) struct Logger(Forwarder);

#[pymethods]
impl Logger {
    #[new]
    fn new(level: &str, write: Py<PyAny>) -> PyResult<Self> {
        let forwarder = Forwarder::start(level, move |records| {
            Python::attach(|py| {
                if let Err(error) = write.call1(py, (rows(records),)) {
                    error.write_unraisable(py, None);
                }
            });
        });
        forwarder.map(Self).map_err(crate::errors::raised)
    }

    /// Ends it, and returns the records that were not written.
    #[pyo3(signature = () -> "list[tuple[str, str, str]]")]
    fn close(&self) -> Vec<Row> {
        rows(self.0.stop())
    }
}
