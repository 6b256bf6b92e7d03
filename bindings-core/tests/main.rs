//! Integration tests of the runtime under the bindings.

mod fork;
mod shutdown;
