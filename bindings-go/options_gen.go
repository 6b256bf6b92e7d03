// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import (
	"time"
)

// AlsoOptions: options of a further limit.
type AlsoOptions struct {

	// Burst: how many tokens a key can take at once, after a quiet time. Default: the count.
	Burst int
}

func (o AlsoOptions) record() *record {
	given := new(record)
	given.add("burst", unless(o.Burst, 0))
	return given
}

// ApplyOptions: options of a call of a command with state.
type ApplyOptions struct {

	// Timeout: how long it may take, 150 s at most. Default: the "timeout" of the ring, 5 s.
	Timeout time.Duration
}

func (o ApplyOptions) record() *record {
	given := new(record)
	given.add("timeout", unless(o.Timeout, 0))
	return given
}

// BudgetOptions: how many units handlers may spend. Without a rate, the budget is removed.
type BudgetOptions struct {

	// Rate: the units in any Period, for all tenants together. Default: no limit.
	Rate uint64
	// TenantRate: the units in any Period, for each tenant. Default: no limit.
	TenantRate uint64
	// Period: the period of both rates. A rate needs one.
	Period time.Duration
}

func (o BudgetOptions) record() *record {
	given := new(record)
	given.add("rate", unless(o.Rate, 0))
	given.add("tenant_rate", unless(o.TenantRate, 0))
	given.add("period", unless(o.Period, 0))
	return given
}

// BulkOptions: which tasks to change.
type BulkOptions struct {

	// State: their state.
	State TaskState
	// Kind: their kind.
	Kind string
	// Tenant: their tenant.
	Tenant string
	// Key: their key.
	Key string
	// TaskID: the id of a task, or the own id that it was enqueued with.
	TaskID string
	// Error: a part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
	Error string
	// Payload: a part of their payload as it is stored. A task that is done has none.
	Payload string
	// Worker: the id of the worker that runs them, or has done them.
	Worker string
	// Since: the earliest time at which they have ended or were parked, or else were enqueued.
	Since time.Time
	// Until: the latest such time.
	Until time.Time
	// Cursor: where an earlier call with the same filter has stopped.
	Cursor string
	// Scan: after about how many tasks the call returns with a cursor, also if none has matched. So a caller can show
	// progress and stop. Default: no limit.
	Scan int
	// DryRun: the tasks are only counted.
	DryRun bool
	// All: the filter may be empty. So a value that is missing by mistake does not change the whole pool.
	All bool
	// ErrorPattern: the pattern of their last error, as ErrorGroups gives it.
	ErrorPattern string
	// AtMost: if more tasks match or would be cancelled with them, the call fails with [ErrLimited] and changes nothing. So
	// a value that is missing by mistake does little harm. Default: no limit.
	AtMost *int
}

func (o BulkOptions) record() *record {
	given := new(record)
	given.add("state", unless(string(o.State), ""))
	given.add("kind", unless(o.Kind, ""))
	given.add("tenant", unless(o.Tenant, ""))
	given.add("key", unless(o.Key, ""))
	given.add("task_id", unless(o.TaskID, ""))
	given.add("error", unless(o.Error, ""))
	given.add("payload", unless(o.Payload, ""))
	given.add("worker", unless(o.Worker, ""))
	given.add("since", unless(o.Since.UnixMilli(), time.Time{}.UnixMilli()))
	given.add("until", unless(o.Until.UnixMilli(), time.Time{}.UnixMilli()))
	given.add("cursor", unless(o.Cursor, ""))
	given.add("scan", unless(o.Scan, 0))
	given.add("dry_run", unless(o.DryRun, false))
	given.add("all", unless(o.All, false))
	given.add("error_pattern", unless(o.ErrorPattern, ""))
	given.add("at_most", pointee(o.AtMost))
	return given
}

// DashboardOptions: where a dashboard listens, who may use it, and for what.
type DashboardOptions struct {

	// Listen: the address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
	Listen string
	// User: the user of the login. Default: any.
	User string
	// Password: the password of the login, of at least 8 characters. It is needed unless the address is a loopback address.
	Password string
	// ReadOnly: whether it refuses all changes.
	ReadOnly bool
	// HidePayloads: whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors,
	// ids and keys still are.
	HidePayloads bool
	// PathPrefix: the path under which a proxy passes requests on, such as "/ops/ponos".
	PathPrefix string
	// ProxyHost: the host name of a proxy on this machine that has a login of its own. Without a password, only requests
	// for this name and for loopback names are answered.
	ProxyHost string
}

func (o DashboardOptions) record() *record {
	given := new(record)
	given.add("listen", unless(o.Listen, ""))
	given.add("user", unless(o.User, ""))
	given.add("password", unless(o.Password, ""))
	given.add("read_only", unless(o.ReadOnly, false))
	given.add("hide_payloads", unless(o.HidePayloads, false))
	given.add("path_prefix", unless(o.PathPrefix, ""))
	given.add("proxy_host", unless(o.ProxyHost, ""))
	return given
}

// DefineOptions: options of commands with state.
type DefineOptions struct {

	// Mode: when the state is copied. Give all peers the same. Default: "exact".
	Mode Mode
	// Concurrency: for how many keys the handlers run at the same time on this peer. Default: 64.
	Concurrency int
}

func (o DefineOptions) record() *record {
	given := new(record)
	given.add("mode", unless(string(o.Mode), ""))
	given.add("concurrency", unless(o.Concurrency, 0))
	return given
}

// ErrorGroupOptions: which tasks to group by their errors.
type ErrorGroupOptions struct {

	// State: their state. Default: "dead", "parked" and "retrying".
	State TaskState
	// Kind: their kind.
	Kind string
	// Tenant: their tenant.
	Tenant string
}

func (o ErrorGroupOptions) record() *record {
	given := new(record)
	given.add("state", unless(string(o.State), ""))
	given.add("kind", unless(o.Kind, ""))
	given.add("tenant", unless(o.Tenant, ""))
	return given
}

// FeedOptions: where the feed of a pool goes on.
type FeedOptions struct {

	// Cursor: the cursor of the page before. Default: the feed begins now.
	Cursor string
	// Wait: how long to wait if no task has ended. Default: not at all.
	Wait time.Duration
}

func (o FeedOptions) record() *record {
	given := new(record)
	given.add("cursor", unless(o.Cursor, ""))
	given.add("wait", unless(o.Wait, 0))
	return given
}

// FindOptions: which tasks to find.
type FindOptions struct {

	// State: their state.
	State TaskState
	// Kind: their kind.
	Kind string
	// Tenant: their tenant.
	Tenant string
	// Key: their key.
	Key string
	// TaskID: the id of a task, or the own id that it was enqueued with.
	TaskID string
	// Error: a part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
	Error string
	// Payload: a part of their payload as it is stored. A task that is done has none.
	Payload string
	// Worker: the id of the worker that runs them, or has done them.
	Worker string
	// Since: the earliest time at which they have ended or were parked, or else were enqueued.
	Since time.Time
	// Until: the latest such time.
	Until time.Time
	// Cursor: where an earlier call with the same filter has stopped.
	Cursor string
	// Scan: after about how many tasks the call returns with a cursor, also if none has matched. So a caller can show
	// progress and stop. Default: no limit.
	Scan int
	// Max: how many tasks a page has at most. Default: 100.
	Max int
	// ErrorPattern: the pattern of their last error, as ErrorGroups gives it.
	ErrorPattern string
}

func (o FindOptions) record() *record {
	given := new(record)
	given.add("state", unless(string(o.State), ""))
	given.add("kind", unless(o.Kind, ""))
	given.add("tenant", unless(o.Tenant, ""))
	given.add("key", unless(o.Key, ""))
	given.add("task_id", unless(o.TaskID, ""))
	given.add("error", unless(o.Error, ""))
	given.add("payload", unless(o.Payload, ""))
	given.add("worker", unless(o.Worker, ""))
	given.add("since", unless(o.Since.UnixMilli(), time.Time{}.UnixMilli()))
	given.add("until", unless(o.Until.UnixMilli(), time.Time{}.UnixMilli()))
	given.add("cursor", unless(o.Cursor, ""))
	given.add("scan", unless(o.Scan, 0))
	given.add("max", unless(o.Max, 0))
	given.add("error_pattern", unless(o.ErrorPattern, ""))
	return given
}

// GroupOptions: the options of a group that can be changed. Those that are left out stay.
type GroupOptions struct {

	// AckWait: how long a consumer may take to acknowledge an event.
	AckWait time.Duration
	// Backoff: the pauses before the second, third … delivery; a single 0 for no pause.
	Backoff []time.Duration
	// MaxDeliver: how often an event is delivered at most; 0 means no limit.
	MaxDeliver *int
	// DeadLetter: the stream that gets the dead letters; empty for none.
	DeadLetter *string
}

func (o GroupOptions) record() *record {
	given := new(record)
	given.add("ack_wait", unless(o.AckWait, 0))
	given.add("backoff", listed(o.Backoff))
	given.add("max_deliver", pointee(o.MaxDeliver))
	given.add("dead_letter", pointee(o.DeadLetter))
	return given
}

// ImportOptions: how a scope is imported.
type ImportOptions struct {

	// Force: imports also if objects changed during the export. Default: such an export is refused.
	Force bool
	// Parts: gives each pool in the file this many parts, and holds the pools in memory for that. Streams keep their number
	// of parts. Default: as in the file.
	Parts int
	// SpreadTenants: with Parts: the pools spread the tasks of each tenant by key. Default: as in the file.
	SpreadTenants bool
}

func (o ImportOptions) record() *record {
	given := new(record)
	given.add("force", unless(o.Force, false))
	given.add("parts", unless(o.Parts, 0))
	given.add("spread_tenants", unless(o.SpreadTenants, false))
	return given
}

// JoinOptions: options for joining a ring. Each has the same meaning as the parameter of the URL with its name, and may
// not be given in both.
type JoinOptions struct {

	// Peers: where the other peers are: addresses such as "10.0.0.5:7400".
	Peers []string
	// Secret: a secret that all peers of the ring have. It is needed if other machines can reach this peer.
	Secret string
	// Advertise: where others reach this peer, if it listens at "0.0.0.0".
	Advertise string
	// OldSecret: the secret that some peers still have, while the ring changes to Secret.
	OldSecret string
	// RegistryPassword: the password of "registry_user" in etcd or ZooKeeper.
	RegistryPassword string
	// StartWhenDown: a client starts although it finds no ring within two seconds. It keeps looking, and until then its
	// calls fail, or limiters answer as their "when_down" says.
	StartWhenDown bool
	// DataDir: a folder in which the peer also keeps its keys. A write is acknowledged when it is flushed, so the ring
	// survives the end of all peers. Each peer needs its own. A client has no use for it.
	DataDir string
}

func (o JoinOptions) record() *record {
	given := new(record)
	given.add("peers", listed(o.Peers))
	given.add("secret", unless(o.Secret, ""))
	given.add("advertise", unless(o.Advertise, ""))
	given.add("old_secret", unless(o.OldSecret, ""))
	given.add("registry_password", unless(o.RegistryPassword, ""))
	given.add("start_when_down", unless(o.StartWhenDown, false))
	given.add("data_dir", unless(o.DataDir, ""))
	return given
}

// KeepOptions: options of a new state.
type KeepOptions struct {

	// TTL: how long the key lives from now. Default: it keeps the time that it has, and a new key does not expire.
	TTL time.Duration
}

func (o KeepOptions) record() *record {
	given := new(record)
	given.add("ttl", unless(o.TTL, 0))
	return given
}

// LimiterOptions: options of a rate limiter.
type LimiterOptions struct {

	// Burst: how many tokens a key can take at once, after a quiet time. Default: the count.
	Burst int
	// Mode: when the state of a key is copied. Use "exact" for quotas. Default: "fast".
	Mode Mode
	// Lease: this peer takes tokens of busy keys in advance, and hands them out without a round trip. The total is never
	// exceeded, but a short window may be, by the leased tokens.
	Lease bool
	// WhenDown: the answer during an outage. Default: "fail".
	WhenDown WhenDown
	// Timeout: how long a decision may take before it counts as an outage. Default: the "timeout" of the ring, 5 s.
	Timeout time.Duration
}

func (o LimiterOptions) record() *record {
	given := new(record)
	given.add("burst", unless(o.Burst, 0))
	given.add("mode", unless(string(o.Mode), ""))
	given.add("lease", unless(o.Lease, false))
	given.add("when_down", unless(string(o.WhenDown), ""))
	given.add("timeout", unless(o.Timeout, 0))
	return given
}

// MapSetOptions: how a key is set in a map that is not open.
type MapSetOptions struct {

	// TTL: how long the entry lives. Default: for ever.
	TTL time.Duration
}

func (o MapSetOptions) record() *record {
	given := new(record)
	given.add("ttl", unless(o.TTL, 0))
	return given
}

// MetricsOptions: which metrics are wanted beside those of this client.
type MetricsOptions struct {

	// Server: those of all pools, streams and maps of the server. They are the same in every process, so let only one
	// export them.
	Server bool
	// Tenants: the same, and the tasks of each tenant.
	Tenants bool
}

func (o MetricsOptions) record() *record {
	given := new(record)
	given.add("server", unless(o.Server, false))
	given.add("tenants", unless(o.Tenants, false))
	return given
}

// OpenOptions: options for opening a client. Each has the same meaning as the part or the parameter of the URL with its
// name, and may not be given in both.
type OpenOptions struct {

	// User: the ACL user.
	User string
	// Password: the password.
	Password string
	// Timeout: how long a call may take. Default: 5 s.
	Timeout time.Duration
	// ConnectTimeout: how long the first connection may take. Default: 5 s.
	ConnectTimeout time.Duration
	// MaxValue: the largest value in bytes. Default: 1 MiB.
	MaxValue int
	// LogLen: how many log entries the engine keeps for each map. A client that was disconnected for longer has to load the
	// map again. Default: 10,000.
	LogLen uint64
	// Prefix: the prefix of every key and channel in Redis. Default: "ponos:".
	Prefix string
	// TLS: whether to encrypt the connection: "redis://" with it is the same as "rediss://". Default: as the URL says.
	TLS bool
	// CA: a PEM file with the certificate authorities to trust instead of the public ones, or with the server's own
	// certificate.
	CA string
	// Cert: a PEM file with the certificate of this client; needs Key.
	Cert string
	// Key: a PEM file with the private key of the certificate.
	Key string
	// SentinelPassword: the password of the sentinels, if it is not that of the servers.
	SentinelPassword string
}

func (o OpenOptions) record() *record {
	given := new(record)
	given.add("user", unless(o.User, ""))
	given.add("password", unless(o.Password, ""))
	given.add("timeout", unless(o.Timeout, 0))
	given.add("connect_timeout", unless(o.ConnectTimeout, 0))
	given.add("max_value", unless(o.MaxValue, 0))
	given.add("log_len", unless(o.LogLen, 0))
	given.add("prefix", unless(o.Prefix, ""))
	given.add("tls", unless(o.TLS, false))
	given.add("ca", unless(o.CA, ""))
	given.add("cert", unless(o.Cert, ""))
	given.add("key", unless(o.Key, ""))
	given.add("sentinel_password", unless(o.SentinelPassword, ""))
	return given
}

// OutputOptions: options of waiting for output.
type OutputOptions struct {

	// Timeout: how long the call waits at most. The task goes on after that. Default: no limit.
	Timeout time.Duration
}

func (o OutputOptions) record() *record {
	given := new(record)
	given.add("timeout", unless(o.Timeout, 0))
	return given
}

// PauseOptions: what is paused or resumed: a kind, a tenant, or without either the whole pool.
type PauseOptions struct {

	// Kind: the kind.
	Kind string
	// Tenant: the tenant.
	Tenant string
}

func (o PauseOptions) record() *record {
	given := new(record)
	given.add("kind", unless(o.Kind, ""))
	given.add("tenant", unless(o.Tenant, ""))
	return given
}

// PublishedOptions: options of reading a published value.
type PublishedOptions struct {

	// Timeout: how long the call waits at most, if there is no such value yet. Default: it does not wait.
	Timeout time.Duration
}

func (o PublishedOptions) record() *record {
	given := new(record)
	given.add("timeout", unless(o.Timeout, 0))
	return given
}

// ReconcileOptions: whose residents are reconciled.
type ReconcileOptions struct {

	// Tenant: the tenant that they belong to. Default: none.
	Tenant string
}

func (o ReconcileOptions) record() *record {
	given := new(record)
	given.add("tenant", unless(o.Tenant, ""))
	return given
}

// RedriveOptions: which dead letters are sent again.
type RedriveOptions struct {

	// Event: only that of this event: the id in its header "ponos-id". Default: all of the group.
	Event EventID
	// Max: the most dead letters to send, oldest first; up to 10,000. Default: 1,000.
	Max int
}

func (o RedriveOptions) record() *record {
	given := new(record)
	given.add("event", unless(string(o.Event), ""))
	given.add("max", unless(o.Max, 0))
	return given
}

// ResumeOptions: which checkpoints a resumed task forgets, so that their calls are made again. Default: only failed
// ones are.
type ResumeOptions struct {

	// Forget: it forgets these.
	Forget []string
	// ForgetFrom: it forgets this one, and all that were stored after it.
	ForgetFrom string
	// ForgetAll: it forgets all.
	ForgetAll bool
	// Keep: it forgets all but these.
	Keep []string
	// ForgetErrors: it and its children forget all stored errors, also those after which other steps have run.
	ForgetErrors bool
	// AcceptDivergence: a diverged task goes on with the code that it has now. Steps that it has no checkpoint for run,
	// even if they ran under another name.
	AcceptDivergence bool
}

func (o ResumeOptions) record() *record {
	given := new(record)
	given.add("forget", listed(o.Forget))
	given.add("forget_from", unless(o.ForgetFrom, ""))
	given.add("forget_all", unless(o.ForgetAll, false))
	given.add("keep", listed(o.Keep))
	given.add("forget_errors", unless(o.ForgetErrors, false))
	given.add("accept_divergence", unless(o.AcceptDivergence, false))
	return given
}

// ScanOptions: which entries of a map are read.
type ScanOptions struct {

	// Pattern: a pattern of keys: "*" stands for any characters, "?" for one. A key without these is read without a scan.
	// Default: all.
	Pattern string
	// Cursor: the cursor of the page before. Default: the first page.
	Cursor string
	// Max: about how many entries a page has. Default: 100.
	Max int
}

func (o ScanOptions) record() *record {
	given := new(record)
	given.add("pattern", unless(o.Pattern, ""))
	given.add("cursor", unless(o.Cursor, ""))
	given.add("max", unless(o.Max, 0))
	return given
}

// SignalOptions: options of a wait for a signal, for a child, or for the first of several checkpoints.
type SignalOptions struct {

	// Timeout: how long it waits at most, counted from the first run that gets here. Default: no limit.
	Timeout *time.Duration
}

func (o SignalOptions) record() *record {
	given := new(record)
	given.add("timeout", pointee(o.Timeout))
	return given
}

// SubscribeOptions: options of a subscription.
type SubscribeOptions struct {

	// Group: a queue group: only one of its subscribers gets each message. Default: none.
	Group string
	// Buffer: how many bytes of messages may wait for this subscriber. Beyond that the oldest are dropped, and a gap counts
	// them. Default: 16 MiB.
	Buffer int
}

func (o SubscribeOptions) record() *record {
	given := new(record)
	given.add("group", unless(o.Group, ""))
	given.add("buffer", unless(o.Buffer, 0))
	return given
}

// TakeOptions: options of a call of a limiter.
type TakeOptions struct {

	// Cost: the number of tokens. Default: 1.
	Cost int
}

func (o TakeOptions) record() *record {
	given := new(record)
	given.add("cost", unless(o.Cost, 0))
	return given
}

// WaitOptions: options for waiting for tokens.
type WaitOptions struct {

	// Cost: the number of tokens. Default: 1.
	Cost int
	// Timeout: how long it may wait. Default: until it has the tokens.
	Timeout time.Duration
}

func (o WaitOptions) record() *record {
	given := new(record)
	given.add("cost", unless(o.Cost, 0))
	given.add("timeout", unless(o.Timeout, 0))
	return given
}

// WhyOptions: what in a group is asked about.
type WhyOptions struct {

	// Event: the id of one event. Default: the whole group.
	Event EventID
}

func (o WhyOptions) record() *record {
	given := new(record)
	given.add("event", unless(string(o.Event), ""))
	return given
}

// Message: an event of a batch or of a step, with options as [Stream.Publish] has them.
type Message[T any] struct {
	// Topic: the topic that it is published to.
	Topic string
	// Payload: its value, which the codec of the stream encodes.
	Payload T

	// Key: the ordering key, up to 1 KiB. A group with Order by key gets the events of one key one after the other.
	// Default: none.
	Key string
	// Headers: names and values that are sent with the payload, up to 16 KiB.
	Headers []HeaderField
	// DedupID: an id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
	// remembered for at least two minutes, unless a million newer ones come.
	DedupID string
	// Delay: how long to wait before the event is published, up to 365 days. Default: no delay.
	Delay time.Duration
}

func (o Message[T]) record() *record {
	given := new(record)
	given.add("key", unless(o.Key, ""))
	given.add("headers", listed(o.Headers))
	given.add("dedup_id", unless(o.DedupID, ""))
	given.add("delay", unless(o.Delay, 0))
	return given
}

// MapOption says how a map is opened.
type MapOption interface {
	anyOption
	isMapOption()
}

func (option) isMapOption() {}

// StreamOption says how a stream is opened, and how many events it keeps.
type StreamOption interface {
	anyOption
	isStreamOption()
}

func (option) isStreamOption() {}

// PoolOption says options of a pool: the same for all programs that open it.
type PoolOption interface {
	anyOption
	isPoolOption()
}

func (option) isPoolOption() {}

// DestroyOption says options for deleting a map, a stream or a pool by its name.
type DestroyOption interface {
	anyOption
	isDestroyOption()
}

func (option) isDestroyOption() {}

// SetOption says when and for how long a key is set. Only one condition can be given.
type SetOption interface {
	anyOption
	isSetOption()
}

func (option) isSetOption() {}

// Condition says when a key is removed. Only one condition can be given.
type Condition interface {
	SetOption
	isCondition()
}

func (option) isCondition() {}

// Bound says the limits of an integer counter.
type Bound interface {
	anyOption
	isBound()
}

func (option) isBound() {}

// ReadOption says options of a read.
type ReadOption interface {
	ValueOption
	ReplaceOption
	EditOption
	LookupOption
	PutOption
	WriteOption
	ExecuteOption
	isReadOption()
}

func (option) isReadOption() {}

// ValueOption says options for setting a key that can have several values.
type ValueOption interface {
	anyOption
	isValueOption()
}

func (option) isValueOption() {}

// ReplaceOption says which values of a key a write replaces.
type ReplaceOption interface {
	ValueOption
	isReplaceOption()
}

func (option) isReplaceOption() {}

// EditOption says how a key with several values is written.
type EditOption interface {
	ValueOption
	ReplaceOption
	PutOption
	WriteOption
	isEditOption()
}

func (option) isEditOption() {}

// TaskOption says options of a task.
type TaskOption interface {
	ThenOption
	ScheduleOption
	isTaskOption()
}

func (option) isTaskOption() {}

// ThenOption says the options of the tasks of a batch, and of the task that follows them. Its retries and its time
// limit are the Defaults of its kind.
type ThenOption interface {
	anyOption
	isThenOption()
}

func (option) isThenOption() {}

// DispatchOption says options of a resident.
type DispatchOption interface {
	anyOption
	isDispatchOption()
}

func (option) isDispatchOption() {}

// TenantOption says whose resident or schedule it is.
type TenantOption interface {
	TaskOption
	ThenOption
	DispatchOption
	ScheduleOption
	isTenantOption()
}

func (option) isTenantOption() {}

// ScheduleOption says when a schedule adds tasks, and the options of these tasks. TaskID, NotBefore and After do not
// apply.
type ScheduleOption interface {
	anyOption
	isScheduleOption()
}

func (option) isScheduleOption() {}

// LimitOption says limits for the tasks of a tenant, a kind or a key, over all workers.
type LimitOption interface {
	anyOption
	isLimitOption()
}

func (option) isLimitOption() {}

// QueueOption says the limit of a whole pool.
type QueueOption interface {
	LimitOption
	isQueueOption()
}

func (option) isQueueOption() {}

// WorkOption says options of a worker.
type WorkOption interface {
	anyOption
	isWorkOption()
}

func (option) isWorkOption() {}

// StoreOption says options of a store.
type StoreOption interface {
	ReadOption
	ValueOption
	ReplaceOption
	EditOption
	LookupOption
	PutOption
	WriteOption
	ExecuteOption
	isStoreOption()
}

func (option) isStoreOption() {}

// LookupOption says options for reading one key.
type LookupOption interface {
	anyOption
	isLookupOption()
}

func (option) isLookupOption() {}

// OwnersOption says which of the peers that keep a key are wanted.
type OwnersOption interface {
	anyOption
	isOwnersOption()
}

func (option) isOwnersOption() {}

// PutOption says options for setting a key of a store.
type PutOption interface {
	anyOption
	isPutOption()
}

func (option) isPutOption() {}

// WriteOption says what a key of a store has to be like, and how it is written. Only one condition can be given.
type WriteOption interface {
	PutOption
	isWriteOption()
}

func (option) isWriteOption() {}

// RegisterOption says options of handlers for commands.
type RegisterOption interface {
	WorkOption
	ServeOption
	isRegisterOption()
}

func (option) isRegisterOption() {}

// ExecuteOption says options of a command.
type ExecuteOption interface {
	anyOption
	isExecuteOption()
}

func (option) isExecuteOption() {}

// PublishOption says how an event is published.
type PublishOption interface {
	anyOption
	isPublishOption()
}

func (option) isPublishOption() {}

// PublishCondition says conditions for publishing a batch.
type PublishCondition interface {
	PublishOption
	isPublishCondition()
}

func (option) isPublishCondition() {}

// ReaderOption says which events a reader gets, and how fast.
type ReaderOption interface {
	MergeOption
	isReaderOption()
}

func (option) isReaderOption() {}

// MergeOption says which events a reader of several streams gets, and how fast.
type MergeOption interface {
	anyOption
	isMergeOption()
}

func (option) isMergeOption() {}

// SinkOption says how a consumer group works. From, IfExists, Lease, MaxInFlight and Prefetch are those of this
// consumer. All others belong to the group: its first consumer sets them, and later ones leave them out or give the
// same.
type SinkOption interface {
	ServeOption
	isSinkOption()
}

func (option) isSinkOption() {}

// ServeOption says how a group is served by a handler.
type ServeOption interface {
	anyOption
	isServeOption()
}

func (option) isServeOption() {}

// Ordered: keeps the keys sorted in a second index. Then Prefix and Range do not have to search all keys, but each
// change takes about 3 µs longer.
func Ordered() MapOption { return option{"ordered", true} }

// WatchQueue: how many events may wait for a slow watcher. After that, waiting events of the same key are merged.
// Default: 4,096.
func WatchQueue(n int) MapOption { return option{"watch_queue", n} }

// TTL: the time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys.
// Default: the stored one, or none.
func TTL(d time.Duration) Life { return option{"ttl", unless(d, Forever)} }

// SlidingTTL: a time to live of the whole map that each write renews. Default: the stored one, or none.
func SlidingTTL(d time.Duration) Expiry { return option{"sliding_ttl", unless(d, Forever)} }

// Persist: removes the time to live of the whole map.
func Persist() Expiry { return option{"persist", true} }

// RisingRevisions: whenever this handle creates the map, the first revision comes from the clock, and is not 1. So
// revisions never repeat or fall after a Destroy, an expiry or a loss of the map. Give it in each program that writes.
func RisingRevisions() MapOption { return option{"rising_revisions", true} }

// MaxLen: how many events the stream keeps. Default: the stored limit, or 1,000,000.
func MaxLen(n int) StreamOption { return option{"max_len", n} }

// MaxBytes: how many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
func MaxBytes(n int) StreamOption { return option{"max_bytes", n} }

// MaxAge: how long events are kept; 0 means for ever. Older ones are not delivered, and are reported as a gap. But a
// group gets all that it has not acknowledged, unless WhenBehind is Skip. Default: the stored limit, or for ever.
func MaxAge(d time.Duration) StreamOption { return option{"max_age", d} }

// WhenBehind: what happens if the stream is full and a group has not acknowledged the oldest events. Keep (the default)
// keeps them, up to four times the limits; then a publish fails with [ErrLimited]. Skip removes them, and the group
// gets a gap. Reject keeps them, and a publish fails with [ErrLimited] at once.
func WhenBehind(what Behind) StreamOption { return option{"when_behind", string(what)} }

// Inspect: it is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also
// by a user who may only read.
func Inspect() Access { return option{"inspect", true} }

// Parts: divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event
// decides its part, and order holds within a key. Another number than the stored one is refused. Default: the stored
// number, or 1.
func Parts(n int) Access { return option{"parts", n} }

// StoreLimits: stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is
// lower than the stream's waits until this handle publishes, unless the stream has parts or these options name a time
// to live.
func StoreLimits() StreamOption { return option{"store_limits", true} }

// Slots: into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default: the
// stored number, or 1,024.
func Slots(n int) PoolOption { return option{"slots", n} }

// Lease: how long a worker keeps its tasks without a heartbeat. Default: the stored time, or 5 s.
func Lease(d time.Duration) PoolOption { return option{"lease", d} }

// SpreadTenants: a pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant.
// That is for a tenant that is too large for one shard.
func SpreadTenants() PoolOption { return option{"spread_tenants", true} }

// InScope: the scope that it was opened in. Default: it was opened by the client itself.
func InScope(name string) DestroyOption { return option{"in_scope", name} }

// IfPresent: only if the key is present.
func IfPresent() Match { return option{"if_present", true} }

// IfRevision: only if this revision was the last to change the key.
func IfRevision(number uint64) Condition { return option{"if_revision", number} }

// IfValue: only if the key has exactly this value.
func IfValue(value []byte) Match { return option{"if_value", value} }

// IfAbsent: only if the key is absent.
func IfAbsent() Match { return option{"if_absent", true} }

// AtLeast: the smallest result that is allowed. Default: no limit.
func AtLeast[N int | int64 | float64](sum N) Bound { return option{"min", sum} }

// AtMost: the largest result that is allowed. Default: no limit.
func AtMost[N int | int64 | float64](sum N) Bound { return option{"max", sum} }

// Answers: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
// as the store says.
func Answers(n int) StoreOption { return option{"answers", n} }

// Level: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
func Level(level Consistency) StoreOption { return option{"level", string(level)} }

// Timeout: how long it may take. Default: the "timeout" of the ring, 5 s.
func Timeout(d time.Duration) ReadOption { return option{"timeout", d} }

// Seen: the versions of the values that you have seen: exactly these are replaced. Default: all that the key has now,
// which costs a read.
func Seen(versions ...string) ReplaceOption { return option{"seen", listed(versions)} }

// StandIn: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for a
// while.
func StandIn() EditOption { return option{"stand_in", true} }

// TaskID: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a
// random id.
func TaskID(name string) JobOption { return option{"task_id", name} }

// Key: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's
// worker. Default: none.
func Key(name string) Place { return option{"key", name} }

// AtOnce: how many tasks of its key may run at the same time. Default: 1.
func AtOnce(n int) TaskOption { return option{"at_once", n} }

// Tenant: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
func Tenant(name string) TenantOption { return option{"tenant", name} }

// Priority: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
// waiting. Default: 0, or for the child of a durable function that of its parent.
func Priority(n int) TaskOption { return option{"priority", n} }

// Delay: how long to wait before it may start. Default: no delay.
func Delay(d time.Duration) Place { return option{"delay", d} }

// NotBefore: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
func NotBefore(t time.Time) TaskOption { return option{"not_before", t.UnixMilli()} }

// Expires: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a
// running handler: see TimeLimit. Default: no limit.
func Expires(d time.Duration) TaskOption { return option{"expires", d} }

// TimeLimit: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler
// returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
func TimeLimit(d time.Duration) TaskOption { return option{"time_limit", d} }

// Retries: how often it is retried after a failure. Default: as its kind says, or 5.
func Retries(n int) TaskOption { return option{"retries", n} }

// RetryAfter: the pause after the first failure, and the shortest one. It doubles with each failure, up to
// RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
func RetryAfter(d time.Duration) JobOption { return option{"retry_after", d} }

// Unique: a unique name: until this task has ended, another task of its tenant with the same name is refused. Default:
// none.
func Unique(name string) TaskOption { return option{"unique", name} }

// UniqueUntilStart: its Unique name is free again as soon as it starts. Default: when it has ended.
func UniqueUntilStart() TaskOption { return option{"unique_until_start", true} }

// UniqueFor: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it has
// ended.
func UniqueFor(d time.Duration) TaskOption { return option{"unique_for", d} }

// Debounce: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
// the payload and the options, and the wait begins again. Default: it does not wait.
func Debounce(d time.Duration) TaskOption { return option{"debounce", d} }

// DebounceMax: how long Debounce may delay it in all. Default: no limit.
func DebounceMax(d time.Duration) TaskOption { return option{"debounce_max", d} }

// Park: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
// Default: it becomes a dead letter, and they continue.
func Park() TaskOption { return option{"park", true} }

// AtVersion: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
func AtVersion(n int) JobOption { return option{"version", n} }

// WaitForRoom: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
// not served in order. Default: it fails at once.
func WaitForRoom(d time.Duration) JobOption { return option{"wait_for_room", d} }

// After: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
func After(ids ...string) TaskOption { return option{"after", listed(ids)} }

// Moving: it matters only for residents: a running task never moves because workers join or leave.
func Moving(when Moves) JobOption { return option{"moves", string(when)} }

// AnyWorker: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
func AnyWorker() TaskOption { return option{"any_worker", true} }

// KeepResult: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
// says, or yes.
func KeepResult(keep bool) TaskOption { return option{"keep_result", keep} }

// RetryAfterMax: the longest pause after a failure. The two pauses are one setting: a task that names one gets neither
// from its kind. Default: 5 min, or RetryAfter if that is longer.
func RetryAfterMax(d time.Duration) JobOption { return option{"retry_after_max", d} }

// Detached: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
func Detached() TaskOption { return option{"detached", true} }

// ReuseID: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a dead
// letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func ReuseID() TaskOption { return option{"reuse_id", true} }

// ThenPriority: the Priority of the last task. Default: that of the batch.
func ThenPriority(n int) ThenOption { return option{"then_priority", n} }

// ThenVersion: the Version of the last task. Default: that of the batch.
func ThenVersion(n int) ThenOption { return option{"then_version", n} }

// ThenKey: the Key of the last task. Default: none.
func ThenKey(name string) ThenOption { return option{"then_key", name} }

// ThenDelay: the Delay of the last task, from now on. Default: no delay.
func ThenDelay(d time.Duration) ThenOption { return option{"then_delay", d} }

// ThenExpires: the Expires of the last task, from now on. Default: no limit.
func ThenExpires(d time.Duration) ThenOption { return option{"then_expires", d} }

// ThenPark: the last task is parked when its retries are used up.
func ThenPark() ThenOption { return option{"then_park", true} }

// ThenNeedsSuccess: the last task starts only when all others are done. It waits while one is a dead letter, and is
// cancelled with one that is cancelled or dropped. Default: it starts however they have ended.
func ThenNeedsSuccess() ThenOption { return option{"then_needs_success", true} }

// WaitForStart: how long the call waits for a worker to start it; WaitReady of its task also waits for its handler.
// After a timeout it is still stored, and starts later. Default: the call returns as soon as it is stored.
func WaitForStart(d time.Duration) DispatchOption { return option{"wait_for_start", d} }

// Cron: a cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is for
// seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily" or "@every
// 90s".
func Cron(name string) ScheduleOption { return option{"cron", name} }

// Zone: the time zone of Cron: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC.
func Zone(name string) ScheduleOption { return option{"zone", name} }

// SkipMissingHour: a time that the clocks of Zone jump over has no task. Default: its task is added at the moment of
// the change.
func SkipMissingHour() ScheduleOption { return option{"skip_missing_hour", true} }

// RepeatDoubleHour: a time that the clocks of Zone show twice has two tasks. Default: only the first time has one.
func RepeatDoubleHour() ScheduleOption { return option{"repeat_double_hour", true} }

// Every: the time between two tasks, instead of Cron.
func Every(d time.Duration) ScheduleOption { return option{"every", d} }

// CatchingUp: what to do about tasks that were missed while no worker ran: add none of them (Skip, the default), one
// (Once), or all (All).
func CatchingUp(how CatchUp) ScheduleOption { return option{"catch_up", string(how)} }

// Overlapping: what to do if the previous task has not ended: skip the next one (Skip, the default), let it wait
// (Queue), cancel the previous one (Cancel), or run both (Allow).
func Overlapping(how Overlap) ScheduleOption { return option{"overlap", string(how)} }

// ScheduleVersion: the version of the schedule. A lower one cannot replace it, so old programs do not undo a change
// during a rolling deploy. Default: 0.
func ScheduleVersion(n int) ScheduleOption { return option{"schedule_version", n} }

// Paused: it is paused.
func Paused() Pause { return option{"paused", true} }

// DeclaredBy: the application that declares it at each start. By this name in Schedules, a later release of that
// application finds those that it no longer declares.
func DeclaredBy(name string) ScheduleOption { return option{"declared_by", name} }

// Running: how many may run at the same time. Default: no limit.
func Running(n int) LimitOption { return option{"running", n} }

// Waiting: how many may wait; further tasks are refused. Default: no limit.
func Waiting(n int) QueueOption { return option{"waiting", n} }

// Rate: how many may start in each Period. Starts are evenly spaced, unless Burst allows more. Default: no limit.
func Rate(n int) LimitOption { return option{"rate", n} }

// Period: the period of Rate. Default: 1 s.
func Period(d time.Duration) LimitOption { return option{"period", d} }

// Share: the share of a tenant, relative to the other tenants. Default: 1.
func Share(n int) LimitOption { return option{"share", n} }

// Burst: how many may start at once under a Rate, after a quiet time. Default: 1.
func Burst(n int) LimitOption { return option{"burst", n} }

// Concurrency: how many tasks it runs at the same time. Default: 64.
func Concurrency(n int) RegisterOption { return option{"concurrency", n} }

// Grace: how long running handlers may continue when the worker closes, or a resident has to move or stop, before they
// are cancelled. Default: 30 s.
func Grace(d time.Duration) Pace { return option{"grace", d} }

// Weight: its share of the keys, and of the tasks while several workers have room. Default: 1.
func Weight(n int) WorkOption { return option{"weight", n} }

// Group: the group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see
// AssignTenant. Default: "default".
func Group(name string) WorkOption { return option{"group", name} }

// Versions: the versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other versions
// wait for another worker. Default: all.
func Versions(versions ...string) WorkOption { return option{"versions", listed(versions)} }

// KeepDone: how many tasks that are done or cancelled are kept, with their results: the newest ones of each of its
// kinds and each tenant, this number times the pool's Slots. Default: 100.
func KeepDone(n int) WorkOption { return option{"keep_done", n} }

// KeepDoneFor: how long it keeps tasks that are done or cancelled. Default: one day.
func KeepDoneFor(d time.Duration) WorkOption { return option{"keep_done_for", d} }

// KeepDead: how many dead letters are kept of each kind and tenant: the newest ones, this number times Slots. Default:
// 1,000.
func KeepDead(n int) WorkOption { return option{"keep_dead", n} }

// KeepDeadFor: how long it keeps dead letters. Default: 14 days.
func KeepDeadFor(d time.Duration) WorkOption { return option{"keep_dead_for", d} }

// MaxBlocked: how long a handler may block the thread that calls all handlers, before other workers take over. This
// worker joins again when it is free. Default: 10 min.
func MaxBlocked(d time.Duration) WorkOption { return option{"max_blocked", d} }

// KeepIDsFor: how long after its end a task with a TaskID is kept however many others end, so that the id protects
// against repeats. A shorter KeepDoneFor or KeepDeadFor comes first. Default: 10 min.
func KeepIDsFor(d time.Duration) WorkOption { return option{"keep_ids_for", d} }

// KeepRecordBytes: how many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest
// records go first. Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
func KeepRecordBytes(n int) WorkOption { return option{"keep_record_bytes", n} }

// Copies: on how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores
// of one name with different numbers have no keys in common.
func Copies(n int) StoreOption { return option{"copies", n} }

// MinVersion: a version of the key that a write or a read has returned: this read shows that one or a newer one, also
// with few Answers. If the peers that answer are behind, most peers are asked, and then all: up to three reads. If none
// has it the error is Quorum, unless the version is more than five minutes old: the key may have been deleted since,
// and the read returns what the peers have.
func MinVersion(name string) LookupOption { return option{"min_version", name} }

// Live: only those that have sent a heartbeat in the last two seconds. Default: false.
func Live() OwnersOption { return option{"live", true} }

// IfVersion: only if nobody has written the key since it had this version.
func IfVersion(name string) WriteOption { return option{"if_version", name} }

// Fanout: how many of the peers that keep the key run the command: the first live ones. A Level counts among these.
// Default: 1 if one answer is enough, or else all.
func Fanout(n int) ExecuteOption { return option{"fanout", n} }

// DedupID: an id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
// remembered for at least two minutes, unless a million newer ones come.
func DedupID(name string) PublishOption { return option{"dedup_id", name} }

// ExpectLast: only if the last event has this number; 0 means that there is no event.
func ExpectLast(number uint64) PublishCondition { return option{"expect_last", number} }

// IfExists: only if the stream exists.
func IfExists() PublishCondition { return option{"if_exists", true} }

// Topics: patterns of the topics to read. * matches one level, > all that follow. Default: all topics.
func Topics(patterns ...string) Choice { return option{"topics", listed(patterns)} }

// Replay: replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast
// as possible.
func Replay(factor float64) ReaderOption { return option{"replay", factor} }

// MaxWait: how long an event may wait for earlier events of the other streams. Default: 50 ms.
func MaxWait(d time.Duration) MergeOption { return option{"max_wait", d} }

// InOrder: which events come in order: None (the default), the events of one Key, or all of them (Total).
func InOrder(order Order) SinkOption { return option{"order", string(order)} }

// Partitions: for an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one
// consumer at a time. Default: 64.
func Partitions(n int) SinkOption { return option{"partitions", n} }

// AckWait: how long a consumer may take to acknowledge an event; then it is delivered again. Default: 30 s.
func AckWait(d time.Duration) SinkOption { return option{"ack_wait", d} }

// Backoff: the pauses before the second, third … delivery of an event; the last one is used for all that follow.
// Default: no pause.
func Backoff(pauses ...time.Duration) SinkOption { return option{"backoff", listed(pauses)} }

// MaxDeliver: how often an event is delivered at most; then it is a dead letter. Default: no limit.
func MaxDeliver(n int) SinkOption { return option{"max_deliver", n} }

// DeadLetter: the name of the stream that gets the dead letters, with the reason in the header "ponos-reason", and the
// last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened without a
// scope, that is the scope with its own name. Default: they are dropped.
func DeadLetter(name string) SinkOption { return option{"dead_letter", name} }

// MaxInFlight: how many events may be delivered and not acknowledged at the same time. Default: 1,000.
func MaxInFlight(n int) SinkOption { return option{"max_in_flight", n} }

// Prefetch: how many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256.
func Prefetch(n int) SinkOption { return option{"prefetch", n} }

// ConsumerLease: how long this consumer keeps its events without a heartbeat, from 1 s to 5 min. Default: 5 s.
func ConsumerLease(d time.Duration) SinkOption { return option{"lease", d} }

// IfStreamExists: joins only if the stream exists, and never creates it again. Otherwise the error is [ErrNotFound].
func IfStreamExists() SinkOption { return option{"if_exists", true} }

// ShareWith: another consumer, usually of another stream, whose Concurrency then limits the handlers of both, in fair
// shares. Any number can share a limit. Each has its own handler and other options, and is closed by itself. Default: a
// limit of its own.
func ShareWith(other *Serving) ServeOption { return option{"share_with", other.argument()} }

// FromFirst starts with the oldest event that is still there.
func FromFirst() Choice { return option{"from", "first"} }

// FromEnd starts with the next event that is published. This is the default.
func FromEnd() Choice { return option{"from", "end"} }

// FromBehind starts with the event after this one, or after the position of a reader. What is gone by then comes as a
// gap.
func FromBehind(id EventID) Choice { return option{"from", []any{"behind", string(id)}} }

// FromTime starts with the first event that was published at this time or later.
func FromTime(at time.Time) Choice { return option{"from", []any{"time", at.UnixMilli()}} }

// FromLast starts with the last events, this many.
func FromLast(events int) Choice { return option{"from", []any{"last", events}} }
