//! @generated from `bindings-core/src/api` by `make generate`: each operation with its types. The description has their documentation.
#![allow(clippy::use_self, reason = "a type is written the same way everywhere")]

use std::collections::HashMap;
use std::sync::Arc;

use ponos::{Bytes, ErrorKind, Result};
use ponos_bindings_core::{Object, Plain, api};

use crate::lift::{
    Fetched, FetchedJobs, Fields, Item, KeyedEntry, Lift, LogRecord, Merged, Shaped, lifted, unexpected,
};
use crate::lower::{Arguments, CallEnd, KeyFilter, Lower, Start, StepPart, Take, WatchStart};
use crate::{Header, Millis, Moment, call};

#[derive(uniffi::Record)]
pub struct OpenArguments {
    url: String,
    #[uniffi(default)]
    user: Option<String>,
    #[uniffi(default)]
    password: Option<String>,
    #[uniffi(default)]
    timeout: Option<Millis>,
    #[uniffi(default)]
    connect_timeout: Option<Millis>,
    #[uniffi(default)]
    max_value: Option<i64>,
    #[uniffi(default)]
    log_len: Option<i64>,
    #[uniffi(default)]
    prefix: Option<String>,
    #[uniffi(default)]
    tls: Option<bool>,
    #[uniffi(default)]
    ca: Option<String>,
    #[uniffi(default)]
    cert: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    sentinel_password: Option<String>,
}

impl Arguments for OpenArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.url.lower(),
            Plain::List(vec![
                self.user.lower(),
                self.password.lower(),
                self.timeout.lower(),
                self.connect_timeout.lower(),
                self.max_value.lower(),
                self.log_len.lower(),
                self.prefix.lower(),
                self.tls.lower(),
                self.ca.lower(),
                self.cert.lower(),
                self.key.lower(),
                self.sentinel_password.lower(),
            ]),
        ]
    }
}

#[uniffi::export]
pub async fn open(arguments: OpenArguments) -> Result<Arc<ClientHandle>, CoreError> {
    call::wait(&Object::Nothing, "open", arguments.list()).await
}

#[uniffi::export]
pub fn version() -> Result<String, CoreError> {
    call::now(&Object::Nothing, "version", vec![])
}

#[uniffi::export]
pub fn schema() -> Result<String, CoreError> {
    call::now(&Object::Nothing, "schema", vec![])
}

#[uniffi::export]
pub async fn pause() -> Result<(), CoreError> {
    call::wait(&Object::Nothing, "pause", vec![]).await
}

#[derive(uniffi::Record)]
pub struct JoinRingArguments {
    url: String,
    #[uniffi(default)]
    peers: Vec<String>,
    #[uniffi(default)]
    secret: Option<String>,
    #[uniffi(default)]
    advertise: Option<String>,
    #[uniffi(default)]
    old_secret: Option<String>,
    #[uniffi(default)]
    registry_password: Option<String>,
}

impl Arguments for JoinRingArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.url.lower(),
            Plain::List(vec![
                self.peers.lower(),
                self.secret.lower(),
                self.advertise.lower(),
                self.old_secret.lower(),
                self.registry_password.lower(),
            ]),
        ]
    }
}

#[uniffi::export]
pub async fn join_ring(arguments: JoinRingArguments) -> Result<Arc<RingHandle>, CoreError> {
    call::wait(&Object::Nothing, "join_ring", arguments.list()).await
}

#[derive(uniffi::Record)]
pub struct ConnectRingArguments {
    url: String,
    #[uniffi(default)]
    peers: Vec<String>,
    #[uniffi(default)]
    secret: Option<String>,
    #[uniffi(default)]
    advertise: Option<String>,
    #[uniffi(default)]
    old_secret: Option<String>,
    #[uniffi(default)]
    registry_password: Option<String>,
}

impl Arguments for ConnectRingArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.url.lower(),
            Plain::List(vec![
                self.peers.lower(),
                self.secret.lower(),
                self.advertise.lower(),
                self.old_secret.lower(),
                self.registry_password.lower(),
            ]),
        ]
    }
}

#[uniffi::export]
pub async fn connect_ring(arguments: ConnectRingArguments) -> Result<Arc<RingHandle>, CoreError> {
    call::wait(&Object::Nothing, "connect_ring", arguments.list()).await
}

#[derive(uniffi::Record)]
pub struct CommandArguments {
    words: Vec<String>,
    has_worker: bool,
}

impl Arguments for CommandArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.words.lower(), self.has_worker.lower()]
    }
}

#[uniffi::export]
pub fn command(arguments: CommandArguments) -> Result<i64, CoreError> {
    call::now(&Object::Nothing, "command", arguments.list())
}

#[uniffi::export]
pub fn log(level: String) -> Result<Arc<LogHandle>, CoreError> {
    call::now(&Object::Nothing, "log", vec![level.lower()])
}

#[uniffi::export]
pub async fn step_commit(step: Vec<StepPart>) -> Result<(), CoreError> {
    call::wait(&Object::Nothing, "step.commit", vec![step.lower()]).await
}

#[derive(uniffi::Record)]
pub struct StreamMergeArguments {
    streams: Vec<Arc<StreamHandle>>,
    #[uniffi(default)]
    from: Option<Start>,
    #[uniffi(default)]
    topics: Vec<String>,
    #[uniffi(default)]
    replay: Option<f64>,
    #[uniffi(default)]
    max_wait: Option<Millis>,
}

impl Arguments for StreamMergeArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.streams.lower(),
            Plain::List(vec![
                self.from.lower(),
                self.topics.lower(),
                self.replay.lower(),
                self.max_wait.lower(),
            ]),
        ]
    }
}

#[uniffi::export]
pub async fn stream_merge(arguments: StreamMergeArguments) -> Result<Arc<MergedReaderHandle>, CoreError> {
    call::wait(&Object::Nothing, "stream.merge", arguments.list()).await
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct ClientHandle(pub(crate) Object);

#[uniffi::export]
impl ClientHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn ping(&self) -> Result<Millis, CoreError> {
        call::wait(&self.0, "client.ping", vec![]).await
    }

    pub async fn durability(&self) -> Result<Durability, CoreError> {
        call::wait(&self.0, "client.durability", vec![]).await
    }

    pub async fn authenticate(&self, arguments: ClientAuthenticateArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "client.authenticate", arguments.list()).await
    }

    pub async fn dashboard(&self, arguments: ClientDashboardArguments) -> Result<String, CoreError> {
        call::wait(&self.0, "client.dashboard", arguments.list()).await
    }

    pub fn status(&self) -> Result<ClientStatus, CoreError> {
        call::now(&self.0, "client.status", vec![])
    }

    pub async fn status_after(&self, known: ClientStatus) -> Result<ClientStatus, CoreError> {
        call::wait(&self.0, "client.status_after", vec![known.lower()]).await
    }

    pub async fn advance(&self, by: Millis) -> Result<(), CoreError> {
        call::wait(&self.0, "client.advance", vec![by.lower()]).await
    }

    pub async fn map(&self, arguments: ClientMapArguments) -> Result<Arc<MapHandle>, CoreError> {
        call::wait(&self.0, "client.map", arguments.list()).await
    }

    pub async fn stream(&self, arguments: ClientStreamArguments) -> Result<Arc<StreamHandle>, CoreError> {
        call::wait(&self.0, "client.stream", arguments.list()).await
    }

    pub async fn pool(&self, arguments: ClientPoolArguments) -> Result<Arc<PoolHandle>, CoreError> {
        call::wait(&self.0, "client.pool", arguments.list()).await
    }

    pub async fn destroy_map(&self, arguments: ClientDestroyMapArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "client.destroy_map", arguments.list()).await
    }

    pub async fn destroy_stream(&self, arguments: ClientDestroyStreamArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "client.destroy_stream", arguments.list()).await
    }

    pub async fn destroy_pool(&self, arguments: ClientDestroyPoolArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "client.destroy_pool", arguments.list()).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "client.close", vec![]).await
    }

    pub async fn objects(&self) -> Result<Listing, CoreError> {
        call::wait(&self.0, "client.objects", vec![]).await
    }

    pub async fn check(&self) -> Result<Vec<Finding>, CoreError> {
        call::wait(&self.0, "client.check", vec![]).await
    }

    pub async fn map_info(&self, arguments: ClientMapInfoArguments) -> Result<MapInfo, CoreError> {
        call::wait(&self.0, "client.map_info", arguments.list()).await
    }

    pub async fn map_entries(&self, arguments: ClientMapEntriesArguments) -> Result<MapPage, CoreError> {
        call::wait(&self.0, "client.map_entries", arguments.list()).await
    }

    pub async fn export_scope(&self, arguments: ClientExportScopeArguments) -> Result<Transfer, CoreError> {
        call::wait(&self.0, "client.export_scope", arguments.list()).await
    }

    pub async fn map_set(&self, arguments: ClientMapSetArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "client.map_set", arguments.list()).await
    }

    pub async fn map_delete(&self, arguments: ClientMapDeleteArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "client.map_delete", arguments.list()).await
    }

    pub async fn import_scope(&self, arguments: ClientImportScopeArguments) -> Result<Transfer, CoreError> {
        call::wait(&self.0, "client.import_scope", arguments.list()).await
    }

    pub async fn metrics(&self, arguments: ClientMetricsArguments) -> Result<String, CoreError> {
        call::wait(&self.0, "client.metrics", arguments.list()).await
    }

    pub async fn serve_metrics(&self, arguments: ClientServeMetricsArguments) -> Result<String, CoreError> {
        call::wait(&self.0, "client.serve_metrics", arguments.list()).await
    }
}

impl Lift for Arc<ClientHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(ClientHandle).map(Self::new)
    }
}

impl Lower for Arc<ClientHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct ClientAuthenticateArguments {
    user: String,
    password: String,
}

impl Arguments for ClientAuthenticateArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.user.lower(), self.password.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct ClientDashboardArguments {
    #[uniffi(default)]
    listen: Option<String>,
    #[uniffi(default)]
    user: Option<String>,
    #[uniffi(default)]
    password: Option<String>,
    #[uniffi(default)]
    read_only: bool,
    #[uniffi(default)]
    hide_payloads: bool,
    #[uniffi(default)]
    path_prefix: Option<String>,
    #[uniffi(default)]
    proxy_host: Option<String>,
}

impl Arguments for ClientDashboardArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.listen.lower(),
            self.user.lower(),
            self.password.lower(),
            self.read_only.lower(),
            self.hide_payloads.lower(),
            self.path_prefix.lower(),
            self.proxy_host.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMapArguments {
    name: String,
    codec: String,
    #[uniffi(default)]
    ordered: bool,
    #[uniffi(default)]
    watch_queue: Option<i64>,
    #[uniffi(default)]
    scope: Option<String>,
}

impl Arguments for ClientMapArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.codec.lower(),
            Plain::List(vec![self.ordered.lower(), self.watch_queue.lower(), self.scope.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct ClientStreamArguments {
    name: String,
    codec: String,
    #[uniffi(default)]
    max_len: Option<i64>,
    #[uniffi(default)]
    max_bytes: Option<i64>,
    #[uniffi(default)]
    max_age: Option<Millis>,
    #[uniffi(default)]
    when_behind: Option<WhenBehind>,
    #[uniffi(default)]
    inspect: bool,
    #[uniffi(default)]
    scope: Option<String>,
}

impl Arguments for ClientStreamArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.codec.lower(),
            Plain::List(vec![
                self.max_len.lower(),
                self.max_bytes.lower(),
                self.max_age.lower(),
                self.when_behind.lower(),
                self.inspect.lower(),
                self.scope.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct ClientPoolArguments {
    name: String,
    codec: String,
    #[uniffi(default)]
    slots: Option<i64>,
    #[uniffi(default)]
    lease: Option<Millis>,
    #[uniffi(default)]
    inspect: bool,
    #[uniffi(default)]
    scope: Option<String>,
}

impl Arguments for ClientPoolArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.codec.lower(),
            Plain::List(vec![
                self.slots.lower(),
                self.lease.lower(),
                self.inspect.lower(),
                self.scope.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct ClientDestroyMapArguments {
    name: String,
    #[uniffi(default)]
    in_scope: Option<String>,
}

impl Arguments for ClientDestroyMapArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.in_scope.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientDestroyStreamArguments {
    name: String,
    #[uniffi(default)]
    in_scope: Option<String>,
}

impl Arguments for ClientDestroyStreamArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.in_scope.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientDestroyPoolArguments {
    name: String,
    #[uniffi(default)]
    in_scope: Option<String>,
}

impl Arguments for ClientDestroyPoolArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.in_scope.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMapInfoArguments {
    scope: String,
    name: String,
}

impl Arguments for ClientMapInfoArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.scope.lower(), self.name.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMapEntriesArguments {
    scope: String,
    name: String,
    #[uniffi(default)]
    pattern: Option<String>,
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    max: Option<i64>,
}

impl Arguments for ClientMapEntriesArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.scope.lower(),
            self.name.lower(),
            Plain::List(vec![self.pattern.lower(), self.cursor.lower(), self.max.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct ClientExportScopeArguments {
    scope: String,
    path: String,
}

impl Arguments for ClientExportScopeArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.scope.lower(), self.path.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMapSetArguments {
    scope: String,
    name: String,
    key: String,
    value: Bytes,
    #[uniffi(default)]
    ttl: Option<Millis>,
}

impl Arguments for ClientMapSetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.scope.lower(),
            self.name.lower(),
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![self.ttl.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMapDeleteArguments {
    scope: String,
    name: String,
    key: String,
}

impl Arguments for ClientMapDeleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.scope.lower(), self.name.lower(), self.key.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct ClientImportScopeArguments {
    scope: String,
    path: String,
    #[uniffi(default)]
    force: bool,
}

impl Arguments for ClientImportScopeArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.scope.lower(), self.path.lower(), Plain::List(vec![self.force.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientMetricsArguments {
    #[uniffi(default)]
    server: bool,
    #[uniffi(default)]
    tenants: bool,
}

impl Arguments for ClientMetricsArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.server.lower(), self.tenants.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct ClientServeMetricsArguments {
    listen: String,
    #[uniffi(default)]
    server: bool,
    #[uniffi(default)]
    tenants: bool,
}

impl Arguments for ClientServeMetricsArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.listen.lower(), Plain::List(vec![self.server.lower(), self.tenants.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct LogHandle(pub(crate) Object);

#[uniffi::export]
impl LogHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn close_object(&self) -> Result<Vec<LogRecord>, CoreError> {
        call::now(&self.0, "log.close", vec![])
    }

    pub async fn next(&self) -> Result<Vec<LogRecord>, CoreError> {
        call::wait(&self.0, "log.next", vec![]).await
    }
}

impl Lift for Arc<LogHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(LogHandle).map(Self::new)
    }
}

impl Lower for Arc<LogHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct MapHandle(pub(crate) Object);

#[uniffi::export]
impl MapHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn set(&self, arguments: MapSetArguments) -> Result<Written, CoreError> {
        call::wait(&self.0, "map.set", arguments.list()).await
    }

    pub async fn delete(&self, arguments: MapDeleteArguments) -> Result<Written, CoreError> {
        call::wait(&self.0, "map.delete", arguments.list()).await
    }

    pub async fn incr(&self, arguments: MapIncrArguments) -> Result<Counted, CoreError> {
        call::wait(&self.0, "map.incr", arguments.list()).await
    }

    pub async fn incr_float(&self, arguments: MapIncrFloatArguments) -> Result<CountedFloat, CoreError> {
        call::wait(&self.0, "map.incr_float", arguments.list()).await
    }

    pub async fn list_append(&self, arguments: MapListAppendArguments) -> Result<Edited, CoreError> {
        call::wait(&self.0, "map.list_append", arguments.list()).await
    }

    pub async fn list_append_unique(
        &self,
        arguments: MapListAppendUniqueArguments,
    ) -> Result<Edited, CoreError> {
        call::wait(&self.0, "map.list_append_unique", arguments.list()).await
    }

    pub async fn list_remove(&self, arguments: MapListRemoveArguments) -> Result<Edited, CoreError> {
        call::wait(&self.0, "map.list_remove", arguments.list()).await
    }

    pub async fn set_add(&self, arguments: MapSetAddArguments) -> Result<Edited, CoreError> {
        call::wait(&self.0, "map.set_add", arguments.list()).await
    }

    pub async fn set_remove(&self, arguments: MapSetRemoveArguments) -> Result<Edited, CoreError> {
        call::wait(&self.0, "map.set_remove", arguments.list()).await
    }

    pub async fn touch(&self, arguments: MapTouchArguments) -> Result<Written, CoreError> {
        call::wait(&self.0, "map.touch", arguments.list()).await
    }

    pub async fn clear(&self) -> Result<Written, CoreError> {
        call::wait(&self.0, "map.clear", vec![]).await
    }

    pub async fn destroy_object(&self) -> Result<Written, CoreError> {
        call::wait(&self.0, "map.destroy", vec![]).await
    }

    pub async fn txn(&self, arguments: MapTxnArguments) -> Result<TxnDone, CoreError> {
        call::wait(&self.0, "map.txn", arguments.list()).await
    }

    pub async fn get_latest(&self, key: String) -> Result<Option<Entry>, CoreError> {
        call::wait(&self.0, "map.get_latest", vec![key.lower()]).await
    }

    pub async fn sync(&self) -> Result<i64, CoreError> {
        call::wait(&self.0, "map.sync", vec![]).await
    }

    pub async fn wait_for(&self, revision: i64) -> Result<i64, CoreError> {
        call::wait(&self.0, "map.wait_for", vec![revision.lower()]).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "map.close", vec![]).await
    }

    pub fn watch(&self, arguments: MapWatchArguments) -> Result<Arc<WatcherHandle>, CoreError> {
        call::now(&self.0, "map.watch", arguments.list())
    }

    pub fn status(&self) -> Result<Status, CoreError> {
        call::now(&self.0, "map.status", vec![])
    }
}

impl Lift for Arc<MapHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(MapHandle).map(Self::new)
    }
}

impl Lower for Arc<MapHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct MapSetArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_revision: Option<i64>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
    #[uniffi(default)]
    if_absent: bool,
    #[uniffi(default)]
    ttl: Option<Millis>,
}

impl Arguments for MapSetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.if_present.lower(),
                self.if_revision.lower(),
                self.if_value.lower(),
                self.if_absent.lower(),
                self.ttl.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MapDeleteArguments {
    key: String,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_revision: Option<i64>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
}

impl Arguments for MapDeleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![self.if_present.lower(), self.if_revision.lower(), self.if_value.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MapIncrArguments {
    key: String,
    by: i64,
    #[uniffi(default)]
    min: Option<i64>,
    #[uniffi(default)]
    max: Option<i64>,
}

impl Arguments for MapIncrArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.by.lower(), Plain::List(vec![self.min.lower(), self.max.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct MapIncrFloatArguments {
    key: String,
    by: f64,
    #[uniffi(default)]
    min: Option<f64>,
    #[uniffi(default)]
    max: Option<f64>,
}

impl Arguments for MapIncrFloatArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.by.lower(), Plain::List(vec![self.min.lower(), self.max.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct MapListAppendArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for MapListAppendArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapListAppendUniqueArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for MapListAppendUniqueArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapListRemoveArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for MapListRemoveArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapSetAddArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for MapSetAddArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapSetRemoveArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for MapSetRemoveArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapTouchArguments {
    key: String,
    ttl: Option<Millis>,
}

impl Arguments for MapTouchArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.ttl.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapTxnArguments {
    compare: Vec<TxnWhenArguments>,
    then: Vec<Part>,
    otherwise: Vec<Part>,
}

impl Arguments for MapTxnArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.compare.lower(), self.then.lower(), self.otherwise.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct MapWatchArguments {
    filter: Vec<KeyFilter>,
    #[uniffi(default)]
    start: Option<WatchStart>,
}

impl Arguments for MapWatchArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.filter.lower(), Plain::List(vec![self.start.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct ReadsHandle(pub(crate) Object);

#[uniffi::export]
impl ReadsHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn snapshot(&self) -> Result<Arc<ReadsHandle>, CoreError> {
        call::now(&self.0, "map.snapshot", vec![])
    }

    pub fn position(&self) -> Result<Position, CoreError> {
        call::now(&self.0, "map.position", vec![])
    }

    pub fn get(&self, key: String) -> Result<Option<Shaped>, CoreError> {
        call::now(&self.0, "map.get", vec![key.lower()])
    }

    pub fn entry(&self, key: String) -> Result<Option<Entry>, CoreError> {
        call::now(&self.0, "map.entry", vec![key.lower()])
    }

    pub fn contains(&self, key: String) -> Result<bool, CoreError> {
        call::now(&self.0, "map.contains", vec![key.lower()])
    }

    pub fn size(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "map.len", vec![])
    }

    pub fn keys(&self) -> Result<Vec<String>, CoreError> {
        call::now(&self.0, "map.keys", vec![])
    }

    pub fn entries(&self) -> Result<Vec<KeyedEntry>, CoreError> {
        call::now(&self.0, "map.entries", vec![])
    }

    pub fn prefix(&self, prefix: String) -> Result<Vec<KeyedEntry>, CoreError> {
        call::now(&self.0, "map.prefix", vec![prefix.lower()])
    }

    pub fn range(&self, arguments: MapRangeArguments) -> Result<Vec<KeyedEntry>, CoreError> {
        call::now(&self.0, "map.range", arguments.list())
    }
}

impl Lift for Arc<ReadsHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(ReadsHandle).map(Self::new)
    }
}

impl Lower for Arc<ReadsHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct MapRangeArguments {
    start: Option<String>,
    end: Option<String>,
}

impl Arguments for MapRangeArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.start.lower(), self.end.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct WatcherHandle(pub(crate) Object);

#[uniffi::export]
impl WatcherHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn next(&self, max: i64) -> Result<Vec<Event>, CoreError> {
        call::wait(&self.0, "watch.next", vec![max.lower()]).await
    }

    pub async fn wait(&self, max: i64) -> Result<(), CoreError> {
        call::wait(&self.0, "watch.wait", vec![max.lower()]).await
    }

    pub fn take(&self, max: i64) -> Result<Option<Vec<Event>>, CoreError> {
        call::now(&self.0, "watch.take", vec![max.lower()])
    }

    pub fn close_object(&self) -> Result<(), CoreError> {
        call::now(&self.0, "watch.close", vec![])
    }
}

impl Lift for Arc<WatcherHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(WatcherHandle).map(Self::new)
    }
}

impl Lower for Arc<WatcherHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct MultistoreHandle(pub(crate) Object);

#[uniffi::export]
impl MultistoreHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn get(&self, arguments: MultistoreGetArguments) -> Result<Vec<Bytes>, CoreError> {
        call::wait(&self.0, "multistore.get", arguments.list()).await
    }

    pub async fn entries(&self, arguments: MultistoreEntriesArguments) -> Result<Vec<StoreEntry>, CoreError> {
        call::wait(&self.0, "multistore.entries", arguments.list()).await
    }

    pub async fn count(&self, arguments: MultistoreCountArguments) -> Result<i64, CoreError> {
        call::wait(&self.0, "multistore.count", arguments.list()).await
    }

    pub async fn page(&self, after: String) -> Result<Vec<StoreEntry>, CoreError> {
        call::wait(&self.0, "multistore.page", vec![after.lower()]).await
    }

    pub async fn set(&self, arguments: MultistoreSetArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "multistore.set", arguments.list()).await
    }

    pub async fn delete(&self, arguments: MultistoreDeleteArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "multistore.delete", arguments.list()).await
    }

    pub async fn add(&self, arguments: MultistoreAddArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "multistore.add", arguments.list()).await
    }

    pub async fn incr(&self, arguments: MultistoreIncrArguments) -> Result<i64, CoreError> {
        call::wait(&self.0, "multistore.incr", arguments.list()).await
    }

    pub async fn remove(&self, arguments: MultistoreRemoveArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "multistore.remove", arguments.list()).await
    }
}

impl Lift for Arc<MultistoreHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(MultistoreHandle).map(Self::new)
    }
}

impl Lower for Arc<MultistoreHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreGetArguments {
    key: String,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreGetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.timeout.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreEntriesArguments {
    key: String,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreEntriesArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.timeout.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreCountArguments {
    key: String,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreCountArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.timeout.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreSetArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    ttl: Option<Millis>,
    #[uniffi(default)]
    seen: Option<Vec<String>>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreSetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.ttl.lower(),
                self.seen.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreDeleteArguments {
    key: String,
    #[uniffi(default)]
    seen: Option<Vec<String>>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreDeleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.seen.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreAddArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreAddArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreIncrArguments {
    key: String,
    by: i64,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreIncrArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.by.lower(),
            Plain::List(vec![
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct MultistoreRemoveArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for MultistoreRemoveArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct PoolHandle(pub(crate) Object);

#[uniffi::export]
impl PoolHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn enqueue(&self, arguments: PoolEnqueueArguments) -> Result<Arc<TaskHandle>, CoreError> {
        call::wait(&self.0, "pool.enqueue", arguments.list()).await
    }

    pub async fn enqueue_many(&self, arguments: PoolEnqueueManyArguments) -> Result<Batch, CoreError> {
        call::wait(&self.0, "pool.enqueue_many", arguments.list()).await
    }

    pub async fn enqueue_batch(&self, arguments: PoolEnqueueBatchArguments) -> Result<Batch, CoreError> {
        call::wait(&self.0, "pool.enqueue_batch", arguments.list()).await
    }

    pub async fn complete(&self, arguments: PoolCompleteArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.complete", arguments.list()).await
    }

    pub async fn fail(&self, arguments: PoolFailArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.fail", arguments.list()).await
    }

    pub async fn dispatch(&self, arguments: PoolDispatchArguments) -> Result<Arc<TaskHandle>, CoreError> {
        call::wait(&self.0, "pool.dispatch", arguments.list()).await
    }

    pub async fn reconcile(&self, arguments: PoolReconcileArguments) -> Result<Reconciled, CoreError> {
        call::wait(&self.0, "pool.reconcile", arguments.list()).await
    }

    pub async fn notify(&self, arguments: PoolNotifyArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.notify", arguments.list()).await
    }

    pub async fn ask(&self, arguments: PoolAskArguments) -> Result<Bytes, CoreError> {
        call::wait(&self.0, "pool.ask", arguments.list()).await
    }

    pub async fn stop(&self, arguments: PoolStopArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.stop", arguments.list()).await
    }

    pub async fn schedule(&self, arguments: PoolScheduleArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.schedule", arguments.list()).await
    }

    pub async fn backfill(&self, arguments: PoolBackfillArguments) -> Result<Batch, CoreError> {
        call::wait(&self.0, "pool.backfill", arguments.list()).await
    }

    pub async fn unschedule(&self, arguments: PoolUnscheduleArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.unschedule", arguments.list()).await
    }

    pub async fn limit_tenant(&self, arguments: PoolLimitTenantArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.limit_tenant", arguments.list()).await
    }

    pub async fn limit_kind(&self, arguments: PoolLimitKindArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.limit_kind", arguments.list()).await
    }

    pub async fn limit_key(&self, arguments: PoolLimitKeyArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.limit_key", arguments.list()).await
    }

    pub async fn limit_queue(&self, arguments: PoolLimitQueueArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.limit_queue", arguments.list()).await
    }

    pub async fn resume_all(&self, arguments: PoolResumeAllArguments) -> Result<i64, CoreError> {
        call::wait(&self.0, "pool.resume_all", arguments.list()).await
    }

    pub async fn assign_tenant(&self, arguments: PoolAssignTenantArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.assign_tenant", arguments.list()).await
    }

    pub async fn shutdown(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.shutdown", vec![]).await
    }

    pub fn task(&self, id: String) -> Result<Arc<TaskHandle>, CoreError> {
        call::now(&self.0, "pool.task", vec![id.lower()])
    }

    pub async fn resident(&self, arguments: PoolResidentArguments) -> Result<Arc<TaskHandle>, CoreError> {
        call::wait(&self.0, "pool.resident", arguments.list()).await
    }

    pub async fn tasks(&self, arguments: PoolTasksArguments) -> Result<Vec<TaskInfo>, CoreError> {
        call::wait(&self.0, "pool.tasks", arguments.list()).await
    }

    pub async fn schedule_info(
        &self,
        arguments: PoolScheduleInfoArguments,
    ) -> Result<ScheduleInfo, CoreError> {
        call::wait(&self.0, "pool.schedule_info", arguments.list()).await
    }

    pub async fn schedules(&self) -> Result<Vec<ScheduleInfo>, CoreError> {
        call::wait(&self.0, "pool.schedules", vec![]).await
    }

    pub async fn counts(&self) -> Result<Vec<TaskCount>, CoreError> {
        call::wait(&self.0, "pool.counts", vec![]).await
    }

    pub async fn backlog(&self) -> Result<Vec<Backlog>, CoreError> {
        call::wait(&self.0, "pool.backlog", vec![]).await
    }

    pub async fn workers(&self) -> Result<Vec<WorkerInfo>, CoreError> {
        call::wait(&self.0, "pool.workers", vec![]).await
    }

    pub async fn work(&self, arguments: PoolWorkArguments) -> Result<Arc<WorkerHandle>, CoreError> {
        call::wait(&self.0, "pool.work", arguments.list()).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.close", vec![]).await
    }

    pub async fn info(&self) -> Result<PoolInfo, CoreError> {
        call::wait(&self.0, "pool.info", vec![]).await
    }

    pub async fn find(&self, arguments: PoolFindArguments) -> Result<TaskPage, CoreError> {
        call::wait(&self.0, "pool.find", arguments.list()).await
    }

    pub async fn events(&self, arguments: PoolEventsArguments) -> Result<TaskPage, CoreError> {
        call::wait(&self.0, "pool.events", arguments.list()).await
    }

    pub async fn why_key(&self, arguments: PoolWhyKeyArguments) -> Result<Why, CoreError> {
        call::wait(&self.0, "pool.why_key", arguments.list()).await
    }

    pub async fn limits(&self) -> Result<Vec<LimitInfo>, CoreError> {
        call::wait(&self.0, "pool.limits", vec![]).await
    }

    pub async fn schedule_payload(
        &self,
        arguments: PoolSchedulePayloadArguments,
    ) -> Result<Bytes, CoreError> {
        call::wait(&self.0, "pool.schedule_payload", arguments.list()).await
    }

    pub async fn resume_where(&self, arguments: PoolResumeWhereArguments) -> Result<BulkResult, CoreError> {
        call::wait(&self.0, "pool.resume_where", arguments.list()).await
    }

    pub async fn cancel_where(&self, arguments: PoolCancelWhereArguments) -> Result<BulkResult, CoreError> {
        call::wait(&self.0, "pool.cancel_where", arguments.list()).await
    }

    pub async fn delete_where(&self, arguments: PoolDeleteWhereArguments) -> Result<BulkResult, CoreError> {
        call::wait(&self.0, "pool.delete_where", arguments.list()).await
    }

    pub async fn pause(&self, arguments: PoolPauseArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.pause", arguments.list()).await
    }

    pub async fn resume(&self, arguments: PoolResumeArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.resume", arguments.list()).await
    }

    pub async fn pause_schedule(&self, arguments: PoolPauseScheduleArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.pause_schedule", arguments.list()).await
    }

    pub async fn resume_schedule(&self, arguments: PoolResumeScheduleArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.resume_schedule", arguments.list()).await
    }

    pub async fn trigger(&self, arguments: PoolTriggerArguments) -> Result<Arc<TaskHandle>, CoreError> {
        call::wait(&self.0, "pool.trigger", arguments.list()).await
    }

    pub async fn drain(&self, worker: String) -> Result<(), CoreError> {
        call::wait(&self.0, "pool.drain", vec![worker.lower()]).await
    }
}

impl Lift for Arc<PoolHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(PoolHandle).map(Self::new)
    }
}

impl Lower for Arc<PoolHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct PoolEnqueueArguments {
    kind: String,
    payload: Bytes,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    at_once: Option<i64>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    priority: Option<i64>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    not_before: Option<Moment>,
    #[uniffi(default)]
    expires: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    unique: Option<String>,
    #[uniffi(default)]
    unique_until_start: bool,
    #[uniffi(default)]
    unique_for: Option<Millis>,
    #[uniffi(default)]
    debounce: Option<Millis>,
    #[uniffi(default)]
    debounce_max: Option<Millis>,
    #[uniffi(default)]
    park: bool,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    after: Vec<String>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    any_worker: bool,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    keep_result: Option<bool>,
}

impl Arguments for PoolEnqueueArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.key.lower(),
                self.at_once.lower(),
                self.tenant.lower(),
                self.priority.lower(),
                self.delay.lower(),
                self.not_before.lower(),
                self.expires.lower(),
                self.time_limit.lower(),
                self.retries.lower(),
                self.retry_after.lower(),
                self.unique.lower(),
                self.unique_until_start.lower(),
                self.unique_for.lower(),
                self.debounce.lower(),
                self.debounce_max.lower(),
                self.park.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.after.lower(),
                self.moves.lower(),
                self.any_worker.lower(),
                self.headers.lower(),
                self.keep_result.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolEnqueueManyArguments {
    kind: String,
    payloads: Vec<Bytes>,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    at_once: Option<i64>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    priority: Option<i64>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    not_before: Option<Moment>,
    #[uniffi(default)]
    expires: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    unique: Option<String>,
    #[uniffi(default)]
    unique_until_start: bool,
    #[uniffi(default)]
    unique_for: Option<Millis>,
    #[uniffi(default)]
    debounce: Option<Millis>,
    #[uniffi(default)]
    debounce_max: Option<Millis>,
    #[uniffi(default)]
    park: bool,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    after: Vec<String>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    any_worker: bool,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    keep_result: Option<bool>,
}

impl Arguments for PoolEnqueueManyArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.payloads.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.key.lower(),
                self.at_once.lower(),
                self.tenant.lower(),
                self.priority.lower(),
                self.delay.lower(),
                self.not_before.lower(),
                self.expires.lower(),
                self.time_limit.lower(),
                self.retries.lower(),
                self.retry_after.lower(),
                self.unique.lower(),
                self.unique_until_start.lower(),
                self.unique_for.lower(),
                self.debounce.lower(),
                self.debounce_max.lower(),
                self.park.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.after.lower(),
                self.moves.lower(),
                self.any_worker.lower(),
                self.headers.lower(),
                self.keep_result.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolEnqueueBatchArguments {
    kind: String,
    payloads: Vec<Bytes>,
    then: String,
    then_payload: Bytes,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    at_once: Option<i64>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    priority: Option<i64>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    not_before: Option<Moment>,
    #[uniffi(default)]
    expires: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    unique: Option<String>,
    #[uniffi(default)]
    unique_until_start: bool,
    #[uniffi(default)]
    unique_for: Option<Millis>,
    #[uniffi(default)]
    debounce: Option<Millis>,
    #[uniffi(default)]
    debounce_max: Option<Millis>,
    #[uniffi(default)]
    park: bool,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    after: Vec<String>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    any_worker: bool,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    keep_result: Option<bool>,
}

impl Arguments for PoolEnqueueBatchArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.payloads.lower(),
            self.then.lower(),
            self.then_payload.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.key.lower(),
                self.at_once.lower(),
                self.tenant.lower(),
                self.priority.lower(),
                self.delay.lower(),
                self.not_before.lower(),
                self.expires.lower(),
                self.time_limit.lower(),
                self.retries.lower(),
                self.retry_after.lower(),
                self.unique.lower(),
                self.unique_until_start.lower(),
                self.unique_for.lower(),
                self.debounce.lower(),
                self.debounce_max.lower(),
                self.park.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.after.lower(),
                self.moves.lower(),
                self.any_worker.lower(),
                self.headers.lower(),
                self.keep_result.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolCompleteArguments {
    token: String,
    result: Bytes,
}

impl Arguments for PoolCompleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.token.lower(), self.result.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PoolFailArguments {
    token: String,
    reason: String,
}

impl Arguments for PoolFailArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.token.lower(), self.reason.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PoolDispatchArguments {
    kind: String,
    key: String,
    payload: Bytes,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    wait_for_start: Option<Millis>,
}

impl Arguments for PoolDispatchArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.key.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.tenant.lower(),
                self.retry_after.lower(),
                self.moves.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.wait_for_start.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolReconcileArguments {
    kind: String,
    keys: Vec<String>,
    payload: Bytes,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolReconcileArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.keys.lower(),
            self.payload.lower(),
            Plain::List(vec![self.tenant.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolNotifyArguments {
    key: String,
    payload: Bytes,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolNotifyArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.payload.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolAskArguments {
    key: String,
    payload: Bytes,
    within: Millis,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolAskArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.payload.lower(),
            self.within.lower(),
            Plain::List(vec![self.tenant.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolStopArguments {
    key: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolStopArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolScheduleArguments {
    name: String,
    kind: String,
    payload: Bytes,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    at_once: Option<i64>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    priority: Option<i64>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    not_before: Option<Moment>,
    #[uniffi(default)]
    expires: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    unique: Option<String>,
    #[uniffi(default)]
    unique_until_start: bool,
    #[uniffi(default)]
    unique_for: Option<Millis>,
    #[uniffi(default)]
    debounce: Option<Millis>,
    #[uniffi(default)]
    debounce_max: Option<Millis>,
    #[uniffi(default)]
    park: bool,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    after: Vec<String>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    any_worker: bool,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    keep_result: Option<bool>,
    #[uniffi(default)]
    cron: Option<String>,
    #[uniffi(default)]
    zone: Option<String>,
    #[uniffi(default)]
    skip_missing_hour: bool,
    #[uniffi(default)]
    repeat_double_hour: bool,
    #[uniffi(default)]
    every: Option<Millis>,
    #[uniffi(default)]
    catch_up: Option<CatchUp>,
    #[uniffi(default)]
    overlap: Option<Overlap>,
    #[uniffi(default)]
    schedule_version: Option<i64>,
    #[uniffi(default)]
    paused: bool,
}

impl Arguments for PoolScheduleArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.kind.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.key.lower(),
                self.at_once.lower(),
                self.tenant.lower(),
                self.priority.lower(),
                self.delay.lower(),
                self.not_before.lower(),
                self.expires.lower(),
                self.time_limit.lower(),
                self.retries.lower(),
                self.retry_after.lower(),
                self.unique.lower(),
                self.unique_until_start.lower(),
                self.unique_for.lower(),
                self.debounce.lower(),
                self.debounce_max.lower(),
                self.park.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.after.lower(),
                self.moves.lower(),
                self.any_worker.lower(),
                self.headers.lower(),
                self.keep_result.lower(),
                self.cron.lower(),
                self.zone.lower(),
                self.skip_missing_hour.lower(),
                self.repeat_double_hour.lower(),
                self.every.lower(),
                self.catch_up.lower(),
                self.overlap.lower(),
                self.schedule_version.lower(),
                self.paused.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolBackfillArguments {
    name: String,
    start: Moment,
    end: Moment,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolBackfillArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), self.start.lower(), self.end.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolUnscheduleArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolUnscheduleArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolLimitTenantArguments {
    tenant: String,
    #[uniffi(default)]
    running: Option<i64>,
    #[uniffi(default)]
    waiting: Option<i64>,
    #[uniffi(default)]
    rate: Option<i64>,
    #[uniffi(default)]
    period: Option<Millis>,
    #[uniffi(default)]
    share: Option<i64>,
    #[uniffi(default)]
    paused: bool,
    #[uniffi(default)]
    burst: Option<i64>,
}

impl Arguments for PoolLimitTenantArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.tenant.lower(),
            Plain::List(vec![
                self.running.lower(),
                self.waiting.lower(),
                self.rate.lower(),
                self.period.lower(),
                self.share.lower(),
                self.paused.lower(),
                self.burst.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolLimitKindArguments {
    kind: String,
    #[uniffi(default)]
    running: Option<i64>,
    #[uniffi(default)]
    waiting: Option<i64>,
    #[uniffi(default)]
    rate: Option<i64>,
    #[uniffi(default)]
    period: Option<Millis>,
    #[uniffi(default)]
    share: Option<i64>,
    #[uniffi(default)]
    paused: bool,
    #[uniffi(default)]
    burst: Option<i64>,
}

impl Arguments for PoolLimitKindArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            Plain::List(vec![
                self.running.lower(),
                self.waiting.lower(),
                self.rate.lower(),
                self.period.lower(),
                self.share.lower(),
                self.paused.lower(),
                self.burst.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolLimitKeyArguments {
    key: String,
    #[uniffi(default)]
    running: Option<i64>,
    #[uniffi(default)]
    waiting: Option<i64>,
    #[uniffi(default)]
    rate: Option<i64>,
    #[uniffi(default)]
    period: Option<Millis>,
    #[uniffi(default)]
    share: Option<i64>,
    #[uniffi(default)]
    paused: bool,
    #[uniffi(default)]
    burst: Option<i64>,
}

impl Arguments for PoolLimitKeyArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.running.lower(),
                self.waiting.lower(),
                self.rate.lower(),
                self.period.lower(),
                self.share.lower(),
                self.paused.lower(),
                self.burst.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolLimitQueueArguments {
    #[uniffi(default)]
    waiting: Option<i64>,
}

impl Arguments for PoolLimitQueueArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.waiting.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolResumeAllArguments {
    state: TaskState,
    max: i64,
}

impl Arguments for PoolResumeAllArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.state.lower(), self.max.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PoolAssignTenantArguments {
    tenant: String,
    group: String,
}

impl Arguments for PoolAssignTenantArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.tenant.lower(), self.group.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PoolResidentArguments {
    key: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolResidentArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolTasksArguments {
    state: TaskState,
    max: i64,
}

impl Arguments for PoolTasksArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.state.lower(), self.max.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PoolScheduleInfoArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolScheduleInfoArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolWorkArguments {
    kinds: Vec<String>,
    #[uniffi(default)]
    concurrency: Option<i64>,
    #[uniffi(default)]
    grace: Option<Millis>,
    #[uniffi(default)]
    weight: Option<i64>,
    #[uniffi(default)]
    group: Option<String>,
    #[uniffi(default)]
    versions: Vec<String>,
    #[uniffi(default)]
    keep_done: Option<i64>,
    #[uniffi(default)]
    keep_done_for: Option<Millis>,
    #[uniffi(default)]
    keep_dead: Option<i64>,
    #[uniffi(default)]
    keep_dead_for: Option<Millis>,
    #[uniffi(default)]
    max_blocked: Option<Millis>,
    #[uniffi(default)]
    defaults: HashMap<String, KindOptions>,
}

impl Arguments for PoolWorkArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kinds.lower(),
            Plain::List(vec![
                self.concurrency.lower(),
                self.grace.lower(),
                self.weight.lower(),
                self.group.lower(),
                self.versions.lower(),
                self.keep_done.lower(),
                self.keep_done_for.lower(),
                self.keep_dead.lower(),
                self.keep_dead_for.lower(),
                self.max_blocked.lower(),
                self.defaults.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct PoolFindArguments {
    #[uniffi(default)]
    state: Option<TaskState>,
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    error: Option<String>,
    #[uniffi(default)]
    payload: Option<String>,
    #[uniffi(default)]
    worker: Option<String>,
    #[uniffi(default)]
    since: Option<Moment>,
    #[uniffi(default)]
    until: Option<Moment>,
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    scan: Option<i64>,
    #[uniffi(default)]
    max: Option<i64>,
}

impl Arguments for PoolFindArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.state.lower(),
            self.kind.lower(),
            self.tenant.lower(),
            self.key.lower(),
            self.task_id.lower(),
            self.error.lower(),
            self.payload.lower(),
            self.worker.lower(),
            self.since.lower(),
            self.until.lower(),
            self.cursor.lower(),
            self.scan.lower(),
            self.max.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolEventsArguments {
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    wait: Option<Millis>,
}

impl Arguments for PoolEventsArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.cursor.lower(), self.wait.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolWhyKeyArguments {
    key: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolWhyKeyArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolSchedulePayloadArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolSchedulePayloadArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolResumeWhereArguments {
    #[uniffi(default)]
    state: Option<TaskState>,
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    error: Option<String>,
    #[uniffi(default)]
    payload: Option<String>,
    #[uniffi(default)]
    worker: Option<String>,
    #[uniffi(default)]
    since: Option<Moment>,
    #[uniffi(default)]
    until: Option<Moment>,
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    scan: Option<i64>,
    #[uniffi(default)]
    dry_run: bool,
    #[uniffi(default)]
    all: bool,
}

impl Arguments for PoolResumeWhereArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.state.lower(),
            self.kind.lower(),
            self.tenant.lower(),
            self.key.lower(),
            self.task_id.lower(),
            self.error.lower(),
            self.payload.lower(),
            self.worker.lower(),
            self.since.lower(),
            self.until.lower(),
            self.cursor.lower(),
            self.scan.lower(),
            self.dry_run.lower(),
            self.all.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolCancelWhereArguments {
    #[uniffi(default)]
    state: Option<TaskState>,
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    error: Option<String>,
    #[uniffi(default)]
    payload: Option<String>,
    #[uniffi(default)]
    worker: Option<String>,
    #[uniffi(default)]
    since: Option<Moment>,
    #[uniffi(default)]
    until: Option<Moment>,
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    scan: Option<i64>,
    #[uniffi(default)]
    dry_run: bool,
    #[uniffi(default)]
    all: bool,
}

impl Arguments for PoolCancelWhereArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.state.lower(),
            self.kind.lower(),
            self.tenant.lower(),
            self.key.lower(),
            self.task_id.lower(),
            self.error.lower(),
            self.payload.lower(),
            self.worker.lower(),
            self.since.lower(),
            self.until.lower(),
            self.cursor.lower(),
            self.scan.lower(),
            self.dry_run.lower(),
            self.all.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolDeleteWhereArguments {
    #[uniffi(default)]
    state: Option<TaskState>,
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    error: Option<String>,
    #[uniffi(default)]
    payload: Option<String>,
    #[uniffi(default)]
    worker: Option<String>,
    #[uniffi(default)]
    since: Option<Moment>,
    #[uniffi(default)]
    until: Option<Moment>,
    #[uniffi(default)]
    cursor: Option<String>,
    #[uniffi(default)]
    scan: Option<i64>,
    #[uniffi(default)]
    dry_run: bool,
    #[uniffi(default)]
    all: bool,
}

impl Arguments for PoolDeleteWhereArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.state.lower(),
            self.kind.lower(),
            self.tenant.lower(),
            self.key.lower(),
            self.task_id.lower(),
            self.error.lower(),
            self.payload.lower(),
            self.worker.lower(),
            self.since.lower(),
            self.until.lower(),
            self.cursor.lower(),
            self.scan.lower(),
            self.dry_run.lower(),
            self.all.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolPauseArguments {
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolPauseArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.kind.lower(), self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolResumeArguments {
    #[uniffi(default)]
    kind: Option<String>,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolResumeArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.kind.lower(), self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolPauseScheduleArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolPauseScheduleArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolResumeScheduleArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolResumeScheduleArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct PoolTriggerArguments {
    name: String,
    #[uniffi(default)]
    tenant: Option<String>,
}

impl Arguments for PoolTriggerArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), Plain::List(vec![self.tenant.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct TaskHandle(pub(crate) Object);

#[uniffi::export]
impl TaskHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn id(&self) -> Result<String, CoreError> {
        call::now(&self.0, "task.id", vec![])
    }

    pub async fn info(&self) -> Result<TaskInfo, CoreError> {
        call::wait(&self.0, "task.info", vec![]).await
    }

    pub async fn next_progress(&self, seen: String) -> Result<String, CoreError> {
        call::wait(&self.0, "task.next_progress", vec![seen.lower()]).await
    }

    pub async fn payload(&self) -> Result<Bytes, CoreError> {
        call::wait(&self.0, "task.payload", vec![]).await
    }

    pub async fn result(&self, arguments: TaskResultArguments) -> Result<Option<Bytes>, CoreError> {
        call::wait(&self.0, "task.result", arguments.list()).await
    }

    pub async fn cancel(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "task.cancel", vec![]).await
    }

    pub async fn resume(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "task.resume", vec![]).await
    }

    pub async fn resume_with(&self, payload: Bytes) -> Result<(), CoreError> {
        call::wait(&self.0, "task.resume_with", vec![payload.lower()]).await
    }

    pub async fn why(&self) -> Result<Why, CoreError> {
        call::wait(&self.0, "task.why", vec![]).await
    }

    pub async fn headers(&self) -> Result<Vec<Header>, CoreError> {
        call::wait(&self.0, "task.headers", vec![]).await
    }

    pub async fn attempts(&self) -> Result<Vec<Attempt>, CoreError> {
        call::wait(&self.0, "task.attempts", vec![]).await
    }

    pub async fn run_now(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "task.run_now", vec![]).await
    }

    pub async fn delete(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "task.delete", vec![]).await
    }
}

impl Lift for Arc<TaskHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(TaskHandle).map(Self::new)
    }
}

impl Lower for Arc<TaskHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct TaskResultArguments {
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for TaskResultArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.timeout.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct RingHandle(pub(crate) Object);

#[uniffi::export]
impl RingHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn store(&self, arguments: RingStoreArguments) -> Result<Arc<StoreHandle>, CoreError> {
        call::wait(&self.0, "ring.store", arguments.list()).await
    }

    pub async fn dashboard(&self, arguments: RingDashboardArguments) -> Result<String, CoreError> {
        call::wait(&self.0, "ring.dashboard", arguments.list()).await
    }

    pub async fn multistore(
        &self,
        arguments: RingMultistoreArguments,
    ) -> Result<Arc<MultistoreHandle>, CoreError> {
        call::wait(&self.0, "ring.multistore", arguments.list()).await
    }

    pub fn address(&self) -> Result<String, CoreError> {
        call::now(&self.0, "ring.address", vec![])
    }

    pub async fn status(&self) -> Result<RingStatus, CoreError> {
        call::wait(&self.0, "ring.status", vec![]).await
    }

    pub async fn events(&self, after: i64) -> Result<Vec<RingEvent>, CoreError> {
        call::wait(&self.0, "ring.events", vec![after.lower()]).await
    }

    pub async fn layout(&self) -> Result<Vec<Owners>, CoreError> {
        call::wait(&self.0, "ring.layout", vec![]).await
    }

    pub async fn declare_lost(&self, peers: Vec<String>) -> Result<(), CoreError> {
        call::wait(&self.0, "ring.declare_lost", vec![peers.lower()]).await
    }

    pub async fn leave(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "ring.leave", vec![]).await
    }

    pub async fn quit(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "ring.quit", vec![]).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "ring.close", vec![]).await
    }

    pub async fn channel(&self, arguments: RingChannelArguments) -> Result<Arc<ChannelHandle>, CoreError> {
        call::wait(&self.0, "ring.channel", arguments.list()).await
    }

    pub async fn limiter(&self, arguments: RingLimiterArguments) -> Result<Arc<LimiterHandle>, CoreError> {
        call::wait(&self.0, "ring.limiter", arguments.list()).await
    }

    pub async fn take_all(&self, parts: Vec<Take>) -> Result<Decision, CoreError> {
        call::wait(&self.0, "ring.take_all", vec![parts.lower()]).await
    }

    pub async fn pubsub(&self, arguments: RingPubsubArguments) -> Result<Arc<PubSubHandle>, CoreError> {
        call::wait(&self.0, "ring.pubsub", arguments.list()).await
    }

    pub async fn metrics(&self) -> Result<String, CoreError> {
        call::wait(&self.0, "ring.metrics", vec![]).await
    }

    pub async fn serve_metrics(&self, listen: String) -> Result<String, CoreError> {
        call::wait(&self.0, "ring.serve_metrics", vec![listen.lower()]).await
    }
}

impl Lift for Arc<RingHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(RingHandle).map(Self::new)
    }
}

impl Lower for Arc<RingHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct RingStoreArguments {
    name: String,
    codec: String,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    copies: Option<i64>,
}

impl Arguments for RingStoreArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.codec.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.copies.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct RingDashboardArguments {
    #[uniffi(default)]
    listen: Option<String>,
    #[uniffi(default)]
    user: Option<String>,
    #[uniffi(default)]
    password: Option<String>,
    #[uniffi(default)]
    read_only: bool,
    #[uniffi(default)]
    hide_payloads: bool,
    #[uniffi(default)]
    path_prefix: Option<String>,
    #[uniffi(default)]
    proxy_host: Option<String>,
}

impl Arguments for RingDashboardArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![
            self.listen.lower(),
            self.user.lower(),
            self.password.lower(),
            self.read_only.lower(),
            self.hide_payloads.lower(),
            self.path_prefix.lower(),
            self.proxy_host.lower(),
        ])]
    }
}

#[derive(uniffi::Record)]
pub struct RingMultistoreArguments {
    name: String,
    codec: String,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    copies: Option<i64>,
}

impl Arguments for RingMultistoreArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.codec.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.copies.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct RingChannelArguments {
    name: String,
    codec: String,
}

impl Arguments for RingChannelArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), self.codec.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct RingLimiterArguments {
    name: String,
    count: i64,
    per: Millis,
    #[uniffi(default)]
    burst: Option<i64>,
    #[uniffi(default)]
    mode: Option<Mode>,
    #[uniffi(default)]
    lease: bool,
    #[uniffi(default)]
    when_down: Option<WhenDown>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for RingLimiterArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.count.lower(),
            self.per.lower(),
            Plain::List(vec![
                self.burst.lower(),
                self.mode.lower(),
                self.lease.lower(),
                self.when_down.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct RingPubsubArguments {
    name: String,
    codec: String,
}

impl Arguments for RingPubsubArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), self.codec.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct StoreHandle(pub(crate) Object);

#[uniffi::export]
impl StoreHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn get(&self, arguments: StoreGetArguments) -> Result<Option<Bytes>, CoreError> {
        call::wait(&self.0, "store.get", arguments.list()).await
    }

    pub async fn entry(&self, arguments: StoreEntryArguments) -> Result<Option<StoreEntry>, CoreError> {
        call::wait(&self.0, "store.entry", arguments.list()).await
    }

    pub async fn owners(&self, arguments: StoreOwnersArguments) -> Result<Owners, CoreError> {
        call::wait(&self.0, "store.owners", arguments.list()).await
    }

    pub async fn get_many(&self, arguments: StoreGetManyArguments) -> Result<Vec<StoreEntry>, CoreError> {
        call::wait(&self.0, "store.get_many", arguments.list()).await
    }

    pub async fn count(&self) -> Result<i64, CoreError> {
        call::wait(&self.0, "store.count", vec![]).await
    }

    pub async fn total_bytes(&self) -> Result<i64, CoreError> {
        call::wait(&self.0, "store.total_bytes", vec![]).await
    }

    pub async fn page(&self, after: String) -> Result<Vec<StoreEntry>, CoreError> {
        call::wait(&self.0, "store.page", vec![after.lower()]).await
    }

    pub async fn set(&self, arguments: StoreSetArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "store.set", arguments.list()).await
    }

    pub async fn set_many(&self, arguments: StoreSetManyArguments) -> Result<Vec<SetResult>, CoreError> {
        call::wait(&self.0, "store.set_many", arguments.list()).await
    }

    pub async fn delete(&self, arguments: StoreDeleteArguments) -> Result<Kept, CoreError> {
        call::wait(&self.0, "store.delete", arguments.list()).await
    }

    pub async fn incr(&self, arguments: StoreIncrArguments) -> Result<i64, CoreError> {
        call::wait(&self.0, "store.incr", arguments.list()).await
    }

    pub async fn register(&self, arguments: StoreRegisterArguments) -> Result<Arc<WorkerHandle>, CoreError> {
        call::wait(&self.0, "store.register", arguments.list()).await
    }

    pub async fn execute(&self, arguments: StoreExecuteArguments) -> Result<Vec<Bytes>, CoreError> {
        call::wait(&self.0, "store.execute", arguments.list()).await
    }

    pub async fn define(&self, arguments: StoreDefineArguments) -> Result<Arc<WorkerHandle>, CoreError> {
        call::wait(&self.0, "store.define", arguments.list()).await
    }

    pub async fn apply(&self, arguments: StoreApplyArguments) -> Result<Option<Bytes>, CoreError> {
        call::wait(&self.0, "store.apply", arguments.list()).await
    }
}

impl Lift for Arc<StoreHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(StoreHandle).map(Self::new)
    }
}

impl Lower for Arc<StoreHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct StoreGetArguments {
    key: String,
    #[uniffi(default)]
    min_version: Option<String>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreGetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.min_version.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreEntryArguments {
    key: String,
    #[uniffi(default)]
    min_version: Option<String>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreEntryArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.min_version.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreOwnersArguments {
    key: String,
    #[uniffi(default)]
    live: Option<bool>,
}

impl Arguments for StoreOwnersArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.live.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StoreGetManyArguments {
    keys: Vec<String>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreGetManyArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.keys.lower(),
            Plain::List(vec![self.answers.lower(), self.level.lower(), self.timeout.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreSetArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    if_absent: bool,
    #[uniffi(default)]
    ttl: Option<Millis>,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_version: Option<String>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreSetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.if_absent.lower(),
                self.ttl.lower(),
                self.if_present.lower(),
                self.if_version.lower(),
                self.if_value.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreSetManyArguments {
    keys: Vec<String>,
    values: Vec<Bytes>,
    #[uniffi(default)]
    if_absent: bool,
    #[uniffi(default)]
    ttl: Option<Millis>,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_version: Option<String>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreSetManyArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.keys.lower(),
            self.values.lower(),
            Plain::List(vec![
                self.if_absent.lower(),
                self.ttl.lower(),
                self.if_present.lower(),
                self.if_version.lower(),
                self.if_value.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreDeleteArguments {
    key: String,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_version: Option<String>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    stand_in: bool,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreDeleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.if_present.lower(),
                self.if_version.lower(),
                self.if_value.lower(),
                self.answers.lower(),
                self.level.lower(),
                self.stand_in.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreIncrArguments {
    key: String,
    by: i64,
    #[uniffi(default)]
    min: Option<i64>,
    #[uniffi(default)]
    max: Option<i64>,
    #[uniffi(default)]
    ttl: Option<Millis>,
}

impl Arguments for StoreIncrArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.by.lower(),
            Plain::List(vec![self.min.lower(), self.max.lower(), self.ttl.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreRegisterArguments {
    kinds: Vec<String>,
    #[uniffi(default)]
    concurrency: Option<i64>,
}

impl Arguments for StoreRegisterArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.kinds.lower(), Plain::List(vec![self.concurrency.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StoreExecuteArguments {
    name: String,
    key: String,
    payload: Bytes,
    #[uniffi(default)]
    answers: Option<i64>,
    #[uniffi(default)]
    level: Option<Consistency>,
    #[uniffi(default)]
    fanout: Option<i64>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreExecuteArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.key.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.answers.lower(),
                self.level.lower(),
                self.fanout.lower(),
                self.timeout.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StoreDefineArguments {
    commands: Vec<String>,
    #[uniffi(default)]
    mode: Option<Mode>,
    #[uniffi(default)]
    concurrency: Option<i64>,
}

impl Arguments for StoreDefineArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.commands.lower(), Plain::List(vec![self.mode.lower(), self.concurrency.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StoreApplyArguments {
    name: String,
    key: String,
    payload: Bytes,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for StoreApplyArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.name.lower(),
            self.key.lower(),
            self.payload.lower(),
            Plain::List(vec![self.timeout.lower()]),
        ]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct ChannelHandle(pub(crate) Object);

#[uniffi::export]
impl ChannelHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn peers(&self) -> Result<Vec<ChannelPeer>, CoreError> {
        call::wait(&self.0, "channel.peers", vec![]).await
    }

    pub async fn announcements(&self) -> Result<Vec<Announcement>, CoreError> {
        call::wait(&self.0, "channel.announcements", vec![]).await
    }

    pub async fn receive(&self) -> Result<Vec<ChannelEvent>, CoreError> {
        call::wait(&self.0, "channel.receive", vec![]).await
    }

    pub async fn wait(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "channel.wait", vec![]).await
    }

    pub fn take(&self) -> Result<Vec<ChannelEvent>, CoreError> {
        call::now(&self.0, "channel.take", vec![])
    }

    pub async fn send(&self, arguments: ChannelSendArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "channel.send", arguments.list()).await
    }

    pub async fn announce(&self, arguments: ChannelAnnounceArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "channel.announce", arguments.list()).await
    }

    pub async fn withdraw(&self, name: String) -> Result<(), CoreError> {
        call::wait(&self.0, "channel.withdraw", vec![name.lower()]).await
    }
}

impl Lift for Arc<ChannelHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(ChannelHandle).map(Self::new)
    }
}

impl Lower for Arc<ChannelHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct ChannelSendArguments {
    peer: String,
    payload: Bytes,
}

impl Arguments for ChannelSendArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.peer.lower(), self.payload.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct ChannelAnnounceArguments {
    name: String,
    value: Bytes,
}

impl Arguments for ChannelAnnounceArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), self.value.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct LimiterHandle(pub(crate) Object);

#[uniffi::export]
impl LimiterHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn also(&self, arguments: LimiterAlsoArguments) -> Result<Arc<LimiterHandle>, CoreError> {
        call::now(&self.0, "limiter.also", arguments.list())
    }

    pub async fn peek(&self, arguments: LimiterPeekArguments) -> Result<Decision, CoreError> {
        call::wait(&self.0, "limiter.peek", arguments.list()).await
    }

    pub async fn take(&self, arguments: LimiterTakeArguments) -> Result<Decision, CoreError> {
        call::wait(&self.0, "limiter.take", arguments.list()).await
    }

    pub async fn wait(&self, arguments: LimiterWaitArguments) -> Result<Decision, CoreError> {
        call::wait(&self.0, "limiter.wait", arguments.list()).await
    }

    pub async fn refund(&self, arguments: LimiterRefundArguments) -> Result<Decision, CoreError> {
        call::wait(&self.0, "limiter.refund", arguments.list()).await
    }

    pub async fn reset(&self, key: String) -> Result<(), CoreError> {
        call::wait(&self.0, "limiter.reset", vec![key.lower()]).await
    }
}

impl Lift for Arc<LimiterHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(LimiterHandle).map(Self::new)
    }
}

impl Lower for Arc<LimiterHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct LimiterAlsoArguments {
    count: i64,
    per: Millis,
    #[uniffi(default)]
    burst: Option<i64>,
}

impl Arguments for LimiterAlsoArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.count.lower(), self.per.lower(), Plain::List(vec![self.burst.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct LimiterPeekArguments {
    key: String,
    #[uniffi(default)]
    cost: Option<i64>,
}

impl Arguments for LimiterPeekArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.cost.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct LimiterTakeArguments {
    key: String,
    #[uniffi(default)]
    cost: Option<i64>,
}

impl Arguments for LimiterTakeArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.cost.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct LimiterWaitArguments {
    key: String,
    #[uniffi(default)]
    cost: Option<i64>,
    #[uniffi(default)]
    timeout: Option<Millis>,
}

impl Arguments for LimiterWaitArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.cost.lower(), self.timeout.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct LimiterRefundArguments {
    key: String,
    #[uniffi(default)]
    cost: Option<i64>,
}

impl Arguments for LimiterRefundArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), Plain::List(vec![self.cost.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct PubSubHandle(pub(crate) Object);

#[uniffi::export]
impl PubSubHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn publish(&self, arguments: PubsubPublishArguments) -> Result<Sent, CoreError> {
        call::wait(&self.0, "pubsub.publish", arguments.list()).await
    }

    pub async fn subscribe(
        &self,
        arguments: PubsubSubscribeArguments,
    ) -> Result<Arc<SubscriptionHandle>, CoreError> {
        call::wait(&self.0, "pubsub.subscribe", arguments.list()).await
    }
}

impl Lift for Arc<PubSubHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(PubSubHandle).map(Self::new)
    }
}

impl Lower for Arc<PubSubHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct PubsubPublishArguments {
    topic: String,
    payload: Bytes,
}

impl Arguments for PubsubPublishArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.topic.lower(), self.payload.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct PubsubSubscribeArguments {
    filter: String,
    #[uniffi(default)]
    group: Option<String>,
    #[uniffi(default)]
    buffer: Option<i64>,
}

impl Arguments for PubsubSubscribeArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.filter.lower(), Plain::List(vec![self.group.lower(), self.buffer.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct SubscriptionHandle(pub(crate) Object);

#[uniffi::export]
impl SubscriptionHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn next(&self, max: i64) -> Result<Vec<TopicEvent>, CoreError> {
        call::wait(&self.0, "subscription.next", vec![max.lower()]).await
    }

    pub async fn wait(&self, max: i64) -> Result<(), CoreError> {
        call::wait(&self.0, "subscription.wait", vec![max.lower()]).await
    }

    pub fn take(&self, max: i64) -> Result<Option<Vec<TopicEvent>>, CoreError> {
        call::now(&self.0, "subscription.take", vec![max.lower()])
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "subscription.close", vec![]).await
    }
}

impl Lift for Arc<SubscriptionHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(SubscriptionHandle).map(Self::new)
    }
}

impl Lower for Arc<SubscriptionHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct CommandHandle(pub(crate) Object);

#[uniffi::export]
impl CommandHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn name(&self) -> Result<String, CoreError> {
        call::now(&self.0, "command.name", vec![])
    }

    pub fn key(&self) -> Result<String, CoreError> {
        call::now(&self.0, "command.key", vec![])
    }

    pub fn payload(&self) -> Result<Bytes, CoreError> {
        call::now(&self.0, "command.payload", vec![])
    }

    pub fn now(&self) -> Result<Moment, CoreError> {
        call::now(&self.0, "command.now", vec![])
    }

    pub fn state(&self) -> Result<Option<Bytes>, CoreError> {
        call::now(&self.0, "command.state", vec![])
    }

    pub fn ttl(&self) -> Result<Option<Millis>, CoreError> {
        call::now(&self.0, "command.ttl", vec![])
    }

    pub fn keep(&self, arguments: CommandKeepArguments) -> Result<(), CoreError> {
        call::now(&self.0, "command.keep", arguments.list())
    }

    pub fn delete(&self) -> Result<(), CoreError> {
        call::now(&self.0, "command.delete", vec![])
    }
}

impl Lift for Arc<CommandHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(CommandHandle).map(Self::new)
    }
}

impl Lower for Arc<CommandHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct CommandKeepArguments {
    state: Bytes,
    #[uniffi(default)]
    ttl: Option<Millis>,
}

impl Arguments for CommandKeepArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.state.lower(), Plain::List(vec![self.ttl.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct ServingHandle(pub(crate) Object);

#[uniffi::export]
impl ServingHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn wait(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "serving.wait", vec![]).await
    }

    pub fn turn(&self, arguments: ServingTurnArguments) -> Result<Option<Fetched>, CoreError> {
        call::now(&self.0, "serving.turn", arguments.list())
    }

    pub fn counts(&self) -> Result<ServeCounts, CoreError> {
        call::now(&self.0, "serving.counts", vec![])
    }

    pub fn set_concurrency(&self, events: i64) -> Result<(), CoreError> {
        call::now(&self.0, "serving.set_concurrency", vec![events.lower()])
    }

    pub async fn ended(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "serving.ended", vec![]).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "serving.close", vec![]).await
    }
}

impl Lift for Arc<ServingHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(ServingHandle).map(Self::new)
    }
}

impl Lower for Arc<ServingHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct ServingTurnArguments {
    max: i64,
    ended: Vec<CallEnd>,
}

impl Arguments for ServingTurnArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.max.lower(), self.ended.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct SinkHandle(pub(crate) Object);

#[uniffi::export]
impl SinkHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn ack(&self, events: Vec<Bytes>) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.ack", vec![events.lower()]).await
    }

    pub async fn nack(&self, arguments: SinkNackArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.nack", arguments.list()).await
    }

    pub async fn term(&self, arguments: SinkTermArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.term", arguments.list()).await
    }

    pub async fn ack_with(&self, arguments: SinkAckWithArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.ack_with", arguments.list()).await
    }

    pub async fn next(&self, max: i64) -> Result<Vec<Item>, CoreError> {
        call::wait(&self.0, "sink.next", vec![max.lower()]).await
    }

    pub async fn wait(&self, max: i64) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.wait", vec![max.lower()]).await
    }

    pub fn take(&self, max: i64) -> Result<Option<Vec<Item>>, CoreError> {
        call::now(&self.0, "sink.take", vec![max.lower()])
    }

    pub fn progress(&self, event: Bytes) -> Result<(), CoreError> {
        call::now(&self.0, "sink.progress", vec![event.lower()])
    }

    pub fn stop_reason(&self, event: Bytes) -> Result<Option<CancelLevel>, CoreError> {
        call::now(&self.0, "sink.stop_reason", vec![event.lower()])
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "sink.close", vec![]).await
    }
}

impl Lift for Arc<SinkHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(SinkHandle).map(Self::new)
    }
}

impl Lower for Arc<SinkHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct SinkNackArguments {
    event: Bytes,
    #[uniffi(default)]
    delay: Option<Millis>,
}

impl Arguments for SinkNackArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.event.lower(), Plain::List(vec![self.delay.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct SinkTermArguments {
    event: Bytes,
    reason: String,
}

impl Arguments for SinkTermArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.event.lower(), self.reason.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct SinkAckWithArguments {
    event: Bytes,
    step: Vec<StepPart>,
}

impl Arguments for SinkAckWithArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.event.lower(), self.step.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct StreamHandle(pub(crate) Object);

#[uniffi::export]
impl StreamHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn publish(&self, arguments: StreamPublishArguments) -> Result<Published, CoreError> {
        call::wait(&self.0, "stream.publish", arguments.list()).await
    }

    pub async fn publish_batch(
        &self,
        arguments: StreamPublishBatchArguments,
    ) -> Result<Vec<Published>, CoreError> {
        call::wait(&self.0, "stream.publish_batch", arguments.list()).await
    }

    pub async fn request(&self, arguments: StreamRequestArguments) -> Result<Bytes, CoreError> {
        call::wait(&self.0, "stream.request", arguments.list()).await
    }

    pub async fn reply(&self, arguments: StreamReplyArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.reply", arguments.list()).await
    }

    pub async fn remove(&self, id: String) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.remove", vec![id.lower()]).await
    }

    pub async fn destroy_object(&self) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.destroy", vec![]).await
    }

    pub async fn delete_group(&self, group: String) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.delete_group", vec![group.lower()]).await
    }

    pub async fn disband(&self, group: String) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.disband", vec![group.lower()]).await
    }

    pub async fn reader(&self, arguments: StreamReaderArguments) -> Result<Arc<ReaderHandle>, CoreError> {
        call::wait(&self.0, "stream.reader", arguments.list()).await
    }

    pub async fn sink(&self, arguments: StreamSinkArguments) -> Result<Arc<SinkHandle>, CoreError> {
        call::wait(&self.0, "stream.sink", arguments.list()).await
    }

    pub async fn serve(&self, arguments: StreamServeArguments) -> Result<Arc<ServingHandle>, CoreError> {
        call::wait(&self.0, "stream.serve", arguments.list()).await
    }

    pub async fn info(&self) -> Result<Option<StreamInfo>, CoreError> {
        call::wait(&self.0, "stream.info", vec![]).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "stream.close", vec![]).await
    }

    pub fn stored_codec(&self) -> Result<String, CoreError> {
        call::now(&self.0, "stream.stored_codec", vec![])
    }

    pub async fn events(&self, arguments: StreamEventsArguments) -> Result<Vec<StoredEvent>, CoreError> {
        call::wait(&self.0, "stream.events", arguments.list()).await
    }

    pub async fn group(&self, group: String) -> Result<GroupDetails, CoreError> {
        call::wait(&self.0, "stream.group", vec![group.lower()]).await
    }

    pub async fn pending(&self, arguments: StreamPendingArguments) -> Result<Vec<PendingEvent>, CoreError> {
        call::wait(&self.0, "stream.pending", arguments.list()).await
    }

    pub async fn why(&self, arguments: StreamWhyArguments) -> Result<Why, CoreError> {
        call::wait(&self.0, "stream.why", arguments.list()).await
    }

    pub async fn edit_group(&self, arguments: StreamEditGroupArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "stream.edit_group", arguments.list()).await
    }

    pub async fn pause(&self, group: String) -> Result<(), CoreError> {
        call::wait(&self.0, "stream.pause", vec![group.lower()]).await
    }

    pub async fn resume(&self, group: String) -> Result<(), CoreError> {
        call::wait(&self.0, "stream.resume", vec![group.lower()]).await
    }

    pub async fn seek(&self, arguments: StreamSeekArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "stream.seek", arguments.list()).await
    }

    pub async fn skip(&self, arguments: StreamSkipArguments) -> Result<bool, CoreError> {
        call::wait(&self.0, "stream.skip", arguments.list()).await
    }

    pub async fn redrive(&self, arguments: StreamRedriveArguments) -> Result<Redriven, CoreError> {
        call::wait(&self.0, "stream.redrive", arguments.list()).await
    }

    pub async fn purge(&self) -> Result<i64, CoreError> {
        call::wait(&self.0, "stream.purge", vec![]).await
    }
}

impl Lift for Arc<StreamHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(StreamHandle).map(Self::new)
    }
}

impl Lower for Arc<StreamHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct StreamPublishArguments {
    topic: String,
    payload: Bytes,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    dedup_id: Option<String>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    expect_last: Option<i64>,
    #[uniffi(default)]
    if_exists: bool,
}

impl Arguments for StreamPublishArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.topic.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.key.lower(),
                self.headers.lower(),
                self.dedup_id.lower(),
                self.delay.lower(),
                self.expect_last.lower(),
                self.if_exists.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StreamPublishBatchArguments {
    messages: Vec<StreamPublishArguments>,
    #[uniffi(default)]
    expect_last: Option<i64>,
    #[uniffi(default)]
    if_exists: bool,
}

impl Arguments for StreamPublishBatchArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.messages.lower(), Plain::List(vec![self.expect_last.lower(), self.if_exists.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StreamRequestArguments {
    topic: String,
    payload: Bytes,
    timeout: Millis,
}

impl Arguments for StreamRequestArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.topic.lower(), self.payload.lower(), Plain::List(vec![self.timeout.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StreamReplyArguments {
    event: Vec<Header>,
    payload: Bytes,
}

impl Arguments for StreamReplyArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.event.lower(), self.payload.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct StreamReaderArguments {
    #[uniffi(default)]
    from: Option<Start>,
    #[uniffi(default)]
    topics: Vec<String>,
    #[uniffi(default)]
    replay: Option<f64>,
}

impl Arguments for StreamReaderArguments {
    fn list(self) -> Vec<Plain> {
        vec![Plain::List(vec![self.from.lower(), self.topics.lower(), self.replay.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StreamSinkArguments {
    group: String,
    #[uniffi(default)]
    from: Option<Start>,
    #[uniffi(default)]
    topics: Vec<String>,
    #[uniffi(default)]
    order: Option<Ordering>,
    #[uniffi(default)]
    partitions: Option<i64>,
    #[uniffi(default)]
    ack_wait: Option<Millis>,
    #[uniffi(default)]
    backoff: Vec<Millis>,
    #[uniffi(default)]
    max_deliver: Option<i64>,
    #[uniffi(default)]
    dead_letter: Option<String>,
    #[uniffi(default)]
    max_in_flight: Option<i64>,
    #[uniffi(default)]
    prefetch: Option<i64>,
    #[uniffi(default)]
    lease: Option<Millis>,
}

impl Arguments for StreamSinkArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.group.lower(),
            Plain::List(vec![
                self.from.lower(),
                self.topics.lower(),
                self.order.lower(),
                self.partitions.lower(),
                self.ack_wait.lower(),
                self.backoff.lower(),
                self.max_deliver.lower(),
                self.dead_letter.lower(),
                self.max_in_flight.lower(),
                self.prefetch.lower(),
                self.lease.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StreamServeArguments {
    group: String,
    #[uniffi(default)]
    from: Option<Start>,
    #[uniffi(default)]
    topics: Vec<String>,
    #[uniffi(default)]
    order: Option<Ordering>,
    #[uniffi(default)]
    partitions: Option<i64>,
    #[uniffi(default)]
    ack_wait: Option<Millis>,
    #[uniffi(default)]
    backoff: Vec<Millis>,
    #[uniffi(default)]
    max_deliver: Option<i64>,
    #[uniffi(default)]
    dead_letter: Option<String>,
    #[uniffi(default)]
    max_in_flight: Option<i64>,
    #[uniffi(default)]
    prefetch: Option<i64>,
    #[uniffi(default)]
    lease: Option<Millis>,
    #[uniffi(default)]
    concurrency: Option<i64>,
    #[uniffi(default)]
    grace: Option<Millis>,
}

impl Arguments for StreamServeArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.group.lower(),
            Plain::List(vec![
                self.from.lower(),
                self.topics.lower(),
                self.order.lower(),
                self.partitions.lower(),
                self.ack_wait.lower(),
                self.backoff.lower(),
                self.max_deliver.lower(),
                self.dead_letter.lower(),
                self.max_in_flight.lower(),
                self.prefetch.lower(),
                self.lease.lower(),
                self.concurrency.lower(),
                self.grace.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StreamEventsArguments {
    start: Start,
    max: i64,
}

impl Arguments for StreamEventsArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.start.lower(), self.max.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct StreamPendingArguments {
    group: String,
    max: i64,
}

impl Arguments for StreamPendingArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.group.lower(), self.max.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct StreamWhyArguments {
    group: String,
    #[uniffi(default)]
    event: Option<String>,
}

impl Arguments for StreamWhyArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.group.lower(), Plain::List(vec![self.event.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct StreamEditGroupArguments {
    group: String,
    #[uniffi(default)]
    ack_wait: Option<Millis>,
    #[uniffi(default)]
    backoff: Vec<Millis>,
    #[uniffi(default)]
    max_deliver: Option<i64>,
    #[uniffi(default)]
    dead_letter: Option<String>,
}

impl Arguments for StreamEditGroupArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.group.lower(),
            Plain::List(vec![
                self.ack_wait.lower(),
                self.backoff.lower(),
                self.max_deliver.lower(),
                self.dead_letter.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct StreamSeekArguments {
    group: String,
    start: Start,
}

impl Arguments for StreamSeekArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.group.lower(), self.start.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct StreamSkipArguments {
    group: String,
    id: String,
}

impl Arguments for StreamSkipArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.group.lower(), self.id.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct StreamRedriveArguments {
    group: String,
    #[uniffi(default)]
    event: Option<String>,
    #[uniffi(default)]
    max: Option<i64>,
}

impl Arguments for StreamRedriveArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.group.lower(), Plain::List(vec![self.event.lower(), self.max.lower()])]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct ReaderHandle(pub(crate) Object);

#[uniffi::export]
impl ReaderHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn next(&self, max: i64) -> Result<Vec<Item>, CoreError> {
        call::wait(&self.0, "reader.next", vec![max.lower()]).await
    }

    pub async fn wait(&self, max: i64) -> Result<(), CoreError> {
        call::wait(&self.0, "reader.wait", vec![max.lower()]).await
    }

    pub fn take(&self, max: i64) -> Result<Option<Vec<Item>>, CoreError> {
        call::now(&self.0, "reader.take", vec![max.lower()])
    }

    pub fn position(&self, untold: Option<i64>) -> Result<String, CoreError> {
        call::now(&self.0, "reader.position", vec![untold.lower()])
    }

    pub fn close_object(&self) -> Result<(), CoreError> {
        call::now(&self.0, "reader.close", vec![])
    }
}

impl Lift for Arc<ReaderHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(ReaderHandle).map(Self::new)
    }
}

impl Lower for Arc<ReaderHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct MergedReaderHandle(pub(crate) Object);

#[uniffi::export]
impl MergedReaderHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn next(&self, max: i64) -> Result<Vec<Merged>, CoreError> {
        call::wait(&self.0, "merged.next", vec![max.lower()]).await
    }

    pub async fn wait(&self, max: i64) -> Result<(), CoreError> {
        call::wait(&self.0, "merged.wait", vec![max.lower()]).await
    }

    pub fn take(&self, max: i64) -> Result<Option<Vec<Merged>>, CoreError> {
        call::now(&self.0, "merged.take", vec![max.lower()])
    }

    pub fn close_object(&self) -> Result<(), CoreError> {
        call::now(&self.0, "merged.close", vec![])
    }
}

impl Lift for Arc<MergedReaderHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(MergedReaderHandle).map(Self::new)
    }
}

impl Lower for Arc<MergedReaderHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct JobHandle(pub(crate) Object);

#[uniffi::export]
impl JobHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub fn id(&self) -> Result<String, CoreError> {
        call::now(&self.0, "job.id", vec![])
    }

    pub fn kind(&self) -> Result<String, CoreError> {
        call::now(&self.0, "job.kind", vec![])
    }

    pub fn name(&self) -> Result<String, CoreError> {
        call::now(&self.0, "job.name", vec![])
    }

    pub fn payload(&self) -> Result<Bytes, CoreError> {
        call::now(&self.0, "job.payload", vec![])
    }

    pub fn version(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "job.version", vec![])
    }

    pub fn remembers(&self, name: String) -> Result<bool, CoreError> {
        call::now(&self.0, "job.remembers", vec![name.lower()])
    }

    pub fn recall(&self, name: String) -> Result<Bytes, CoreError> {
        call::now(&self.0, "job.recall", vec![name.lower()])
    }

    pub fn key(&self) -> Result<String, CoreError> {
        call::now(&self.0, "job.key", vec![])
    }

    pub fn tenant(&self) -> Result<String, CoreError> {
        call::now(&self.0, "job.tenant", vec![])
    }

    pub fn attempt(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "job.attempt", vec![])
    }

    pub fn batch_succeeded(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "job.batch_succeeded", vec![])
    }

    pub fn batch_failed(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "job.batch_failed", vec![])
    }

    pub fn fence(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "job.fence", vec![])
    }

    pub fn headers(&self) -> Result<Vec<Header>, CoreError> {
        call::now(&self.0, "job.headers", vec![])
    }

    pub fn header(&self, name: String) -> Result<String, CoreError> {
        call::now(&self.0, "job.header", vec![name.lower()])
    }

    pub fn time_left(&self) -> Result<Option<Millis>, CoreError> {
        call::now(&self.0, "job.time_left", vec![])
    }

    pub fn stop_reason(&self) -> Result<Option<CancelLevel>, CoreError> {
        call::now(&self.0, "job.stop_reason", vec![])
    }

    pub fn set_timed(&self, timed: bool) -> Result<(), CoreError> {
        call::now(&self.0, "job.set_timed", vec![timed.lower()])
    }

    pub fn check(&self) -> Result<(), CoreError> {
        call::now(&self.0, "job.check", vec![])
    }

    pub async fn results(&self) -> Result<Vec<Option<Bytes>>, CoreError> {
        call::wait(&self.0, "job.results", vec![]).await
    }

    pub async fn progress(&self, text: String) -> Result<(), CoreError> {
        call::wait(&self.0, "job.progress", vec![text.lower()]).await
    }

    pub async fn enqueue(&self, arguments: JobEnqueueArguments) -> Result<String, CoreError> {
        call::wait(&self.0, "job.enqueue", arguments.list()).await
    }

    pub async fn remember(&self, arguments: JobRememberArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "job.remember", arguments.list()).await
    }

    pub async fn receive(&self) -> Result<bool, CoreError> {
        call::wait(&self.0, "job.receive", vec![]).await
    }

    pub async fn done_with(&self, arguments: JobDoneWithArguments) -> Result<(), CoreError> {
        call::wait(&self.0, "job.done_with", arguments.list()).await
    }

    pub async fn ack_with(&self, step: Vec<StepPart>) -> Result<(), CoreError> {
        call::wait(&self.0, "job.ack_with", vec![step.lower()]).await
    }

    pub fn message(&self) -> Result<Bytes, CoreError> {
        call::now(&self.0, "job.message", vec![])
    }

    pub fn asks(&self) -> Result<bool, CoreError> {
        call::now(&self.0, "job.asks", vec![])
    }

    pub fn answer(&self, payload: Bytes) -> Result<(), CoreError> {
        call::now(&self.0, "job.answer", vec![payload.lower()])
    }

    pub fn keep(&self, state: Bytes) -> Result<(), CoreError> {
        call::now(&self.0, "job.keep", vec![state.lower()])
    }

    pub fn kept(&self) -> Result<Option<Bytes>, CoreError> {
        call::now(&self.0, "job.kept", vec![])
    }

    pub fn give_up(&self, reason: String) -> Result<(), CoreError> {
        call::now(&self.0, "job.give_up", vec![reason.lower()])
    }

    pub fn postpone(&self, pause: Millis) -> Result<(), CoreError> {
        call::now(&self.0, "job.postpone", vec![pause.lower()])
    }

    pub fn leave_open(&self, within: Millis) -> Result<String, CoreError> {
        call::now(&self.0, "job.leave_open", vec![within.lower()])
    }
}

impl Lift for Arc<JobHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(JobHandle).map(Self::new)
    }
}

impl Lower for Arc<JobHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct JobEnqueueArguments {
    kind: String,
    payload: Bytes,
    #[uniffi(default)]
    task_id: Option<String>,
    #[uniffi(default)]
    key: Option<String>,
    #[uniffi(default)]
    at_once: Option<i64>,
    #[uniffi(default)]
    tenant: Option<String>,
    #[uniffi(default)]
    priority: Option<i64>,
    #[uniffi(default)]
    delay: Option<Millis>,
    #[uniffi(default)]
    not_before: Option<Moment>,
    #[uniffi(default)]
    expires: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    unique: Option<String>,
    #[uniffi(default)]
    unique_until_start: bool,
    #[uniffi(default)]
    unique_for: Option<Millis>,
    #[uniffi(default)]
    debounce: Option<Millis>,
    #[uniffi(default)]
    debounce_max: Option<Millis>,
    #[uniffi(default)]
    park: bool,
    #[uniffi(default)]
    version: Option<i64>,
    #[uniffi(default)]
    wait_for_room: Option<Millis>,
    #[uniffi(default)]
    after: Vec<String>,
    #[uniffi(default)]
    moves: Option<Moves>,
    #[uniffi(default)]
    any_worker: bool,
    #[uniffi(default)]
    headers: Vec<Header>,
    #[uniffi(default)]
    keep_result: Option<bool>,
}

impl Arguments for JobEnqueueArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.kind.lower(),
            self.payload.lower(),
            Plain::List(vec![
                self.task_id.lower(),
                self.key.lower(),
                self.at_once.lower(),
                self.tenant.lower(),
                self.priority.lower(),
                self.delay.lower(),
                self.not_before.lower(),
                self.expires.lower(),
                self.time_limit.lower(),
                self.retries.lower(),
                self.retry_after.lower(),
                self.unique.lower(),
                self.unique_until_start.lower(),
                self.unique_for.lower(),
                self.debounce.lower(),
                self.debounce_max.lower(),
                self.park.lower(),
                self.version.lower(),
                self.wait_for_room.lower(),
                self.after.lower(),
                self.moves.lower(),
                self.any_worker.lower(),
                self.headers.lower(),
                self.keep_result.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct JobRememberArguments {
    name: String,
    result: Bytes,
}

impl Arguments for JobRememberArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.name.lower(), self.result.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct JobDoneWithArguments {
    result: Bytes,
    step: Vec<StepPart>,
}

impl Arguments for JobDoneWithArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.result.lower(), self.step.lower()]
    }
}

/// The `close` and `destroy` that uniffi adds only free this handle. The operations are `close_object` and `destroy_object`.
#[derive(uniffi::Object)]
pub struct WorkerHandle(pub(crate) Object);

#[uniffi::export]
impl WorkerHandle {
    pub fn object_name(&self) -> String {
        self.0.name().to_owned()
    }

    pub async fn wait(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "worker.wait", vec![]).await
    }

    pub fn turn(&self, arguments: WorkerTurnArguments) -> Result<Option<FetchedJobs>, CoreError> {
        call::now(&self.0, "worker.turn", arguments.list())
    }

    pub fn running(&self) -> Result<i64, CoreError> {
        call::now(&self.0, "worker.running", vec![])
    }

    pub async fn ended(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "worker.ended", vec![]).await
    }

    pub async fn close_object(&self) -> Result<(), CoreError> {
        call::wait(&self.0, "worker.close", vec![]).await
    }
}

impl Lift for Arc<WorkerHandle> {
    fn lift(answer: Plain) -> Result<Self> {
        Object::lift(answer).map(WorkerHandle).map(Self::new)
    }
}

impl Lower for Arc<WorkerHandle> {
    fn lower(self) -> Plain {
        self.0.clone().into()
    }
}

#[derive(uniffi::Record)]
pub struct WorkerTurnArguments {
    max: i64,
    ended: Vec<CallEnd>,
}

impl Arguments for WorkerTurnArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.max.lower(), self.ended.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnSetArguments {
    key: String,
    value: Bytes,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_revision: Option<i64>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
    #[uniffi(default)]
    if_absent: bool,
    #[uniffi(default)]
    ttl: Option<Millis>,
}

impl Arguments for TxnSetArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            self.value.lower(),
            Plain::List(vec![
                self.if_present.lower(),
                self.if_revision.lower(),
                self.if_value.lower(),
                self.if_absent.lower(),
                self.ttl.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct TxnDeleteArguments {
    key: String,
    #[uniffi(default)]
    if_present: bool,
    #[uniffi(default)]
    if_revision: Option<i64>,
    #[uniffi(default)]
    if_value: Option<Bytes>,
}

impl Arguments for TxnDeleteArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![self.if_present.lower(), self.if_revision.lower(), self.if_value.lower()]),
        ]
    }
}

#[derive(uniffi::Record)]
pub struct TxnIncrArguments {
    key: String,
    by: i64,
    #[uniffi(default)]
    min: Option<i64>,
    #[uniffi(default)]
    max: Option<i64>,
}

impl Arguments for TxnIncrArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.by.lower(), Plain::List(vec![self.min.lower(), self.max.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct TxnIncrFloatArguments {
    key: String,
    by: f64,
    #[uniffi(default)]
    min: Option<f64>,
    #[uniffi(default)]
    max: Option<f64>,
}

impl Arguments for TxnIncrFloatArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.by.lower(), Plain::List(vec![self.min.lower(), self.max.lower()])]
    }
}

#[derive(uniffi::Record)]
pub struct TxnListAppendArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for TxnListAppendArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnListAppendUniqueArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for TxnListAppendUniqueArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnListRemoveArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for TxnListRemoveArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnSetAddArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for TxnSetAddArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnSetRemoveArguments {
    key: String,
    items: Vec<Bytes>,
}

impl Arguments for TxnSetRemoveArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.items.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnTouchArguments {
    key: String,
    ttl: Option<Millis>,
}

impl Arguments for TxnTouchArguments {
    fn list(self) -> Vec<Plain> {
        vec![self.key.lower(), self.ttl.lower()]
    }
}

#[derive(uniffi::Record)]
pub struct TxnWhenArguments {
    key: String,
    #[uniffi(default)]
    present: bool,
    #[uniffi(default)]
    revision: Option<i64>,
    #[uniffi(default)]
    value: Option<Bytes>,
    #[uniffi(default)]
    absent: bool,
}

impl Arguments for TxnWhenArguments {
    fn list(self) -> Vec<Plain> {
        vec![
            self.key.lower(),
            Plain::List(vec![
                self.present.lower(),
                self.revision.lower(),
                self.value.lower(),
                self.absent.lower(),
            ]),
        ]
    }
}

#[derive(uniffi::Enum)]
pub enum Part {
    Set(TxnSetArguments),
    Delete(TxnDeleteArguments),
    Incr(TxnIncrArguments),
    IncrFloat(TxnIncrFloatArguments),
    ListAppend(TxnListAppendArguments),
    ListAppendUnique(TxnListAppendUniqueArguments),
    ListRemove(TxnListRemoveArguments),
    SetAdd(TxnSetAddArguments),
    SetRemove(TxnSetRemoveArguments),
    Touch(TxnTouchArguments),
}

impl Arguments for Part {
    fn list(self) -> Vec<Plain> {
        let (word, mut list) = match self {
            Self::Set(arguments) => ("set", arguments.list()),
            Self::Delete(arguments) => ("delete", arguments.list()),
            Self::Incr(arguments) => ("incr", arguments.list()),
            Self::IncrFloat(arguments) => ("incr_float", arguments.list()),
            Self::ListAppend(arguments) => ("list_append", arguments.list()),
            Self::ListAppendUnique(arguments) => ("list_append_unique", arguments.list()),
            Self::ListRemove(arguments) => ("list_remove", arguments.list()),
            Self::SetAdd(arguments) => ("set_add", arguments.list()),
            Self::SetRemove(arguments) => ("set_remove", arguments.list()),
            Self::Touch(arguments) => ("touch", arguments.list()),
        };
        list.insert(0, word.into());
        list
    }
}

#[derive(uniffi::Record)]
pub struct KindOptions {
    #[uniffi(default)]
    retries: Option<i64>,
    #[uniffi(default)]
    retry_after: Option<Millis>,
    #[uniffi(default)]
    time_limit: Option<Millis>,
    #[uniffi(default)]
    keep_result: Option<bool>,
}

impl Lower for KindOptions {
    fn lower(self) -> Plain {
        Plain::Record(vec![
            ("retries".to_owned(), self.retries.lower()),
            ("retry_after".to_owned(), self.retry_after.lower()),
            ("time_limit".to_owned(), self.time_limit.lower()),
            ("keep_result".to_owned(), self.keep_result.lower()),
        ])
    }
}

#[derive(uniffi::Record)]
pub struct Event {
    kind: EventKind,
    key: Option<String>,
    value: Option<Shaped>,
    shape: Option<Shape>,
    old: Option<Shaped>,
    revision: i64,
    coalesced: i64,
    reason: Option<Reason>,
}

lifted!(Event { kind, key, value, shape, old, revision, coalesced, reason });

#[derive(uniffi::Record)]
pub struct StreamEvent {
    id: String,
    topic: String,
    key: Option<String>,
    headers: Vec<Header>,
    value: Bytes,
    at: Moment,
    seq: i64,
}

lifted!(StreamEvent { id, topic, key, headers, value, at, seq });

#[derive(uniffi::Record)]
pub struct Announcement {
    peer: String,
    name: String,
    value: Bytes,
}

lifted!(Announcement { peer, name, value });

#[derive(uniffi::Record)]
pub struct Attempt {
    number: i64,
    started: Option<Moment>,
    ended: Option<Moment>,
    worker: String,
    outcome: AttemptOutcome,
    error: Option<String>,
}

lifted!(Attempt { number, started, ended, worker, outcome, error });

#[derive(uniffi::Record)]
pub struct Backlog {
    tenant: String,
    kind: String,
    priority: i64,
    tasks: i64,
    oldest: Millis,
}

lifted!(Backlog { tenant, kind, priority, tasks, oldest });

#[derive(uniffi::Record)]
pub struct Batch {
    tasks: Vec<String>,
    last: Option<String>,
}

lifted!(Batch { tasks, last });

#[derive(uniffi::Record)]
pub struct BulkResult {
    matched: i64,
    changed: i64,
    scanned: i64,
    total: i64,
    cursor: Option<String>,
}

lifted!(BulkResult { matched, changed, scanned, total, cursor });

#[derive(uniffi::Record)]
pub struct ChannelPeer {
    id: String,
    address: String,
    live: bool,
    member: bool,
    here: bool,
}

lifted!(ChannelPeer { id, address, live, member, here });

#[derive(uniffi::Record)]
pub struct Counted {
    revision: i64,
    value: i64,
}

lifted!(Counted { revision, value });

#[derive(uniffi::Record)]
pub struct CountedFloat {
    revision: i64,
    value: f64,
}

lifted!(CountedFloat { revision, value });

#[derive(uniffi::Record)]
pub struct Decision {
    allowed: bool,
    limit: i64,
    remaining: i64,
    retry_after: Millis,
    reset_after: Millis,
    retry_after_seconds: i64,
    degraded: bool,
}

lifted!(Decision { allowed, limit, remaining, retry_after, reset_after, retry_after_seconds, degraded });

#[derive(uniffi::Record)]
pub struct Durability {
    persistence: Persistence,
    replicas: Option<i64>,
    confirmed_by: i64,
    eviction: Option<String>,
}

lifted!(Durability { persistence, replicas, confirmed_by, eviction });

#[derive(uniffi::Record)]
pub struct Edited {
    revision: i64,
    changed: bool,
    len: i64,
}

lifted!(Edited { revision, changed, len });

#[derive(uniffi::Record)]
pub struct Entry {
    value: Shaped,
    revision: i64,
    expires: Option<Moment>,
    shape: Shape,
}

lifted!(Entry { value, revision, expires, shape });

#[derive(uniffi::Record)]
pub struct Finding {
    server: String,
    subject: String,
    severity: Severity,
    message: String,
    remedy: String,
}

lifted!(Finding { server, subject, severity, message, remedy });

#[derive(uniffi::Record)]
pub struct Gap {
    first_missing: String,
    next: String,
    count: i64,
}

lifted!(Gap { first_missing, next, count });

#[derive(uniffi::Record)]
pub struct GroupDetails {
    name: String,
    topics: Vec<String>,
    order: String,
    partitions: i64,
    ack_wait: Millis,
    backoff: Vec<Millis>,
    max_deliver: i64,
    dead_letter: Option<String>,
    paused: bool,
    position: String,
}

lifted!(GroupDetails {
    name,
    topics,
    order,
    partitions,
    ack_wait,
    backoff,
    max_deliver,
    dead_letter,
    paused,
    position
});

#[derive(uniffi::Record)]
pub struct GroupInfo {
    name: String,
    lag: i64,
    pending: i64,
    oldest_pending: Option<Millis>,
    consumers: i64,
}

lifted!(GroupInfo { name, lag, pending, oldest_pending, consumers });

#[derive(uniffi::Record)]
pub struct Kept {
    version: String,
    acks: i64,
    hinted: i64,
    strong: bool,
}

lifted!(Kept { version, acks, hinted, strong });

#[derive(uniffi::Record)]
pub struct KindInfo {
    kind: String,
    queued: i64,
    delayed: i64,
    running: i64,
    retrying: i64,
    parked: i64,
    done: i64,
    dead: i64,
    cancelled: i64,
    enqueued_total: i64,
    started_total: i64,
    done_total: i64,
    failed_total: i64,
    crashed_total: i64,
    dead_total: i64,
    oldest: Millis,
    oldest_task: Option<String>,
}

lifted!(KindInfo {
    kind,
    queued,
    delayed,
    running,
    retrying,
    parked,
    done,
    dead,
    cancelled,
    enqueued_total,
    started_total,
    done_total,
    failed_total,
    crashed_total,
    dead_total,
    oldest,
    oldest_task
});

#[derive(uniffi::Record)]
pub struct LimitInfo {
    tenant: Option<String>,
    kind: Option<String>,
    key: Option<String>,
    running: Option<i64>,
    waiting: Option<i64>,
    rate: Option<i64>,
    period: Option<Millis>,
    burst: Option<i64>,
    share: i64,
    paused: bool,
    running_now: i64,
    waiting_now: i64,
}

lifted!(LimitInfo {
    tenant,
    kind,
    key,
    running,
    waiting,
    rate,
    period,
    burst,
    share,
    paused,
    running_now,
    waiting_now
});

#[derive(uniffi::Record)]
pub struct Listing {
    objects: Vec<ObjectInfo>,
    unreachable: Vec<String>,
}

lifted!(Listing { objects, unreachable });

#[derive(uniffi::Record)]
pub struct MapEntry {
    key: String,
    value: Bytes,
    items: Vec<Bytes>,
    revision: i64,
    expires: Option<Moment>,
}

lifted!(MapEntry { key, value, items, revision, expires });

#[derive(uniffi::Record)]
pub struct MapInfo {
    codec: String,
    keys: i64,
    position: String,
}

lifted!(MapInfo { codec, keys, position });

#[derive(uniffi::Record)]
pub struct MapPage {
    entries: Vec<MapEntry>,
    cursor: Option<String>,
}

lifted!(MapPage { entries, cursor });

#[derive(uniffi::Record)]
pub struct MemberInfo {
    address: String,
    live: bool,
    partitions: i64,
    leaving: bool,
    keys: i64,
    bytes: i64,
    hints: i64,
    incoming: i64,
    outgoing: i64,
}

lifted!(MemberInfo { address, live, partitions, leaving, keys, bytes, hints, incoming, outgoing });

#[derive(uniffi::Record)]
pub struct ObjectInfo {
    scope: String,
    name: String,
    kind: ObjectKind,
}

lifted!(ObjectInfo { scope, name, kind });

#[derive(uniffi::Record)]
pub struct Owners {
    peers: Vec<String>,
    here: bool,
    partition: i64,
    previous: Vec<String>,
}

lifted!(Owners { peers, here, partition, previous });

#[derive(uniffi::Record)]
pub struct PendingEvent {
    id: String,
    topic: String,
    key: Option<String>,
    consumer: Option<String>,
    error: Option<String>,
    deliveries: i64,
    age: Millis,
    held: Option<Millis>,
    due: Option<Moment>,
}

lifted!(PendingEvent { id, topic, key, consumer, error, deliveries, age, held, due });

#[derive(uniffi::Record)]
pub struct PoolInfo {
    codec: String,
    slots: i64,
    lease: Millis,
    paused: bool,
    kinds: Vec<KindInfo>,
}

lifted!(PoolInfo { codec, slots, lease, paused, kinds });

#[derive(uniffi::Record)]
pub struct Position {
    generation: i64,
    revision: i64,
}

lifted!(Position { generation, revision });

#[derive(uniffi::Record)]
pub struct Published {
    id: Option<String>,
    duplicate: bool,
}

lifted!(Published { id, duplicate });

#[derive(uniffi::Record)]
pub struct Reconciled {
    started: Vec<String>,
    stopped: Vec<String>,
}

lifted!(Reconciled { started, stopped });

#[derive(uniffi::Record)]
pub struct Redriven {
    sent: i64,
    gone: i64,
    more: bool,
}

lifted!(Redriven { sent, gone, more });

#[derive(uniffi::Record)]
pub struct RingEvent {
    number: i64,
    kind: RingEventKind,
    address: Option<String>,
    reason: Option<String>,
    lost: Vec<i64>,
}

lifted!(RingEvent { number, kind, address, reason, lost });

#[derive(uniffi::Record)]
pub struct RingStatus {
    members: Vec<MemberInfo>,
    ready: bool,
    keys: i64,
    bytes: i64,
    hints: i64,
    incoming: i64,
    outgoing: i64,
    transferred: i64,
    repaired: i64,
    waiting_for: Vec<String>,
    ignored: i64,
    lag: Millis,
    serving: bool,
    problems: Vec<String>,
    evicted: i64,
    protocol: i64,
    began: i64,
}

lifted!(RingStatus {
    members,
    ready,
    keys,
    bytes,
    hints,
    incoming,
    outgoing,
    transferred,
    repaired,
    waiting_for,
    ignored,
    lag,
    serving,
    problems,
    evicted,
    protocol,
    began
});

#[derive(uniffi::Record)]
pub struct ScheduleInfo {
    name: String,
    kind: String,
    tenant: String,
    next: Option<Moment>,
    last: Option<String>,
    missed: i64,
    paused: bool,
    cron: Option<String>,
    every: Option<Millis>,
    zone: String,
}

lifted!(ScheduleInfo { name, kind, tenant, next, last, missed, paused, cron, every, zone });

#[derive(uniffi::Record)]
pub struct Sent {
    peers: i64,
    silent: i64,
    subscribers: i64,
}

lifted!(Sent { peers, silent, subscribers });

#[derive(uniffi::Record)]
pub struct ServeCounts {
    running: i64,
    done: i64,
    failed: i64,
    abandoned: i64,
    blocked: i64,
}

lifted!(ServeCounts { running, done, failed, abandoned, blocked });

#[derive(uniffi::Record)]
pub struct SetResult {
    key: String,
    version: Option<String>,
    error: Option<String>,
    maybe_applied: bool,
}

lifted!(SetResult { key, version, error, maybe_applied });

#[derive(uniffi::Record)]
pub struct Status {
    state: State,
    since: Option<Moment>,
}

lifted!(Status { state, since });

#[derive(uniffi::Record)]
pub struct StoreEntry {
    key: String,
    value: Shaped,
    shape: Shape,
    version: String,
    expires: Option<Moment>,
}

lifted!(StoreEntry { key, value, shape, version, expires });

#[derive(uniffi::Record)]
pub struct StoredEvent {
    id: String,
    at: Option<Moment>,
    topic: String,
    key: Option<String>,
    headers: Vec<Header>,
    payload: Bytes,
}

lifted!(StoredEvent { id, at, topic, key, headers, payload });

#[derive(uniffi::Record)]
pub struct StreamInfo {
    len: i64,
    bytes: i64,
    first: Option<String>,
    last: Option<String>,
    groups: Vec<GroupInfo>,
}

lifted!(StreamInfo { len, bytes, first, last, groups });

#[derive(uniffi::Record)]
pub struct TaskCount {
    tenant: Option<String>,
    kind: Option<String>,
    waiting: i64,
    running: i64,
}

lifted!(TaskCount { tenant, kind, waiting, running });

#[derive(uniffi::Record)]
pub struct TaskInfo {
    id: String,
    kind: String,
    version: i64,
    key: Option<String>,
    tenant: String,
    state: TaskState,
    unserved: bool,
    starts: i64,
    failures: i64,
    crashes: i64,
    error: Option<String>,
    progress: String,
    priority: i64,
    worker: Option<String>,
    enqueued: Option<Moment>,
    due: Option<Moment>,
    started: Option<Moment>,
    ended: Option<Moment>,
}

lifted!(TaskInfo {
    id,
    kind,
    version,
    key,
    tenant,
    state,
    unserved,
    starts,
    failures,
    crashes,
    error,
    progress,
    priority,
    worker,
    enqueued,
    due,
    started,
    ended
});

#[derive(uniffi::Record)]
pub struct TaskPage {
    tasks: Vec<TaskInfo>,
    cursor: Option<String>,
    scanned: i64,
    total: i64,
}

lifted!(TaskPage { tasks, cursor, scanned, total });

#[derive(uniffi::Record)]
pub struct Transfer {
    objects: Vec<ObjectInfo>,
    bytes: i64,
    changed: Vec<ObjectInfo>,
    keys: i64,
    events: i64,
    tasks: i64,
}

lifted!(Transfer { objects, bytes, changed, keys, events, tasks });

#[derive(uniffi::Record)]
pub struct TxnDone {
    revision: i64,
    matched: bool,
    changed: bool,
}

lifted!(TxnDone { revision, matched, changed });

#[derive(uniffi::Record)]
pub struct Why {
    cause: WaitCause,
    reason: String,
    remedy: String,
    subject: Option<String>,
    count: Option<i64>,
    limit: Option<i64>,
    until: Option<Moment>,
}

lifted!(Why { cause, reason, remedy, subject, count, limit, until });

#[derive(uniffi::Record)]
pub struct WorkerInfo {
    id: String,
    kinds: Vec<String>,
    group: String,
    slots: i64,
    weight: i64,
    leaving: bool,
    host: String,
    pid: i64,
    version: String,
    concurrency: i64,
    running: i64,
    started: Option<Moment>,
}

lifted!(WorkerInfo {
    id,
    kinds,
    group,
    slots,
    weight,
    leaving,
    host,
    pid,
    version,
    concurrency,
    running,
    started
});

#[derive(uniffi::Record)]
pub struct Written {
    revision: i64,
    changed: bool,
    previous: Option<Shaped>,
}

lifted!(Written { revision, changed, previous });

#[derive(uniffi::Enum)]
pub enum ChannelEvent {
    Message { peer: String, payload: Bytes },
    Gap { peer: String, count: Option<i64> },
    Announced { peer: String, name: String, value: Bytes },
    Withdrawn { peer: String, name: String },
    Up { peer: String },
    Down { peer: String },
    Left { peer: String },
    Reset,
}

lifted!(ChannelEvent:
    "message" => Message { peer, payload },
    "gap" => Gap { peer, count },
    "announced" => Announced { peer, name, value },
    "withdrawn" => Withdrawn { peer, name },
    "up" => Up { peer },
    "down" => Down { peer },
    "left" => Left { peer },
    "reset" => Reset {  }
);

#[derive(uniffi::Enum)]
pub enum TopicEvent {
    Message { topic: String, payload: Bytes },
    Gap { count: Option<i64> },
}

lifted!(TopicEvent:
    "message" => Message { topic, payload },
    "gap" => Gap { count }
);

pub(crate) fn event_fields(of: &api::Event) -> Plain {
    Plain::List(vec![
        of.kind().into(),
        of.key().map(str::to_owned).into(),
        of.value().zip(of.shape()).into(),
        of.shape().into(),
        of.old().zip(of.old_shape()).into(),
        of.revision().into(),
        of.coalesced().into(),
        of.reason().into(),
    ])
}

pub(crate) fn stream_event_fields(of: &api::StreamEvent) -> Plain {
    Plain::List(vec![
        of.id().into(),
        of.topic().to_owned().into(),
        of.key().map(str::to_owned).into(),
        of.headers().into(),
        of.value().into(),
        of.at().into(),
        of.seq().into(),
    ])
}

#[derive(uniffi::Enum)]
pub enum AttemptOutcome {
    Running,
    Done,
    Failed,
    Crashed,
}

impl Lower for AttemptOutcome {
    fn lower(self) -> Plain {
        ["running", "done", "failed", "crashed"][self as usize].into()
    }
}

impl Lift for AttemptOutcome {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "running" => Ok(Self::Running),
            "done" => Ok(Self::Done),
            "failed" => Ok(Self::Failed),
            "crashed" => Ok(Self::Crashed),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum CancelLevel {
    Draining,
    Cancelled,
    Deadline,
    Fenced,
    Closed,
}

impl Lower for CancelLevel {
    fn lower(self) -> Plain {
        ["draining", "cancelled", "deadline", "fenced", "closed"][self as usize].into()
    }
}

impl Lift for CancelLevel {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "draining" => Ok(Self::Draining),
            "cancelled" => Ok(Self::Cancelled),
            "deadline" => Ok(Self::Deadline),
            "fenced" => Ok(Self::Fenced),
            "closed" => Ok(Self::Closed),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum CatchUp {
    Skip,
    Once,
    All,
}

impl Lower for CatchUp {
    fn lower(self) -> Plain {
        ["skip", "once", "all"][self as usize].into()
    }
}

impl Lift for CatchUp {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "skip" => Ok(Self::Skip),
            "once" => Ok(Self::Once),
            "all" => Ok(Self::All),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum ClientStatus {
    Live,
    Lost,
    Refused,
    Closed,
}

impl Lower for ClientStatus {
    fn lower(self) -> Plain {
        ["live", "lost", "refused", "closed"][self as usize].into()
    }
}

impl Lift for ClientStatus {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "live" => Ok(Self::Live),
            "lost" => Ok(Self::Lost),
            "refused" => Ok(Self::Refused),
            "closed" => Ok(Self::Closed),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Consistency {
    One,
    Quorum,
    All,
}

impl Lower for Consistency {
    fn lower(self) -> Plain {
        ["one", "quorum", "all"][self as usize].into()
    }
}

impl Lift for Consistency {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "one" => Ok(Self::One),
            "quorum" => Ok(Self::Quorum),
            "all" => Ok(Self::All),
            _ => unexpected(),
        }
    }
}

/// A field called `message` would hide that of Kotlin's exceptions.
#[derive(Debug, uniffi::Error)]
pub enum CoreError {
    Invalid { text: String, maybe_applied: bool, causes: Vec<String> },
    NotFound { text: String, maybe_applied: bool, causes: Vec<String> },
    Conflict { text: String, maybe_applied: bool, causes: Vec<String> },
    Closed { text: String, maybe_applied: bool, causes: Vec<String> },
    Timeout { text: String, maybe_applied: bool, causes: Vec<String> },
    Unavailable { text: String, maybe_applied: bool, causes: Vec<String> },
    Quorum { text: String, maybe_applied: bool, causes: Vec<String> },
    Limited { text: String, maybe_applied: bool, causes: Vec<String> },
    Fenced { text: String, maybe_applied: bool, causes: Vec<String> },
    Internal { text: String, maybe_applied: bool, causes: Vec<String> },
}

impl From<ponos::Error> for CoreError {
    fn from(error: ponos::Error) -> Self {
        let ((text, causes), maybe_applied) = (call::describe(&error), error.maybe_applied());
        match error.kind() {
            ErrorKind::Invalid => Self::Invalid { text, maybe_applied, causes },
            ErrorKind::NotFound => Self::NotFound { text, maybe_applied, causes },
            ErrorKind::Conflict => Self::Conflict { text, maybe_applied, causes },
            ErrorKind::Closed => Self::Closed { text, maybe_applied, causes },
            ErrorKind::Timeout => Self::Timeout { text, maybe_applied, causes },
            ErrorKind::Unavailable => Self::Unavailable { text, maybe_applied, causes },
            ErrorKind::Quorum => Self::Quorum { text, maybe_applied, causes },
            ErrorKind::Limited => Self::Limited { text, maybe_applied, causes },
            ErrorKind::Fenced => Self::Fenced { text, maybe_applied, causes },
            _ => Self::Internal { text, maybe_applied, causes },
        }
    }
}

impl std::fmt::Display for CoreError {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (Self::Invalid { text, .. }
        | Self::NotFound { text, .. }
        | Self::Conflict { text, .. }
        | Self::Closed { text, .. }
        | Self::Timeout { text, .. }
        | Self::Unavailable { text, .. }
        | Self::Quorum { text, .. }
        | Self::Limited { text, .. }
        | Self::Fenced { text, .. }
        | Self::Internal { text, .. }) = self;
        out.write_str(text)
    }
}

#[derive(uniffi::Enum)]
pub enum EventKind {
    Set,
    Delete,
    Expire,
    Clear,
    Synced,
    Resynced,
}

impl Lower for EventKind {
    fn lower(self) -> Plain {
        ["set", "delete", "expire", "clear", "synced", "resynced"][self as usize].into()
    }
}

impl Lift for EventKind {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "set" => Ok(Self::Set),
            "delete" => Ok(Self::Delete),
            "expire" => Ok(Self::Expire),
            "clear" => Ok(Self::Clear),
            "synced" => Ok(Self::Synced),
            "resynced" => Ok(Self::Resynced),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Mode {
    Exact,
    Fast,
}

impl Lower for Mode {
    fn lower(self) -> Plain {
        ["exact", "fast"][self as usize].into()
    }
}

impl Lift for Mode {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "exact" => Ok(Self::Exact),
            "fast" => Ok(Self::Fast),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Moves {
    Always,
    Idle,
    Never,
}

impl Lower for Moves {
    fn lower(self) -> Plain {
        ["always", "idle", "never"][self as usize].into()
    }
}

impl Lift for Moves {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "always" => Ok(Self::Always),
            "idle" => Ok(Self::Idle),
            "never" => Ok(Self::Never),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum ObjectKind {
    Map,
    Stream,
    Pool,
}

impl Lower for ObjectKind {
    fn lower(self) -> Plain {
        ["map", "stream", "pool"][self as usize].into()
    }
}

impl Lift for ObjectKind {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "map" => Ok(Self::Map),
            "stream" => Ok(Self::Stream),
            "pool" => Ok(Self::Pool),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Ordering {
    None,
    Key,
    Total,
}

impl Lower for Ordering {
    fn lower(self) -> Plain {
        ["none", "key", "total"][self as usize].into()
    }
}

impl Lift for Ordering {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "none" => Ok(Self::None),
            "key" => Ok(Self::Key),
            "total" => Ok(Self::Total),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Overlap {
    Skip,
    Queue,
    Cancel,
    Allow,
}

impl Lower for Overlap {
    fn lower(self) -> Plain {
        ["skip", "queue", "cancel", "allow"][self as usize].into()
    }
}

impl Lift for Overlap {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "skip" => Ok(Self::Skip),
            "queue" => Ok(Self::Queue),
            "cancel" => Ok(Self::Cancel),
            "allow" => Ok(Self::Allow),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Persistence {
    Off,
    Unknown,
    Snapshots,
    Log,
    SyncedLog,
}

impl Lower for Persistence {
    fn lower(self) -> Plain {
        ["off", "unknown", "snapshots", "log", "synced_log"][self as usize].into()
    }
}

impl Lift for Persistence {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "off" => Ok(Self::Off),
            "unknown" => Ok(Self::Unknown),
            "snapshots" => Ok(Self::Snapshots),
            "log" => Ok(Self::Log),
            "synced_log" => Ok(Self::SyncedLog),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Reason {
    Trimmed,
    Forked,
    NewGeneration,
}

impl Lower for Reason {
    fn lower(self) -> Plain {
        ["trimmed", "forked", "new_generation"][self as usize].into()
    }
}

impl Lift for Reason {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "trimmed" => Ok(Self::Trimmed),
            "forked" => Ok(Self::Forked),
            "new_generation" => Ok(Self::NewGeneration),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum RingEventKind {
    Joined,
    Suspected,
    Healed,
    Left,
    Moved,
}

impl Lower for RingEventKind {
    fn lower(self) -> Plain {
        ["joined", "suspected", "healed", "left", "moved"][self as usize].into()
    }
}

impl Lift for RingEventKind {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "joined" => Ok(Self::Joined),
            "suspected" => Ok(Self::Suspected),
            "healed" => Ok(Self::Healed),
            "left" => Ok(Self::Left),
            "moved" => Ok(Self::Moved),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Severity {
    Ok,
    Unknown,
    Warning,
    Danger,
}

impl Lower for Severity {
    fn lower(self) -> Plain {
        ["ok", "unknown", "warning", "danger"][self as usize].into()
    }
}

impl Lift for Severity {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "ok" => Ok(Self::Ok),
            "unknown" => Ok(Self::Unknown),
            "warning" => Ok(Self::Warning),
            "danger" => Ok(Self::Danger),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum Shape {
    Plain,
    List,
    Set,
}

impl Lower for Shape {
    fn lower(self) -> Plain {
        ["plain", "list", "set"][self as usize].into()
    }
}

impl Lift for Shape {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "plain" => Ok(Self::Plain),
            "list" => Ok(Self::List),
            "set" => Ok(Self::Set),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum State {
    Live,
    Stale,
    Resyncing,
    Closed,
}

impl Lower for State {
    fn lower(self) -> Plain {
        ["live", "stale", "resyncing", "closed"][self as usize].into()
    }
}

impl Lift for State {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "live" => Ok(Self::Live),
            "stale" => Ok(Self::Stale),
            "resyncing" => Ok(Self::Resyncing),
            "closed" => Ok(Self::Closed),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum TaskState {
    Queued,
    Delayed,
    Running,
    Retrying,
    Parked,
    Done,
    Dead,
    Cancelled,
}

impl Lower for TaskState {
    fn lower(self) -> Plain {
        ["queued", "delayed", "running", "retrying", "parked", "done", "dead", "cancelled"][self as usize]
            .into()
    }
}

impl Lift for TaskState {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "queued" => Ok(Self::Queued),
            "delayed" => Ok(Self::Delayed),
            "running" => Ok(Self::Running),
            "retrying" => Ok(Self::Retrying),
            "parked" => Ok(Self::Parked),
            "done" => Ok(Self::Done),
            "dead" => Ok(Self::Dead),
            "cancelled" => Ok(Self::Cancelled),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum WaitCause {
    Nothing,
    Running,
    Delay,
    Backoff,
    GivenUp,
    Predecessor,
    Key,
    Paused,
    RunningLimit,
    RateLimit,
    NoWorker,
    WorkerLost,
    Busy,
    Completion,
}

impl Lower for WaitCause {
    fn lower(self) -> Plain {
        [
            "nothing",
            "running",
            "delay",
            "backoff",
            "given_up",
            "predecessor",
            "key",
            "paused",
            "running_limit",
            "rate_limit",
            "no_worker",
            "worker_lost",
            "busy",
            "completion",
        ][self as usize]
            .into()
    }
}

impl Lift for WaitCause {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "nothing" => Ok(Self::Nothing),
            "running" => Ok(Self::Running),
            "delay" => Ok(Self::Delay),
            "backoff" => Ok(Self::Backoff),
            "given_up" => Ok(Self::GivenUp),
            "predecessor" => Ok(Self::Predecessor),
            "key" => Ok(Self::Key),
            "paused" => Ok(Self::Paused),
            "running_limit" => Ok(Self::RunningLimit),
            "rate_limit" => Ok(Self::RateLimit),
            "no_worker" => Ok(Self::NoWorker),
            "worker_lost" => Ok(Self::WorkerLost),
            "busy" => Ok(Self::Busy),
            "completion" => Ok(Self::Completion),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum WhenBehind {
    Keep,
    Skip,
    Reject,
}

impl Lower for WhenBehind {
    fn lower(self) -> Plain {
        ["keep", "skip", "reject"][self as usize].into()
    }
}

impl Lift for WhenBehind {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "keep" => Ok(Self::Keep),
            "skip" => Ok(Self::Skip),
            "reject" => Ok(Self::Reject),
            _ => unexpected(),
        }
    }
}

#[derive(uniffi::Enum)]
pub enum WhenDown {
    Fail,
    Allow,
    Local,
}

impl Lower for WhenDown {
    fn lower(self) -> Plain {
        ["fail", "allow", "local"][self as usize].into()
    }
}

impl Lift for WhenDown {
    fn lift(answer: Plain) -> Result<Self> {
        match String::lift(answer)?.as_str() {
            "fail" => Ok(Self::Fail),
            "allow" => Ok(Self::Allow),
            "local" => Ok(Self::Local),
            _ => unexpected(),
        }
    }
}
