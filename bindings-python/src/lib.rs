//! The native half of the Python package `ponos`: values of Python become plain ones of `ponos-bindings-core`, and
//! answers become Python's. What users see and read is in `python/ponos`.

mod codec;
mod data;
mod errors;
mod exit;
mod handle;
mod log;
mod plain;
mod queue;

use pyo3::prelude::*;

#[pymodule(gil_used = false)]
mod _ponos {
    use pyo3::prelude::*;

    /// Errors speak Python.
    #[pymodule_init]
    fn init(_module: &Bound<'_, PyModule>) -> PyResult<()> {
        ponos_bindings_core::speak(ponos_bindings_core::Language::Python);
        // Other threads run Python while one that has called is blocked.
        ponos_bindings_core::blocking::block_by(|wait| Python::attach(|py| py.detach(wait)));
        Ok(())
    }

    #[pymodule_export]
    use super::{
        codec::Value, data::Event, data::Merged, data::StreamEvent, exit::process_generation, exit::shutdown,
        log::Logger, plain::Delivery, plain::Handle, queue::Pending, queue::Queue, queue::is_due,
    };
}
