//! The compact encoding of what only clients read: the options of a task, the rule of a schedule, and all of format 2.
//!
//! Numbers have seven bits a byte, lowest first, and a bit that says whether more follow; text and lists have their length
//! in front. Fields of a job that have their default value take no bytes. Any bytes can be read: if they were not written
//! here, the result is nothing.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use smol_str::SmolStr;

/// What can be written and read.
pub(super) trait Pack: Sized {
    /// Writes it behind what is there.
    fn pack(&self, out: &mut Vec<u8>);
    /// Reads it from the front.
    fn unpack(from: &mut &[u8]) -> Option<Self>;

    /// Whether it has its default value.
    fn is_default(&self, default: &Self) -> bool
    where
        Self: PartialEq,
    {
        self == default
    }
}

/// The bytes of a value.
pub(super) fn pack(value: &impl Pack) -> Vec<u8> {
    let mut out = Vec::new();
    value.pack(&mut out);
    out
}

/// The value of these bytes, after which only optional [extension fields](ponos_model::format) may follow.
pub(super) fn unpack<T: Pack>(mut bytes: &[u8]) -> Option<T> {
    let value = T::unpack(&mut bytes)?;
    ponos_model::format::skip_fields(bytes).is_ok().then_some(value)
}

/// A struct: its fields in this order.
macro_rules! fields {
    ($name:ty { $($field:tt),* $(,)? }) => {
        impl $crate::pool::pack::Pack for $name {
            fn pack(&self, out: &mut Vec<u8>) {
                $($crate::pool::pack::Pack::pack(&self.$field, out);)*
            }
            fn unpack(from: &mut &[u8]) -> Option<Self> {
                Some(Self { $($field: $crate::pool::pack::Pack::unpack(from)?),* })
            }
        }
    };
}

/// A struct whose fields mostly have their defaults: a number whose bits say which have not, and these, in this order. The lowest
/// bit is for the first field, so those that come first are to be the ones that are written most often.
macro_rules! sparse {
    ($name:ty { $($field:tt),* $(,)? }) => {
        impl $crate::pool::pack::Pack for $name {
            fn pack(&self, out: &mut Vec<u8>) {
                let usual = Self::default();
                let differ = [$(!$crate::pool::pack::Pack::is_default(&self.$field, &usual.$field)),*];
                let bits = differ.iter().rev().fold(0, |bits: u64, differs| bits << 1 | u64::from(*differs));
                $crate::pool::pack::Pack::pack(&bits, out);
                let mut differ = differ.into_iter();
                $(if differ.next() == Some(true) {
                    $crate::pool::pack::Pack::pack(&self.$field, out);
                })*
            }
            fn unpack(from: &mut &[u8]) -> Option<Self> {
                let (mut value, mut bits) = (Self::default(), <u64 as $crate::pool::pack::Pack>::unpack(from)?);
                $(
                    if bits & 1 == 1 {
                        value.$field = $crate::pool::pack::Pack::unpack(from)?;
                    }
                    bits >>= 1;
                )*
                (bits == 0).then_some(value)
            }
        }
    };
}

/// An enum: the number of its variant, and what that has.
macro_rules! variants {
    ($name:ty { $($number:literal => $variant:ident $(($($field:ident),*))?),* $(,)? }) => {
        impl $crate::pool::pack::Pack for $name {
            fn pack(&self, out: &mut Vec<u8>) {
                match self {
                    $(Self::$variant $(($($field),*))? => {
                        out.push($number);
                        $($($crate::pool::pack::Pack::pack($field, out);)*)?
                    })*
                }
            }
            fn unpack(from: &mut &[u8]) -> Option<Self> {
                let (number, rest) = from.split_first()?;
                *from = rest;
                match number {
                    $($number => {
                        $($(let $field = $crate::pool::pack::Pack::unpack(from)?;)*)?
                        Some(Self::$variant $(($($field),*))?)
                    })*
                    _ => None,
                }
            }
        }
    };
}

/// Lists of these.
macro_rules! lists {
    ($($type:ty),*) => {
        $(impl $crate::pool::pack::Pack for Vec<$type> {
            fn pack(&self, out: &mut Vec<u8>) {
                $crate::pool::pack::pack_all(self.iter(), out);
            }
            fn unpack(from: &mut &[u8]) -> Option<Self> {
                $crate::pool::pack::unpack_all(from)
            }
        })*
    };
}

pub(super) use {fields, lists, sparse, variants};

impl Pack for u64 {
    fn pack(&self, out: &mut Vec<u8>) {
        let mut left = *self;
        while left > 0x7f {
            out.push(left as u8 | 0x80);
            left >>= 7;
        }
        out.push(left as u8);
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        let mut number = 0;
        for index in 0..10 {
            let (byte, rest) = from.split_first()?;
            *from = rest;
            let part = Self::from(byte & 0x7f);
            if index == 9 && part > 1 {
                return None;
            }
            number |= part << (7 * index);
            if byte & 0x80 == 0 {
                return Some(number);
            }
        }
        None
    }
}

/// Numbers that are written as a longer one.
macro_rules! shorter {
    ($($type:ty),*) => {
        $(impl Pack for $type {
            fn pack(&self, out: &mut Vec<u8>) {
                u64::try_from(*self).unwrap_or(u64::MAX).pack(out);
            }
            fn unpack(from: &mut &[u8]) -> Option<Self> {
                u64::unpack(from)?.try_into().ok()
            }
        })*
    };
}

shorter!(u8, u32, usize);

impl Pack for bool {
    fn pack(&self, out: &mut Vec<u8>) {
        out.push(u8::from(*self));
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        match u8::unpack(from)? {
            0 => Some(false),
            1 => Some(true),
            _ => None,
        }
    }
}

impl Pack for Vec<u8> {
    fn pack(&self, out: &mut Vec<u8>) {
        self.len().pack(out);
        out.extend_from_slice(self);
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        unpack_bytes(from).map(<[u8]>::to_vec)
    }

    /// Without `memcmp`: with AVX-512 that is very slow for empty vectors, whose address is not mapped.
    fn is_default(&self, default: &Self) -> bool {
        self.len() == default.len() && self.iter().eq(default)
    }
}

impl Pack for String {
    fn pack(&self, out: &mut Vec<u8>) {
        self.len().pack(out);
        out.extend_from_slice(self.as_bytes());
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        Self::from_utf8(Vec::unpack(from)?).ok()
    }
}

impl Pack for SmolStr {
    fn pack(&self, out: &mut Vec<u8>) {
        self.len().pack(out);
        out.extend_from_slice(self.as_bytes());
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        std::str::from_utf8(unpack_bytes(from)?).ok().map(Self::new)
    }
}

lists!(String, SmolStr);

impl<T: Pack> Pack for Option<T> {
    fn pack(&self, out: &mut Vec<u8>) {
        self.is_some().pack(out);
        if let Some(value) = self {
            value.pack(out);
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        Some(if bool::unpack(from)? { Some(T::unpack(from)?) } else { None })
    }
}

impl<T: Pack, U: Pack> Pack for (T, U) {
    fn pack(&self, out: &mut Vec<u8>) {
        self.0.pack(out);
        self.1.pack(out);
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        Some((T::unpack(from)?, U::unpack(from)?))
    }
}

/// Bytes behind their length.
fn unpack_bytes<'a>(from: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::unpack(from)?;
    let (bytes, rest) = from.split_at_checked(length)?;
    *from = rest;
    Some(bytes)
}

/// Several of a kind: how many, and each.
pub(super) fn pack_all<'a, T: Pack + 'a>(all: impl ExactSizeIterator<Item = &'a T>, out: &mut Vec<u8>) {
    all.len().pack(out);
    all.for_each(|one| one.pack(out));
}

/// As many as it says.
pub(super) fn unpack_all<T: Pack, C: FromIterator<T>>(from: &mut &[u8]) -> Option<C> {
    let count = usize::unpack(from)?;
    // Each takes a byte at least: a number that is made up takes no memory.
    (count <= from.len()).then(|| (0..count).map(|_| T::unpack(from)).collect())?
}

impl<T: Pack + Ord> Pack for BTreeSet<T> {
    fn pack(&self, out: &mut Vec<u8>) {
        pack_all(self.iter(), out);
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        unpack_all(from)
    }
}

impl<T: Pack> Pack for VecDeque<T> {
    fn pack(&self, out: &mut Vec<u8>) {
        pack_all(self.iter(), out);
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        unpack_all(from)
    }
}

impl<K: Pack + Ord, V: Pack> Pack for BTreeMap<K, V> {
    fn pack(&self, out: &mut Vec<u8>) {
        self.len().pack(out);
        for (key, value) in self {
            key.pack(out);
            value.pack(out);
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        unpack_all(from)
    }
}
