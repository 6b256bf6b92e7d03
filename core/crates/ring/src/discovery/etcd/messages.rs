//! The messages of etcd's API, with only the fields that Ponos uses.

/// Asks for the keys from `key` up to `range_end`, or for the one `key`.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Range {
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    pub range_end: Vec<u8>,
    #[prost(bool, tag = "8")]
    pub keys_only: bool,
}

/// Its answer.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Found {
    #[prost(message, repeated, tag = "2")]
    pub keys: Vec<Key>,
}

/// A key that was found, or is to be deleted.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Key {
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
}

/// Writes a key that ends with a lease.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Put {
    #[prost(bytes = "vec", tag = "1")]
    pub key: Vec<u8>,
    #[prost(int64, tag = "3")]
    pub lease: i64,
}

/// Asks for a lease of this many seconds.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Grant {
    #[prost(int64, tag = "1")]
    pub ttl: i64,
}

/// Renews a lease.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct KeepAlive {
    #[prost(int64, tag = "1")]
    pub id: i64,
}

/// The answer to both. An expired lease has no seconds left.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Lease {
    #[prost(int64, tag = "2")]
    pub id: i64,
    #[prost(int64, tag = "3")]
    pub ttl: i64,
}

/// Asks for a token.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Login {
    #[prost(string, tag = "1")]
    pub name: String,
    #[prost(string, tag = "2")]
    pub password: String,
}

/// Its answer.
#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Token {
    #[prost(string, tag = "2")]
    pub token: String,
}
