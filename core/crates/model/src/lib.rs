//! The pure heart of Ponos: protocols as plain values and functions.
//!
//! Nothing here is async, reads a clock, draws a random number or does I/O. Time and chance come in as
//! arguments and what has to be done goes out as data, so every rule can be tested in microseconds.
//!
//! The primitives here are [`map`] and [`stream`]. The other modules are what several primitives use.
//! The pool and the ring have the crates `ponos-pool-model` and `ponos-ring-model`.

pub mod alarm;
pub mod backoff;
pub mod clock;
pub mod error;
pub mod format;
pub mod handler;
pub mod hash;
pub mod limits;
pub mod map;
pub mod name;
pub mod number;
pub mod op_id;
pub mod parts;
pub mod policy;
pub mod samples;
pub mod store_time;
pub mod stream;
pub mod topology;
pub mod why;

/// Implements the traits of serde for a type that has bytes of its own, from the functions that give and read those.
#[cfg(feature = "serde")]
#[doc(hidden)]
#[macro_export]
macro_rules! serde_as_bytes {
    ($type:ty, $encode:expr, $decode:expr) => {
        impl serde::Serialize for $type {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_bytes(&$encode(self))
            }
        }

        impl<'de> serde::Deserialize<'de> for $type {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let bytes = <bytes::Bytes as serde::Deserialize>::deserialize(deserializer)?;
                $decode(bytes).ok_or_else(|| serde::de::Error::custom(stringify!($type)))
            }
        }
    };
}
