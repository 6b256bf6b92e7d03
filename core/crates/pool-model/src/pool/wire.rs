//! The encoding of everything that the scripts read or write: fields of fixed width, as Lua's `struct` has them.
//!
//! | Rust | `struct` |
//! |---|---|
//! | `bool`, `u8`, an enum without data | `B` |
//! | `u32`, `u64` | `I4`, `I8`, big-endian, so that numbers sort as bytes |
//! | `SmolStr`, `Bytes` | `I2c0`, `I4c0` |
//! | `Vec` | `I4`, then the items |
//! | `Option`, only as the last field | the value, or nothing |
//!
//! Readers ignore bytes after the last field, so a record can grow.

use bytes::{Buf, BufMut, Bytes};
use smol_str::SmolStr;

/// The layouts of single fields.
pub(super) mod layout {
    pub(crate) const BYTE: &str = "B";
    pub(crate) const U16: &str = "I2";
    pub(crate) const U32: &str = "I4";
    pub(crate) const U64: &str = "I8";
    pub(crate) const NAME: &str = "I2c0";
    pub(crate) const BLOB: &str = "I4c0";
    pub(crate) const WORKER: &str = "c8";
}

/// A value with this encoding.
pub trait Wire: Sized {
    /// For an enum, the name and the tag of each variant.
    const TAGS: &[(&str, u8)] = &[];

    /// Appends the value.
    fn write(&self, out: &mut Vec<u8>);
    /// Takes a value from the front.
    fn read(from: &mut Bytes) -> Option<Self>;

    /// Its format for Lua's `struct`. A list gives its length and then `*`, because no field behind it has a fixed place.
    #[must_use]
    fn layout() -> String {
        String::new()
    }

    /// The name and the layout of each field of a struct, or of each variant's value.
    #[must_use]
    fn fields() -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// The value as bytes.
    fn encode(&self) -> Bytes {
        const SMALL_RECORD_BYTES: usize = 256;
        let mut out = Vec::with_capacity(SMALL_RECORD_BYTES);
        self.write(&mut out);
        // Shrinking a small buffer would leave a fragment on the heap each time.
        if out.len() <= SMALL_RECORD_BYTES {
            Bytes::copy_from_slice(&out)
        } else {
            out.into_boxed_slice().into()
        }
    }

    /// The value at the front of these bytes.
    #[must_use]
    fn decode(mut bytes: Bytes) -> Option<Self> {
        Self::read(&mut bytes)
    }
}

/// The numbers of a script have 53 bits, so it takes the id of a worker as bytes.
pub(super) fn field_layout<T: Wire>(type_name: &str) -> String {
    if type_name == "WorkerId" { layout::WORKER.to_owned() } else { T::layout() }
}

/// Defines structs that are encoded as their fields, in order.
macro_rules! structs {
    ($($(#[$meta:meta])* pub struct $name:ident { $($(#[$doc:meta])* pub $field:ident: $type:ty,)* })*) => {$(
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq, Default)]
        pub struct $name { $($(#[$doc])* pub $field: $type,)* }

        impl $crate::pool::wire::Wire for $name {
            fn write(&self, out: &mut Vec<u8>) {
                $($crate::pool::wire::Wire::write(&self.$field, out);)*
            }

            fn read(from: &mut bytes::Bytes) -> Option<Self> {
                Some(Self { $($field: $crate::pool::wire::Wire::read(from)?,)* })
            }

            fn layout() -> String {
                Self::fields().into_iter().map(|(_, layout)| layout).collect()
            }

            fn fields() -> Vec<(&'static str, String)> {
                vec![$((stringify!($field), $crate::pool::wire::field_layout::<$type>(stringify!($type))),)*]
            }
        }
    )*};
}

/// Defines an enum that is encoded as the number of its variant, and then that variant's value.
macro_rules! tagged {
    ($(#[$meta:meta])* pub enum $name:ident { $($(#[$doc:meta])* $variant:ident($type:ty) = $tag:literal,)* }) => {
        $(#[$meta])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum $name { $($(#[$doc])* $variant($type),)* }

        impl $crate::pool::wire::Wire for $name {
            const TAGS: &[(&str, u8)] = &[$((stringify!($variant), $tag),)*];

            fn fields() -> Vec<(&'static str, String)> {
                vec![$((stringify!($variant), $crate::pool::wire::field_layout::<$type>(stringify!($type))),)*]
            }

            fn write(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$variant(value) => {
                        out.push($tag);
                        $crate::pool::wire::Wire::write(value, out);
                    })*
                }
            }

            fn read(from: &mut bytes::Bytes) -> Option<Self> {
                match <u8 as $crate::pool::wire::Wire>::read(from)? {
                    $($tag => $crate::pool::wire::Wire::read(from).map(Self::$variant),)*
                    _ => None,
                }
            }
        }
    };
}

/// Encodes an enum without data as its discriminant.
macro_rules! codes {
    ($name:ident { $($variant:ident),* $(,)? }) => {
        impl $crate::pool::wire::Wire for $name {
            const TAGS: &[(&str, u8)] = &[$((stringify!($variant), Self::$variant as u8),)*];

            fn write(&self, out: &mut Vec<u8>) {
                out.push(*self as u8);
            }

            fn read(from: &mut bytes::Bytes) -> Option<Self> {
                let code = <u8 as $crate::pool::wire::Wire>::read(from)?;
                [$(Self::$variant),*].into_iter().find(|variant| *variant as u8 == code)
            }

            fn layout() -> String {
                $crate::pool::wire::layout::BYTE.to_owned()
            }
        }
    };
}

pub(super) use {codes, structs, tagged};

macro_rules! numbers {
    ($($type:ty: $put:ident, $get:ident, $layout:expr;)*) => {
        $(impl Wire for $type {
            fn write(&self, out: &mut Vec<u8>) {
                out.$put(*self);
            }

            fn read(from: &mut Bytes) -> Option<Self> {
                from.$get().ok()
            }

            fn layout() -> String {
                $layout.to_owned()
            }
        })*
    };
}

numbers! {
    u8: put_u8, try_get_u8, layout::BYTE;
    u32: put_u32, try_get_u32, layout::U32;
    u64: put_u64, try_get_u64, layout::U64;
}

impl Wire for () {
    fn write(&self, _: &mut Vec<u8>) {}

    fn read(_: &mut Bytes) -> Option<Self> {
        Some(())
    }
}

impl Wire for bool {
    fn layout() -> String {
        layout::BYTE.to_owned()
    }

    fn write(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        u8::read(from).map(|byte| byte == 1)
    }
}

impl Wire for SmolStr {
    fn layout() -> String {
        layout::NAME.to_owned()
    }

    fn write(&self, out: &mut Vec<u8>) {
        out.put_u16(self.len() as u16);
        out.put_slice(self.as_bytes());
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        let length = usize::from(from.try_get_u16().ok()?);
        let text = Self::new(std::str::from_utf8(from.get(..length)?).ok()?);
        from.advance(length);
        Some(text)
    }
}

impl Wire for Bytes {
    fn layout() -> String {
        layout::BLOB.to_owned()
    }

    fn write(&self, out: &mut Vec<u8>) {
        out.put_u32(self.len() as u32);
        out.put_slice(self);
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        let length = u32::read(from)? as usize;
        (length <= from.len()).then(|| from.split_to(length))
    }
}

impl<T: Wire> Wire for Vec<T> {
    fn layout() -> String {
        "I4*".to_owned()
    }

    fn write(&self, out: &mut Vec<u8>) {
        out.put_u32(self.len() as u32);
        self.iter().for_each(|item| item.write(out));
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        (0..u32::read(from)?).map(|_| T::read(from)).collect()
    }
}

impl<T: Wire> Wire for Box<T> {
    fn write(&self, out: &mut Vec<u8>) {
        (**self).write(out);
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        T::read(from).map(Self::new)
    }
}

impl<T: Wire> Wire for Option<T> {
    fn write(&self, out: &mut Vec<u8>) {
        self.iter().for_each(|value| value.write(out));
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        Some(T::read(from))
    }
}

impl<T: Wire, U: Wire> Wire for (T, U) {
    fn layout() -> String {
        T::layout() + &U::layout()
    }

    fn write(&self, out: &mut Vec<u8>) {
        self.0.write(out);
        self.1.write(out);
    }

    fn read(from: &mut Bytes) -> Option<Self> {
        Some((T::read(from)?, U::read(from)?))
    }
}
