//! What the packed form is made of: the byte in front of each value, and the heads of events and items; and the limits that all
//! languages share.
//!
//! `tools/generate/apigen` reads this file, so that what packs and reads in Go, Node and Kotlin always has the same numbers in the same places.

/// Nothing.
pub const NIL: u8 = 0;
/// A flag that is not set.
pub const FALSE: u8 = 1;
/// A flag that is set.
pub const TRUE: u8 = 2;
/// Eight bytes: a whole number.
pub const WHOLE: u8 = 3;
/// Eight bytes: a float.
pub const FLOAT: u8 = 4;
/// A length and that many bytes of text.
pub const TEXT: u8 = 5;
/// A length and that many bytes.
pub const BYTES: u8 = 6;
/// Among answers, a length and that many bytes: events, entries or items.
pub const MANY: u8 = 7;
/// Among arguments, eight bytes: a whole number without a sign.
pub const UNSIGNED: u8 = 7;
/// A shape, a length and that many bytes: a value.
pub const VALUE: u8 = 8;
/// A number of values, and those.
pub const LIST: u8 = 9;
/// Eight bytes: an object.
pub const OBJECT: u8 = 10;
/// Among arguments, a number of fields, and those: each its name as text and its value.
pub const RECORD: u8 = 11;
/// Among answers, eight bytes: a small whole number, which has no need of 64 bits.
pub const COUNT: u8 = 12;
/// Eight bytes: a moment, in milliseconds since 1970.
pub const TIME: u8 = 13;
/// Among arguments, a length and that many bytes of text: a whole number of any size, in decimal.
pub const LARGE: u8 = 14;
/// Among arguments, a length and that many bytes of text: what has no place in a call, as its language shows it.
pub const OTHER: u8 = 15;

/// How deep arguments are in lists at most: a header of a message of a step.
pub const DEEP: usize = 8;
/// The size of a ticket, which stands behind the head of an item. Its bytes mean something to the core alone.
pub const TICKET: usize = 32;
/// As a `max`, it lets the core choose how many items are fetched ahead of the program.
pub const READ_AHEAD: usize = 2_147_483_646;
/// How many decoded values are kept of a map at most: one more, and all are forgotten.
pub const MOST_DECODED: usize = 65_536;

/// Numbers in a row, little-endian.
macro_rules! head {
    ($(#[$about:meta])* pub struct $name:ident { $($(#[$docs:meta])* pub $field:ident: $kind:ident,)* }) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
        pub struct $name { $($(#[$docs])* pub $field: $kind,)* }

        impl $name {
            /// How many bytes it has.
            pub const SIZE: usize = 0 $(+ size_of::<$kind>())*;

            /// All of it as bytes.
            #[must_use]
            pub fn packed(&self) -> [u8; Self::SIZE] {
                let (mut bytes, mut at) = ([0; Self::SIZE], 0);
                $(
                    bytes[at..at + size_of::<$kind>()].copy_from_slice(&self.$field.to_le_bytes());
                    at += size_of::<$kind>();
                )*
                debug_assert_eq!(at, Self::SIZE);
                bytes
            }

            /// What was packed so.
            #[must_use]
            pub fn unpacked(bytes: &[u8; Self::SIZE]) -> Self {
                let (mut head, mut at) = (Self::default(), 0);
                $(
                    let mut number = head.$field.to_le_bytes();
                    number.copy_from_slice(&bytes[at..at + size_of::<$kind>()]);
                    head.$field = $kind::from_le_bytes(number);
                    at += size_of::<$kind>();
                )*
                debug_assert_eq!(at, Self::SIZE);
                head
            }
        }
    };
}

head! {
    /// What stands before the bytes of an event of a map: its key, its value, and what was there before. An entry is the
    /// event that set it.
    pub struct EventHead {
        /// Which event it is.
        pub kind: u8,
        /// The shape of the value, or the reason of a resync.
        pub detail: u8,
        /// The shape of what was there before.
        pub old_shape: u8,
        /// 1 if something was there before.
        pub has_old: u8,
        /// How many changes it stands for.
        pub coalesced: u32,
        /// The revision.
        pub revision: u64,
        /// Of an entry, when it expires; 0 for never.
        pub deadline: u64,
        /// The length of the key.
        pub key: u32,
        /// The length of the value.
        pub value: u32,
        /// The length of what was there before.
        pub old: u32,
        /// Nothing: what follows begins at a multiple of eight.
        pub free: u32,
    }
}

head! {
    /// What stands before the bytes of an item of a stream: a ticket, its topic, its key, its headers and its payload.
    pub struct ItemHead {
        /// Which item it is.
        pub kind: u8,
        /// 1 for one from a sink. 2 for one of several streams, and 4 more if it came too late to wait for.
        pub flags: u8,
        /// How many headers it has.
        pub headers: u16,
        /// From a sink, how often it has been delivered; of several streams, the number of its stream.
        pub count: u32,
        /// The id: the generation of the stream.
        pub generation: u64,
        /// The id: the number.
        pub seq: u64,
        /// When it was appended, in milliseconds since 1970.
        pub at: u64,
        /// The length of the topic.
        pub topic: u32,
        /// The length of the key; 0 for none.
        pub key: u32,
        /// The length of all headers.
        pub fields: u32,
        /// The length of the payload.
        pub payload: u32,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_is_its_numbers_in_a_row_and_comes_back() {
        let head = ItemHead { kind: 1, headers: 0x0302, count: 4, payload: 5, ..ItemHead::default() };
        let packed = head.packed();
        assert_eq!((packed.len(), &packed[..8], packed[44]), (48, &[1, 0, 2, 3, 4, 0, 0, 0][..], 5));
        assert_eq!(ItemHead::unpacked(&packed), head);
    }
}
