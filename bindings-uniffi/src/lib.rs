//! The operations of Ponos as typed objects, records and errors, from which uniffi's generators make a language.

uniffi::setup_scaffolding!("ponos");
