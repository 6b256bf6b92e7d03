// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import (
	"time"
)

// schema names the description that this package is made of.
var schema = "94b1ecf871b08a6e"

// AttemptOutcome says: how an attempt has ended.
type AttemptOutcome string

const (
	// AttemptRunning: it has not ended.
	AttemptRunning AttemptOutcome = "running"
	// AttemptDone: it has succeeded.
	AttemptDone AttemptOutcome = "done"
	// AttemptFailed: its handler has failed, or ran past its time limit.
	AttemptFailed AttemptOutcome = "failed"
	// AttemptCrashed: its worker has died.
	AttemptCrashed AttemptOutcome = "crashed"
)

// StopReason says: why a handler should stop, mildest first.
type StopReason string

const (
	// StopDraining: the program is closing; the handler may finish.
	StopDraining StopReason = "draining"
	// StopCancelled: the handler was cancelled.
	StopCancelled StopReason = "cancelled"
	// StopDeadline: its time is over.
	StopDeadline StopReason = "deadline"
	// StopFenced: another consumer or worker has the event or task now, so the result does not count.
	StopFenced StopReason = "fenced"
	// StopClosed: nobody waits for the handler any more.
	StopClosed StopReason = "closed"
)

// CatchUp says: what happens to runs that were missed. A run is missed when the next one is due too, or after a minute.
type CatchUp string

const (
	// CatchUpSkip: they are left out.
	CatchUpSkip CatchUp = "skip"
	// CatchUpOnce: the last one stands for all.
	CatchUpOnce CatchUp = "once"
	// CatchUpAll: each is made up for. They run one after the other, unless the schedule allows overlap.
	CatchUpAll CatchUp = "all"
)

// CheckpointKind says: what makes the value of a checkpoint.
type CheckpointKind string

const (
	// CheckpointOnce: a function of the handler, or a step on maps and streams.
	CheckpointOnce CheckpointKind = "once"
	// CheckpointSleep: the end of a sleep.
	CheckpointSleep CheckpointKind = "sleep"
	// CheckpointSignal: a signal.
	CheckpointSignal CheckpointKind = "signal"
	// CheckpointCall: a child task.
	CheckpointCall CheckpointKind = "call"
	// CheckpointFirst: the first of several other checkpoints.
	CheckpointFirst CheckpointKind = "first"
)

// CheckpointState says: how far a checkpoint is. Only a pending one changes.
type CheckpointState string

const (
	// CheckpointPending: it has no outcome yet.
	CheckpointPending CheckpointState = "pending"
	// CheckpointDone: it has a value, which may be empty.
	CheckpointDone CheckpointState = "done"
	// CheckpointFailed: its function or its child task has failed for good.
	CheckpointFailed CheckpointState = "failed"
	// CheckpointCancelled: its child task was cancelled.
	CheckpointCancelled CheckpointState = "cancelled"
	// CheckpointTimedOut: its time was over first.
	CheckpointTimedOut CheckpointState = "timed_out"
)

// ClientStatus says: whether a client reaches its engine.
type ClientStatus string

const (
	// ClientLive: it is connected and its writes are taken, as far as it knows.
	ClientLive ClientStatus = "live"
	// ClientLost: it is not connected, or the store takes no writes. It tries again; reads show the last known state.
	ClientLost ClientStatus = "lost"
	// ClientRefused: the server refuses the user or the password. It tries again; log in with Ponos::authenticate.
	ClientRefused ClientStatus = "refused"
	// ClientClosed: the client was closed.
	ClientClosed ClientStatus = "closed"
)

// Consistency says: how many of the peers that keep a key have to answer, however many there are.
type Consistency string

const (
	// LevelOne: one of them.
	LevelOne Consistency = "one"
	// LevelQuorum: more than half of them.
	LevelQuorum Consistency = "quorum"
	// LevelAll: all of them.
	LevelAll Consistency = "all"
)

// ErrorKind says: the kind of an error: it says what the caller should do.
type ErrorKind string

const (
	// ErrInvalid: the call itself is wrong: a bad name, size, option or URL, or a value of another type. Correct the call.
	ErrInvalid ErrorKind = "invalid"
	// ErrNotFound: what was asked for does not exist.
	ErrNotFound ErrorKind = "not_found"
	// ErrConflict: a condition of the write did not hold; nothing has changed. Read again and decide again.
	ErrConflict ErrorKind = "conflict"
	// ErrClosed: the client, the map or the stream is closed. Open it again.
	ErrClosed ErrorKind = "closed"
	// ErrTimeout: the call took too long. If MaybeApplied is true, read before you repeat a write that is not idempotent.
	ErrTimeout ErrorKind = "timeout"
	// ErrUnavailable: the engine cannot be reached, or the connection was lost during the call. Local reads still work; try
	// again later. If MaybeApplied is true, read before you repeat a write that is not idempotent.
	ErrUnavailable ErrorKind = "unavailable"
	// ErrQuorum: not enough peers of a ring have answered in time. Try again, or ask for fewer; if MaybeApplied is true,
	// read before you repeat a write that is not idempotent.
	ErrQuorum ErrorKind = "quorum"
	// ErrLimited: a limit was reached. Wait, or ask for less.
	ErrLimited ErrorKind = "limited"
	// ErrFenced: another consumer or worker owns the event or the task now. Stop working on it.
	ErrFenced ErrorKind = "fenced"
	// ErrInternal: a bug in Ponos or in the engine. Please report it.
	ErrInternal ErrorKind = "internal"
	// ErrSuspended: the task waits without a worker, and its handler is called again when the wait is over. Pass this error
	// on, and undo nothing.
	ErrSuspended ErrorKind = "suspended"
	// ErrTaskCancelled: the task of a workflow is cancelled or has expired. Undo its steps, and then pass this error on.
	ErrTaskCancelled ErrorKind = "task_cancelled"
)

// EventKind says: what happened to a map.
type EventKind string

const (
	// EventSet: a key has a new value.
	EventSet EventKind = "set"
	// EventDelete: a key was removed.
	EventDelete EventKind = "delete"
	// EventExpire: a key's time to live has ended, and it was removed.
	EventExpire EventKind = "expire"
	// EventClear: all keys were removed.
	EventClear EventKind = "clear"
	// EventSynced: the watcher has received everything up to this revision. From now on it gets changes as they happen.
	EventSynced EventKind = "synced"
	// EventResynced: changes were missed and are not available one by one. The events that follow, up to the next change,
	// are the difference between the old local copy and the content of the engine.
	EventResynced EventKind = "resynced"
)

var eventKinds = [...]EventKind{EventSet, EventDelete, EventExpire, EventClear, EventSynced, EventResynced}

// Mode says: whether a state is copied to other peers before or after the caller gets its answer.
type Mode string

const (
	// ModeExact: before: each call counts exactly once, also if a peer is killed. It needs most of the peers that keep the
	// key.
	ModeExact Mode = "exact"
	// ModeFast: after, within 10 ms. A join or a leave loses nothing. If the peer that runs a key dies or stalls, its last
	// calls may be lost or count twice. In a network split each side goes on by itself.
	ModeFast Mode = "fast"
)

// Moves says: when a running resident may move to the worker that has its key now. A running task never moves.
type Moves string

const (
	// MovesAlways: at once: its handler is told to finish.
	MovesAlways Moves = "always"
	// MovesIdle: between two of its turns.
	MovesIdle Moves = "idle"
	// MovesNever: never: not before it has ended.
	MovesNever Moves = "never"
)

// ObjectKind says: which primitive an object is.
type ObjectKind string

const (
	// ObjectMap: a replicated map.
	ObjectMap ObjectKind = "map"
	// ObjectStream: a stream, with its groups.
	ObjectStream ObjectKind = "stream"
	// ObjectPool: a worker pool.
	ObjectPool ObjectKind = "pool"
)

// Order says: which events a group gets in order.
type Order string

const (
	// OrderNone: no order: any free consumer gets the next event.
	OrderNone Order = "none"
	// OrderKey: the events of one key are in order: the next one comes only when the one before it is acknowledged or a
	// dead letter.
	OrderKey Order = "key"
	// OrderTotal: all events are in order: the next one comes only when the one before it is acknowledged or a dead letter.
	OrderTotal Order = "total"
)

// Overlap says: what happens if the task of the run before has not ended.
type Overlap string

const (
	// OverlapSkip: it is left out.
	OverlapSkip Overlap = "skip"
	// OverlapQueue: it waits for the other, unless one does already.
	OverlapQueue Overlap = "queue"
	// OverlapCancel: the other is cancelled.
	OverlapCancel Overlap = "cancel"
	// OverlapAllow: both run.
	OverlapAllow Overlap = "allow"
)

// Persistence says: how a server keeps its data on disk.
type Persistence string

const (
	// PersistenceOff: not at all: a restart loses everything.
	PersistenceOff Persistence = "off"
	// PersistenceUnknown: the server does not tell.
	PersistenceUnknown Persistence = "unknown"
	// PersistenceSnapshots: in snapshots: a crash loses what was written since the last one.
	PersistenceSnapshots Persistence = "snapshots"
	// PersistenceLog: in an append-only file: a crash of the machine loses what was not flushed, usually a second.
	PersistenceLog Persistence = "log"
	// PersistenceSyncedLog: in an append-only file that is flushed before a write returns.
	PersistenceSyncedLog Persistence = "synced_log"
)

// Reason says: why a map was loaded again instead of change by change.
type Reason string

const (
	// ReasonTrimmed: the missed changes are no longer in the engine's log.
	ReasonTrimmed Reason = "trimmed"
	// ReasonForked: the engine has another history than the local copy: a failover or a restore has lost or replaced
	// confirmed writes.
	ReasonForked Reason = "forked"
	// ReasonNewGeneration: the map was deleted, flushed or has expired; it may have been created again.
	ReasonNewGeneration Reason = "new_generation"
)

var reasons = [...]Reason{ReasonTrimmed, ReasonForked, ReasonNewGeneration}

// RingEventKind says: what has happened in a ring.
type RingEventKind string

const (
	// RingJoined: a peer has become a member. The first events of a peer name the members that it has found, itself
	// included.
	RingJoined RingEventKind = "joined"
	// RingSuspected: the heartbeats of a member have stopped.
	RingSuspected RingEventKind = "suspected"
	// RingHealed: a suspected member sends heartbeats again.
	RingHealed RingEventKind = "healed"
	// RingLeft: a member is leaving, or was removed or replaced.
	RingLeft RingEventKind = "left"
	// RingMoved: a hand-over has ended: all partitions are with their new owners.
	RingMoved RingEventKind = "moved"
)

// Severity says: how bad a finding is.
type Severity string

const (
	// SeverityOk: nothing is wrong.
	SeverityOk Severity = "ok"
	// SeverityUnknown: the server does not tell this user.
	SeverityUnknown Severity = "unknown"
	// SeverityWarning: a failure or more load can lose some data, or stop writes.
	SeverityWarning Severity = "warning"
	// SeverityDanger: ordinary operation, such as a restart, loses data or stops writes.
	SeverityDanger Severity = "danger"
)

// Shape says: the kind of a value.
type Shape string

const (
	// ShapePlain: bytes, as the user or a codec wrote them. Counters are decimal text.
	ShapePlain Shape = "plain"
	// ShapeList: items in order; an item can occur more than once.
	ShapeList Shape = "list"
	// ShapeSet: items in the order in which they were added first, each once.
	ShapeSet Shape = "set"
)

var shapes = [...]Shape{ShapePlain, ShapeList, ShapeSet}

// State says: the state of a map's local copy.
type State string

const (
	// StateLive: it is up to date: changes arrive as they happen.
	StateLive State = "live"
	// StateStale: the engine cannot be reached; reads show the last known state.
	StateStale State = "stale"
	// StateResyncing: it is being loaded again; reads show the state from before.
	StateResyncing State = "resyncing"
	// StateClosed: the map is closed; reads show the last state.
	StateClosed State = "closed"
)

// TaskState says: the state of a task.
type TaskState string

const (
	// TaskQueued: it waits for a worker, or for other tasks of its key.
	TaskQueued TaskState = "queued"
	// TaskDelayed: its delay has not ended, or its handler has postponed it.
	TaskDelayed TaskState = "delayed"
	// TaskRunning: a worker runs it.
	TaskRunning TaskState = "running"
	// TaskRetrying: it failed and waits for a retry.
	TaskRetrying TaskState = "retrying"
	// TaskParked: its retries are used up, and tasks of its key wait until somebody resumes or cancels it.
	TaskParked TaskState = "parked"
	// TaskDone: it has succeeded.
	TaskDone TaskState = "done"
	// TaskDead: it was given up.
	TaskDead TaskState = "dead"
	// TaskCancelled: it was cancelled.
	TaskCancelled TaskState = "cancelled"
	// TaskWaiting: its handler sleeps, or waits for a signal or a child task. It holds no worker.
	TaskWaiting TaskState = "waiting"
	// TaskDiverged: its [workflow](crate::pool::KindOptions::workflow()) has left the path of earlier runs, and has stopped
	// before any effect. It waits for other code, or for an operator. Counts and filters of waiting tasks include it.
	TaskDiverged TaskState = "diverged"
)

// WaitCause says: the cause of a task's or an event's wait.
type WaitCause string

const (
	// CauseNothing: it does not wait: it has ended, or there is nothing to do.
	CauseNothing WaitCause = "nothing"
	// CauseRunning: a handler is working on it.
	CauseRunning WaitCause = "running"
	// CauseDelay: its delay has not ended.
	CauseDelay WaitCause = "delay"
	// CauseBackoff: it has failed, and the pause before its retry has not ended.
	CauseBackoff WaitCause = "backoff"
	// CauseGivenUp: its retries are used up: it is parked or dead.
	CauseGivenUp WaitCause = "given_up"
	// CausePredecessor: a task that it follows has not ended.
	CausePredecessor WaitCause = "predecessor"
	// CauseKey: an earlier task or event of its key has not ended.
	CauseKey WaitCause = "key"
	// CausePaused: its pool, kind, tenant, key or group is paused.
	CausePaused WaitCause = "paused"
	// CauseRunningLimit: as many run as a limit allows.
	CauseRunningLimit WaitCause = "running_limit"
	// CauseRateLimit: a rate limit allows no start now.
	CauseRateLimit WaitCause = "rate_limit"
	// CauseNoWorker: no living worker or consumer can take it.
	CauseNoWorker WaitCause = "no_worker"
	// CauseWorkerLost: the worker or consumer that has it is silent, and the others have not taken over yet.
	CauseWorkerLost WaitCause = "worker_lost"
	// CauseBusy: it waits for its turn: the workers or consumers are busy.
	CauseBusy WaitCause = "busy"
	// CauseCompletion: its handler has left it open, and no program has completed it.
	CauseCompletion WaitCause = "completion"
	// CauseSleep: its handler sleeps.
	CauseSleep WaitCause = "sleep"
	// CauseSignal: its handler waits for a signal.
	CauseSignal WaitCause = "signal"
	// CauseChild: its handler waits for a child task.
	CauseChild WaitCause = "child"
	// CauseHung: its handler hangs, or the handlers that fill its workers or its limit do: they are silent for far longer
	// than others take.
	CauseHung WaitCause = "hung"
	// CauseWorkerStuck: the event loop of its worker or consumer is blocked.
	CauseWorkerStuck WaitCause = "worker_stuck"
	// CauseDiverged: its workflow has left the path that earlier runs have recorded.
	CauseDiverged WaitCause = "diverged"
	// CauseBudget: a budget that its kind spends is used up.
	CauseBudget WaitCause = "budget"
	// CauseHold: a handler has put its kind or its tenant on hold for a time.
	CauseHold WaitCause = "hold"
)

// Behind says: what happens if a stream is full and a group has not acknowledged the oldest events.
type Behind string

const (
	// BehindKeep: they are kept, up to four times the limits; then publishing is refused.
	BehindKeep Behind = "keep"
	// BehindSkip: they are removed, and the group gets a gap.
	BehindSkip Behind = "skip"
	// BehindReject: they are kept, and publishing is refused at once.
	BehindReject Behind = "reject"
)

// WhenDown says: how a limiter answers when the peers that keep a key cannot be reached.
type WhenDown string

const (
	// DownFail: the call fails with an error.
	DownFail WhenDown = "fail"
	// DownAllow: the call is allowed.
	DownAllow WhenDown = "allow"
	// DownLocal: this process decides alone, with the limit divided by the number of processes that use it.
	DownLocal WhenDown = "local"
)

// Event is a change of a map, in order of revisions. Coalesced is the number of changes that an event stands for. It is
// above 1 if the watcher was too slow; then Old is the value before the first of them, and Value the one after the
// last.
type Event struct {
	// Kind: which of them it is.
	Kind EventKind
	// Key: which key.
	Key string
	// Value: its value now.
	Value []byte
	// Shape: how to read Value.
	Shape Shape
	// Old: its value before; nil if it was absent, or if the event comes from the log of the past.
	Old []byte
	// OldShape: how to read Old.
	OldShape Shape
	// Revision: the revision that did it.
	Revision uint64
	// Coalesced: how many changes this event stands for.
	Coalesced int
	// Reason: why.
	Reason Reason
	// From: where the replica was.
	From Position
	// To: where it is now.
	To Position
}

// Items are those of Value, in order, if that is a list or set; else nil.
func (r Event) Items() [][]byte { return split(r.Value, r.Shape) }

// OldItems are those of Old, in order, if that is a list or set; else nil.
func (r Event) OldItems() [][]byte { return split(r.Old, r.OldShape) }

// ItemKind says: what readers and sinks return.
type ItemKind string

const (
	// ItemEvent: an event.
	ItemEvent ItemKind = "event"
	// ItemGap: events were trimmed before they could be read.
	ItemGap ItemKind = "gap"
	// ItemDeleted: the stream was deleted. What follows belongs to the new stream of that name.
	ItemDeleted ItemKind = "deleted"
)

var itemKinds = [...]ItemKind{ItemEvent, ItemGap, ItemDeleted}

// Item is what comes next in a stream: an event, or news of the stream. It is the caller's.
type Item[T any] struct {
	// Kind: which of them it is.
	Kind ItemKind
	// Err: why the codec cannot read the payload, of kind ErrInvalid.
	Err error
	// ID: its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for another event.
	ID EventID
	// Topic: the topic that it was published to.
	Topic string
	// Key: the ordering key that it was published with.
	Key string
	// Headers: names and values that were published with the payload.
	Headers []HeaderField
	// Payload: the payload, decoded by the codec of the stream.
	Payload T
	// At: when it was published, by the engine's clock. For a delayed event, that is the end of its delay.
	At time.Time
	// Next: the first event after them.
	Next EventID
	// Missing: how many events are missing.
	Missing uint64
}

// Merged is an item of one of several streams.
type Merged[T any] struct {
	Item[T]
	// Stream: the number of its stream, in the order in which the streams were given, from 0.
	Stream int
	// Late: whether it came too late: an event that belongs after it was already returned.
	Late bool
}

// Announcement is a value that a peer has announced.
type Announcement[T any] struct {
	// Peer: the id of the peer.
	Peer string
	// Name: the name of the announcement.
	Name string
	// Value: the announced value.
	Value T
	// Err: why the codec cannot read it, of kind ErrInvalid.
	Err error
}

func (c coder[T]) readAnnouncement(a *answer) (r Announcement[T]) {
	a.list()
	r.Peer = a.text()
	r.Name = a.text()
	r.Value, r.Err = c.Decode(readReply(a))
	return r
}

// Attempt is one run of a task.
type Attempt struct {
	// Number: which start of the task it was, from 1 on.
	Number int
	// Started: when it started.
	Started time.Time
	// Ended: when it ended, or when the death of its worker was noticed.
	Ended time.Time
	// Worker: the id of its worker; empty if the task was left open for another program.
	Worker string
	// Outcome: how it has ended.
	Outcome AttemptOutcome
	// Error: its error, with the stack if the handler's language has one.
	Error string
	// Host: the machine or pod of its worker, if that has died under it or still lives.
	Host string
	// Pid: the id of that worker's process; 0 if it is not known.
	Pid int
}

func readAttempt(a *answer) (r Attempt) {
	if a.list() < 0 {
		return r
	}
	r.Number = int(a.u64())
	r.Started = a.time()
	r.Ended = a.time()
	r.Worker = a.text()
	r.Outcome = AttemptOutcome(a.text())
	r.Error = a.text()
	r.Host = a.text()
	r.Pid = int(a.u64())
	return r
}

// Backlog is the tasks of one tenant, kind and priority that are due and have not started.
type Backlog struct {
	// Tenant: their tenant; empty if they have none.
	Tenant string
	// Kind: their kind.
	Kind string
	// Priority: their priority.
	Priority int
	// Tasks: how many there are.
	Tasks uint64
	// Oldest: how long the oldest one has waited since it was enqueued, or since its delay or the pause before its retry
	// ended.
	Oldest time.Duration
}

func readBacklog(a *answer) (r Backlog) {
	if a.list() < 0 {
		return r
	}
	r.Tenant = a.text()
	r.Kind = a.text()
	r.Priority = int(a.u64())
	r.Tasks = a.u64()
	r.Oldest = a.duration()
	return r
}

// Batch is tasks that were added together.
type Batch struct {
	// Tasks: their ids, in the order of the payloads.
	Tasks []string
	// Last: the id of the task that starts when all others have ended.
	Last string
	// IsNew: whether this call has added tasks. It has not if they were there with its TaskID.
	IsNew bool
}

func readBatch(a *answer) (r Batch) {
	if a.list() < 0 {
		return r
	}
	r.Tasks = all((*answer).text)(a)
	r.Last = a.text()
	r.IsNew = a.flag()
	return r
}

// BlockedTasks is the tasks of one kind and tenant that wait for one cause.
type BlockedTasks struct {
	// Kind: their kind.
	Kind string
	// Tenant: their tenant; empty if they have none.
	Tenant string
	// Tasks: the number of these tasks.
	Tasks uint64
	// Oldest: the wait of the oldest.
	Oldest time.Duration
	// OldestTask: the id of that task.
	OldestTask string
	// Why: why it waits.
	Why Why
}

func readBlockedTasks(a *answer) (r BlockedTasks) {
	if a.list() < 0 {
		return r
	}
	r.Kind = a.text()
	r.Tenant = a.text()
	r.Tasks = a.u64()
	r.Oldest = a.duration()
	r.OldestTask = a.text()
	r.Why = readWhy(a)
	return r
}

// BudgetInfo is a budget that is set.
type BudgetInfo struct {
	// Name: its name.
	Name string
	// Rate: the units in a period, for all tenants together.
	Rate *int
	// TenantRate: the units in a period, for each tenant.
	TenantRate *int
	// Period: the period.
	Period time.Duration
	// Used: the units of the last period that count for Rate, with the estimates that are not settled. It is 0 without that
	// rate.
	Used uint64
}

func readBudgetInfo(a *answer) (r BudgetInfo) {
	if a.list() < 0 {
		return r
	}
	r.Name = a.text()
	r.Rate = optionalInt(a)
	r.TenantRate = optionalInt(a)
	r.Period = a.duration()
	r.Used = a.u64()
	return r
}

// BulkResult is the result of a bulk change.
type BulkResult struct {
	// Matched: how many tasks have matched in this call.
	Matched uint64
	// Changed: how many of them were changed. The others had changed meanwhile, their unique name was taken, or their
	// workflow had gone on without them.
	Changed uint64
	// Scanned: how many tasks were looked at, with the earlier calls.
	Scanned uint64
	// Total: about how many there are to look at.
	Total uint64
	// Cursor: where the next call goes on, if Scan has stopped this one.
	Cursor string
	// Followers: in a dry run, how many other tasks would be cancelled because they come After these. They count for
	// AtMost.
	Followers uint64
}

func readBulkResult(a *answer) (r BulkResult) {
	if a.list() < 0 {
		return r
	}
	r.Matched = a.u64()
	r.Changed = a.u64()
	r.Scanned = a.u64()
	r.Total = a.u64()
	r.Cursor = a.text()
	r.Followers = a.u64()
	return r
}

// ChannelPeer is a peer at the other end of a channel, or this one.
type ChannelPeer struct {
	// ID: its id, as events and announcements have it. A peer that is restarted has another one.
	ID string
	// Address: where it listens.
	Address string
	// Live: whether its heartbeats arrive.
	Live bool
	// Member: whether it is a member of the ring.
	Member bool
	// Here: whether it is this peer.
	Here bool
}

func readChannelPeer(a *answer) (r ChannelPeer) {
	if a.list() < 0 {
		return r
	}
	r.ID = a.text()
	r.Address = a.text()
	r.Live = a.flag()
	r.Member = a.flag()
	r.Here = a.flag()
	return r
}

// CheckpointInfo is a checkpoint of a task.
type CheckpointInfo struct {
	// Name: its name.
	Name string
	// Kind: what makes its value.
	Kind CheckpointKind
	// State: whether it has its outcome, and which.
	State CheckpointState
	// Began: when it was first stored.
	Began time.Time
	// Ended: when it got its outcome.
	Ended time.Time
	// Due: while it is pending: the end of its sleep, its time-out, or its next try.
	Due time.Time
	// Failures: how often its function or its child has failed.
	Failures int
	// Child: the id of its child task.
	Child string
	// Error: the error of its last failure.
	Error string
	// Value: its value as it is stored; empty unless it is done.
	Value []byte
}

func readCheckpointInfo(a *answer) (r CheckpointInfo) {
	if a.list() < 0 {
		return r
	}
	r.Name = a.text()
	r.Kind = CheckpointKind(a.text())
	r.State = CheckpointState(a.text())
	r.Began = a.time()
	r.Ended = a.time()
	r.Due = a.time()
	r.Failures = int(a.u64())
	r.Child = a.text()
	r.Error = a.text()
	r.Value = readBytes(a)
	return r
}

// ConsumerInfo is a consumer of a group, as it has reported up to five seconds ago. One that has had no events reports
// nothing.
type ConsumerInfo struct {
	// ID: its id.
	ID string
	// Host: the name of its machine or pod.
	Host string
	// Pid: the id of its process.
	Pid int
	// Running: how many events its program works on.
	Running uint64
	// Pace: how many events it answers in a minute.
	Pace uint64
	// BlockedSince: since when its event loop is blocked, if it is.
	BlockedSince time.Time
	// Dropped: how many events it has dropped, because they used up MaxDeliver and the group has no dead letter.
	Dropped uint64
	// LastDropped: when it has dropped the last of them.
	LastDropped time.Time
}

func readConsumerInfo(a *answer) (r ConsumerInfo) {
	if a.list() < 0 {
		return r
	}
	r.ID = a.text()
	r.Host = a.text()
	r.Pid = int(a.u64())
	r.Running = a.u64()
	r.Pace = a.u64()
	r.BlockedSince = a.time()
	r.Dropped = a.u64()
	r.LastDropped = a.time()
	return r
}

// Counted is the result of a change of a counter.
type Counted[N int64 | float64] struct {
	// Revision: the revision of the write.
	Revision uint64
	// Value: the new value of the counter.
	Value N
}

func readCounted[N int64 | float64](a *answer) (r Counted[N]) {
	if a.list() < 0 {
		return r
	}
	r.Revision = a.u64()
	r.Value = number[N](a)
	return r
}

// Decision is the answer of a limiter. A refusal is an answer, and no error.
type Decision struct {
	// Allowed: whether the call may go ahead.
	Allowed bool
	// Limit: the burst of the tightest limit.
	Limit int
	// Remaining: how many tokens the key can still take now.
	Remaining int
	// RetryAfter: how long until the same call would be allowed, rounded up to a millisecond; zero if it is allowed.
	RetryAfter time.Duration
	// ResetAfter: how long until the key has its whole burst again, rounded up to a millisecond.
	ResetAfter time.Duration
	// RetryAfterSeconds: the time to wait in whole seconds, rounded up: the value of the HTTP header Retry-After.
	RetryAfterSeconds int
	// Degraded: whether WhenDown has decided, because the peers that keep the key could not be reached.
	Degraded bool
}

func readDecision(a *answer) (r Decision) {
	if a.list() < 0 {
		return r
	}
	r.Allowed = a.flag()
	r.Limit = int(a.u64())
	r.Remaining = int(a.u64())
	r.RetryAfter = a.duration()
	r.ResetAfter = a.duration()
	r.RetryAfterSeconds = int(a.u64())
	r.Degraded = a.flag()
	return r
}

// Durability is what the server promises about stored data. Of a cluster, each field is that of its weakest shard.
type Durability struct {
	// Persistence: what is left after a restart.
	Persistence Persistence
	// Replicas: how many replicas follow the primary; absent if the server does not tell.
	Replicas *int
	// ConfirmedBy: how many replicas have a write of this client before it returns: 0 without "confirm=replica".
	ConfirmedBy int
	// Eviction: the server's "maxmemory-policy"; absent if it does not tell. Only "noeviction" keeps all data.
	Eviction string
}

func readDurability(a *answer) (r Durability) {
	if a.list() < 0 {
		return r
	}
	r.Persistence = Persistence(a.text())
	r.Replicas = optionalInt(a)
	r.ConfirmedBy = int(a.u64())
	r.Eviction = a.text()
	return r
}

// Edited is the result of a change of a list or set.
type Edited struct {
	// Revision: the revision of this write. If nothing changed, the revision of the local copy.
	Revision uint64
	// Changed: whether anything changed.
	Changed bool
	// Len: how many items the list or set has now. If the local copy was loaded again during the write, later changes by
	// others may be included.
	Len int
}

func readEdited(a *answer) (r Edited) {
	if a.list() < 0 {
		return r
	}
	r.Revision = a.u64()
	r.Changed = a.flag()
	r.Len = int(a.u64())
	return r
}

// Entry is one key's value, with the revision that last changed it.
type Entry struct {
	// Value: the bytes: for lists and sets the items as Items frames them.
	Value []byte
	// Revision: the revision of the last change of this entry.
	Revision uint64
	// Expires: when its time to live ends, by the engine's clock.
	Expires time.Time
	// Shape: whether the value is plain, a list or a set.
	Shape Shape
}

func readEntry(a *answer) (r Entry) {
	if a.list() < 0 {
		return r
	}
	r.Value, r.Shape = a.value()
	r.Revision = a.u64()
	r.Expires = a.time()
	a.text()
	return r
}

// Items are those of Value, in order, if that is a list or set; else nil.
func (r Entry) Items() [][]byte { return split(r.Value, r.Shape) }

// ErrorGroup is the tasks of one kind and state whose errors are alike.
type ErrorGroup struct {
	// Kind: their kind.
	Kind string
	// State: their state.
	State TaskState
	// ErrorPattern: the first line of their errors and its cause, with "…" for what varies. A filter takes it as
	// ErrorPattern.
	ErrorPattern string
	// Tasks: the number of these tasks.
	Tasks uint64
	// LatestTask: the id of the one that has failed last.
	LatestTask string
	// Latest: when that has ended, or was last started.
	Latest time.Time
}

func readErrorGroup(a *answer) (r ErrorGroup) {
	if a.list() < 0 {
		return r
	}
	r.Kind = a.text()
	r.State = TaskState(a.text())
	r.ErrorPattern = a.text()
	r.Tasks = a.u64()
	r.LatestTask = a.text()
	r.Latest = a.time()
	return r
}

// Finding is the result of checking one setting of one server.
type Finding struct {
	// Server: the server's address.
	Server string
	// Subject: what was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the server
	// refuses them, and "shard" if it does not answer. Of a SQLite file: "persistence", "disk" and "writes". Of Postgres:
	// "version", "persistence", "replicas", "vacuum", "notifications", "isolation", "requests" and "rights"; "writes" and
	// "once" if they have a fault.
	Subject string
	// Severity: how bad it is.
	Severity Severity
	// Message: what was found, as a sentence.
	Message string
	// Remedy: what to change; empty if nothing.
	Remedy string
}

func readFinding(a *answer) (r Finding) {
	if a.list() < 0 {
		return r
	}
	r.Server = a.text()
	r.Subject = a.text()
	r.Severity = Severity(a.text())
	r.Message = a.text()
	r.Remedy = a.text()
	return r
}

// GroupDetails is the options and the position of a consumer group.
type GroupDetails struct {
	// Name: its name.
	Name string
	// Topics: patterns of the topics that it reads; none for all.
	Topics []string
	// Order: which events come in order: "none", "key" or "total".
	Order string
	// Partitions: into how many partitions the keys are divided; 1 without order by key.
	Partitions int
	// AckWait: how long a consumer may take to acknowledge an event.
	AckWait time.Duration
	// Backoff: the pauses before the second, third … delivery.
	Backoff []time.Duration
	// MaxDeliver: how often an event is delivered at most; 0 means no limit.
	MaxDeliver int
	// DeadLetter: the stream that gets events that are given up.
	DeadLetter string
	// Paused: whether it is paused.
	Paused bool
	// Position: up to which event it has settled all. With parts, its number counts over all of them, and it is not the id
	// of an event.
	Position EventID
	// Causes: each cause for which its events wait, with their number; the first to remove comes first.
	Causes []Why
	// Oldest: how long ago the oldest event that it has not settled was published.
	Oldest time.Duration
	// Consumers: its living consumers.
	Consumers []ConsumerInfo
}

func readGroupDetails(a *answer) (r GroupDetails) {
	if a.list() < 0 {
		return r
	}
	r.Name = a.text()
	r.Topics = all((*answer).text)(a)
	r.Order = a.text()
	r.Partitions = int(a.u64())
	r.AckWait = a.duration()
	r.Backoff = all((*answer).duration)(a)
	r.MaxDeliver = int(a.u64())
	r.DeadLetter = a.text()
	r.Paused = a.flag()
	r.Position = EventID(a.text())
	r.Causes = all(readWhy)(a)
	r.Oldest = a.duration()
	r.Consumers = all(readConsumerInfo)(a)
	return r
}

// GroupInfo is the state of a consumer group.
type GroupInfo struct {
	// Name: its name.
	Name string
	// Lag: how many events no consumer has taken yet.
	Lag uint64
	// Pending: how many events consumers have taken and not acknowledged.
	Pending uint64
	// OldestPending: for how long the oldest of these has been with its consumer; nothing if there is none.
	OldestPending time.Duration
	// Consumers: how many consumers it has: those with a heartbeat within their lease.
	Consumers int
}

func readGroupInfo(a *answer) (r GroupInfo) {
	if a.list() < 0 {
		return r
	}
	r.Name = a.text()
	r.Lag = a.u64()
	r.Pending = a.u64()
	r.OldestPending = a.duration()
	r.Consumers = int(a.u64())
	return r
}

// GroupSample is the numbers of a consumer group at one moment.
type GroupSample struct {
	// At: the moment.
	At time.Time
	// PublishedTotal: how many events were ever published to the stream.
	PublishedTotal uint64
	// Lag: how many events no consumer had taken.
	Lag uint64
	// Pending: how many were taken and not settled.
	Pending uint64
	// LongestHeld: the longest time for which a consumer had held one of these.
	LongestHeld time.Duration
}

func readGroupSample(a *answer) (r GroupSample) {
	if a.list() < 0 {
		return r
	}
	r.At = a.time()
	r.PublishedTotal = a.u64()
	r.Lag = a.u64()
	r.Pending = a.u64()
	r.LongestHeld = a.duration()
	return r
}

// Kept is the result of a write to a store.
type Kept struct {
	// Version: the version that the write has given to the key.
	Version string
	// Acks: how many of the peers that keep the key have acknowledged the write. The others get it soon.
	Acks int
	// Hinted: how many other peers keep it for peers that did not answer.
	Hinted int
	// Strong: whether the write has asked for a majority of the peers that keep the key, and has reached it without hints.
	// Then every later read from a majority sees it.
	Strong bool
}

func readKept(a *answer) (r Kept) {
	if a.list() < 0 {
		return r
	}
	r.Version = a.text()
	r.Acks = int(a.u64())
	r.Hinted = int(a.u64())
	r.Strong = a.flag()
	return r
}

// KindInfo is how many tasks of a kind are in each state, and totals that only rise.
type KindInfo struct {
	// Kind: the kind.
	Kind string
	// Queued: how many wait for a worker, their key, a limit or other tasks.
	Queued uint64
	// Delayed: how many wait for the end of their delay.
	Delayed uint64
	// Running: how many run.
	Running uint64
	// Retrying: how many wait for a retry.
	Retrying uint64
	// Parked: how many are parked.
	Parked uint64
	// Done: how many are done and still kept.
	Done uint64
	// Dead: how many dead letters are kept.
	Dead uint64
	// Cancelled: how many are cancelled and still kept.
	Cancelled uint64
	// EnqueuedTotal: how many were ever enqueued.
	EnqueuedTotal uint64
	// StartedTotal: how many attempts have started.
	StartedTotal uint64
	// DoneTotal: how many tasks have succeeded.
	DoneTotal uint64
	// FailedTotal: how many attempts have failed.
	FailedTotal uint64
	// CrashedTotal: how many attempts have ended by the death of their worker.
	CrashedTotal uint64
	// DeadTotal: how many tasks were given up as dead letters.
	DeadTotal uint64
	// Oldest: the longest wait of a task that is due, or on a dead worker.
	Oldest time.Duration
	// OldestTask: the id of that task; if none is due, of one that waits for other tasks.
	OldestTask string
	// Waiting: how many are suspended: they sleep, or wait for a signal or a child task.
	Waiting uint64
	// OldestRunning: how long its oldest running task has run. Residents do not count.
	OldestRunning time.Duration
	// OldestRunningTask: the id of that task; if some hang, of the oldest of those.
	OldestRunningTask string
	// Hung: how many running tasks seem to hang: they are silent for far longer than others have taken.
	Hung uint64
	// RecentFailures: how many of RecentRuns have failed.
	RecentFailures uint64
	// RecentRuns: the last runs, up to 32, of each worker on which one has failed within ten minutes.
	RecentRuns uint64
}

func readKindInfo(a *answer) (r KindInfo) {
	if a.list() < 0 {
		return r
	}
	r.Kind = a.text()
	r.Queued = a.u64()
	r.Delayed = a.u64()
	r.Running = a.u64()
	r.Retrying = a.u64()
	r.Parked = a.u64()
	r.Done = a.u64()
	r.Dead = a.u64()
	r.Cancelled = a.u64()
	r.EnqueuedTotal = a.u64()
	r.StartedTotal = a.u64()
	r.DoneTotal = a.u64()
	r.FailedTotal = a.u64()
	r.CrashedTotal = a.u64()
	r.DeadTotal = a.u64()
	r.Oldest = a.duration()
	r.OldestTask = a.text()
	r.Waiting = a.u64()
	r.OldestRunning = a.duration()
	r.OldestRunningTask = a.text()
	r.Hung = a.u64()
	r.RecentFailures = a.u64()
	r.RecentRuns = a.u64()
	return r
}

// LimitInfo is a limit or a pause that is set. Without a tenant, a kind and a key it is that of the pool.
type LimitInfo struct {
	// Tenant: the tenant that it applies to.
	Tenant string
	// Kind: the kind that it applies to.
	Kind string
	// Key: the key that it applies to.
	Key string
	// Running: how many may run at the same time.
	Running *int
	// Waiting: how many may wait.
	Waiting *int
	// Rate: how many may start in each period.
	Rate *int
	// Period: the period of the rate.
	Period time.Duration
	// Burst: how many may start at once under the rate.
	Burst *int
	// Share: the share of a tenant.
	Share int
	// Paused: whether nothing may start.
	Paused bool
	// RunningNow: how many running tasks it counts now.
	RunningNow uint64
	// WaitingNow: how many waiting tasks it counts now.
	WaitingNow uint64
	// HeldUntil: until when a handler has put it on hold.
	HeldUntil time.Time
}

func readLimitInfo(a *answer) (r LimitInfo) {
	if a.list() < 0 {
		return r
	}
	r.Tenant = a.text()
	r.Kind = a.text()
	r.Key = a.text()
	r.Running = optionalInt(a)
	r.Waiting = optionalInt(a)
	r.Rate = optionalInt(a)
	r.Period = a.duration()
	r.Burst = optionalInt(a)
	r.Share = int(a.u64())
	r.Paused = a.flag()
	r.RunningNow = a.u64()
	r.WaitingNow = a.u64()
	r.HeldUntil = a.time()
	return r
}

// Listing is the maps, streams and pools of an engine.
type Listing struct {
	// Objects: the objects, by scope and name.
	Objects []ObjectInfo
	// Unreachable: the addresses of a cluster's primaries that did not answer. Their objects are missing from the list.
	Unreachable []string
}

func readListing(a *answer) (r Listing) {
	if a.list() < 0 {
		return r
	}
	r.Objects = all(readObjectInfo)(a)
	r.Unreachable = all((*answer).text)(a)
	return r
}

// LogLine is a line of a task's log.
type LogLine struct {
	// At: when it was written.
	At time.Time
	// Attempt: the number of the attempt that has written it.
	Attempt int
	// Text: its text.
	Text string
}

func readLogLine(a *answer) (r LogLine) {
	if a.list() < 0 {
		return r
	}
	r.At = a.time()
	r.Attempt = int(a.u64())
	r.Text = a.text()
	return r
}

// MapEntry is a key of a map with its stored bytes, which no codec has decoded.
type MapEntry struct {
	// Key: the key.
	Key string
	// Value: the value; empty for a list or set.
	Value []byte
	// Items: the items of a list or set.
	Items [][]byte
	// Revision: the revision of its last change.
	Revision uint64
	// Expires: when its time to live ends.
	Expires time.Time
}

func readMapEntry(a *answer) (r MapEntry) {
	if a.list() < 0 {
		return r
	}
	r.Key = a.text()
	r.Value = readBytes(a)
	r.Items = all(readBytes)(a)
	r.Revision = a.u64()
	r.Expires = a.time()
	return r
}

// MapInfo is the state of a map at its engine.
type MapInfo struct {
	// Codec: the name of the codec of its values.
	Codec string
	// Keys: how many keys it has. Expired keys count until they are removed.
	Keys uint64
	// Position: its last change, as "generation-revision".
	Position string
	// TTL: the time to live of the whole map, if it has a fixed one.
	TTL time.Duration
	// SlidingTTL: its time to live, if each write renews it.
	SlidingTTL time.Duration
	// Expires: when its time to live ends.
	Expires time.Time
	// LogLen: how many entries its log keeps.
	LogLen uint64
}

func readMapInfo(a *answer) (r MapInfo) {
	if a.list() < 0 {
		return r
	}
	r.Codec = a.text()
	r.Keys = a.u64()
	r.Position = a.text()
	r.TTL = a.duration()
	r.SlidingTTL = a.duration()
	r.Expires = a.time()
	r.LogLen = a.u64()
	return r
}

// MapPage is a page of the entries of a map.
type MapPage struct {
	// Entries: the entries, sorted by key within the page. A page may be empty although more follow.
	Entries []MapEntry
	// Cursor: where the next page begins; absent after the last one.
	Cursor string
}

func readMapPage(a *answer) (r MapPage) {
	if a.list() < 0 {
		return r
	}
	r.Entries = all(readMapEntry)(a)
	r.Cursor = a.text()
	return r
}

// MemberInfo is a peer of a ring.
type MemberInfo struct {
	// Address: where it can be reached.
	Address string
	// Live: whether it has sent a heartbeat in the last two seconds.
	Live bool
	// Partitions: for how many partitions it keeps a copy.
	Partitions int
	// Leaving: whether it is leaving the ring.
	Leaving bool
	// Keys: how many keys it keeps. Members tell this figure and those below to clients: a peer has 0 for others, except in
	// Incoming.
	Keys int
	// Bytes: about how many bytes of memory they take.
	Bytes int
	// Hints: how many of them it keeps for other peers.
	Hints int
	// Incoming: how many partitions it still has to get.
	Incoming int
	// Outgoing: how many partitions it still has to hand over.
	Outgoing int
}

func readMemberInfo(a *answer) (r MemberInfo) {
	if a.list() < 0 {
		return r
	}
	r.Address = a.text()
	r.Live = a.flag()
	r.Partitions = int(a.u64())
	r.Leaving = a.flag()
	r.Keys = int(a.u64())
	r.Bytes = int(a.u64())
	r.Hints = int(a.u64())
	r.Incoming = int(a.u64())
	r.Outgoing = int(a.u64())
	return r
}

// ObjectInfo is a map, stream or pool that exists.
type ObjectInfo struct {
	// Scope: its scope: its own name, if it was opened without one.
	Scope string
	// Name: its name in the scope.
	Name string
	// Kind: which primitive it is.
	Kind ObjectKind
}

func readObjectInfo(a *answer) (r ObjectInfo) {
	if a.list() < 0 {
		return r
	}
	r.Scope = a.text()
	r.Name = a.text()
	r.Kind = ObjectKind(a.text())
	return r
}

// OutputItem is a chunk of a task's output, or the order to discard chunks.
type OutputItem struct {
	// Text: the text of the chunk; empty for a discard.
	Text string
	// IsDiscard: whether the chunks from Index on do not count any more. A reader drops them, and keeps those before.
	IsDiscard bool
	// Index: the place of the chunk in the output, from 0.
	Index int
	// Step: the name of the step that has written the chunk, if it was inside one.
	Step string
	// Cursor: where to go on reading behind this item, in any process.
	Cursor string
}

func readOutputItem(a *answer) (r OutputItem) {
	if a.list() < 0 {
		return r
	}
	r.Text = a.text()
	r.IsDiscard = a.flag()
	r.Index = int(a.u64())
	r.Step = a.text()
	r.Cursor = a.text()
	return r
}

// Owners is the peers that keep a key.
type Owners struct {
	// Peers: their addresses.
	Peers []string
	// Here: whether this peer is one of them: then it can answer without asking others.
	Here bool
	// Partition: the number of their partition.
	Partition int
	// Previous: while the partition is handed over, the addresses of its old owners; else none.
	Previous []string
}

func readOwners(a *answer) (r Owners) {
	if a.list() < 0 {
		return r
	}
	r.Peers = all((*answer).text)(a)
	r.Here = a.flag()
	r.Partition = int(a.u64())
	r.Previous = all((*answer).text)(a)
	return r
}

// PendingEvent is an event that a group has taken and not settled.
type PendingEvent struct {
	// ID: its id.
	ID EventID
	// Topic: its topic; empty if the event was trimmed or removed.
	Topic string
	// Key: its ordering key.
	Key string
	// Consumer: the consumer that works on it or has prefetched it; absent while it waits for its next delivery.
	Consumer string
	// Error: the first line of the error of its last failed handler. Beyond 16 different errors, it says that the text is
	// not kept.
	Error string
	// Deliveries: how often it has been delivered.
	Deliveries int
	// Age: how long ago it was published.
	Age time.Duration
	// Held: for how long its consumer has had it.
	Held time.Duration
	// Due: when its backoff ends.
	Due time.Time
}

func readPendingEvent(a *answer) (r PendingEvent) {
	if a.list() < 0 {
		return r
	}
	r.ID = EventID(a.text())
	r.Topic = a.text()
	r.Key = a.text()
	r.Consumer = a.text()
	r.Error = a.text()
	r.Deliveries = int(a.u64())
	r.Age = a.duration()
	r.Held = a.duration()
	r.Due = a.time()
	return r
}

// PoolInfo is the settings and the numbers of a pool.
type PoolInfo struct {
	// Codec: the name of the codec that it was created with.
	Codec string
	// Slots: into how many slots its keys are divided.
	Slots int
	// Lease: how long a worker keeps its tasks without a heartbeat.
	Lease time.Duration
	// Paused: whether the whole pool is paused.
	Paused bool
	// Kinds: each kind that has ever had a task, sorted by name.
	Kinds []KindInfo
	// Waiting: the tasks that are suspended, by kind, group and version.
	Waiting []WaitingTasks
	// Blocked: the tasks that are due or follow others, by kind, tenant and cause. Those that have waited longest are
	// first.
	Blocked []BlockedTasks
	// Unexamined: how many tasks Blocked and the ages may leave out. It is 0 unless more than 10,000 run, or wait for their
	// key, for other tasks, for a timer or among other priorities.
	Unexamined uint64
	// OnDeadBacklog: how many dead letters have waited for over a minute for OnDead. That needs a worker of release 0.4.0
	// or later.
	OnDeadBacklog uint64
	// Parts: into how many parts it is divided.
	Parts int
}

func readPoolInfo(a *answer) (r PoolInfo) {
	if a.list() < 0 {
		return r
	}
	r.Codec = a.text()
	r.Slots = int(a.u64())
	r.Lease = a.duration()
	r.Paused = a.flag()
	r.Kinds = all(readKindInfo)(a)
	r.Waiting = all(readWaitingTasks)(a)
	r.Blocked = all(readBlockedTasks)(a)
	r.Unexamined = a.u64()
	r.OnDeadBacklog = a.u64()
	r.Parts = int(a.u64())
	return r
}

// PoolSample is the numbers of a pool at one moment, summed over its kinds.
type PoolSample struct {
	// At: the moment.
	At time.Time
	// Queued: the number of queued tasks.
	Queued uint64
	// Running: the number of running tasks.
	Running uint64
	// Retrying: the number of tasks that waited for a retry.
	Retrying uint64
	// Oldest: the longest wait.
	Oldest time.Duration
	// EnqueuedTotal: how many tasks were ever enqueued.
	EnqueuedTotal uint64
	// DoneTotal: how many have succeeded.
	DoneTotal uint64
	// FailedTotal: how many attempts have failed.
	FailedTotal uint64
	// CrashedTotal: how many attempts have ended by the death of their worker.
	CrashedTotal uint64
}

func readPoolSample(a *answer) (r PoolSample) {
	if a.list() < 0 {
		return r
	}
	r.At = a.time()
	r.Queued = a.u64()
	r.Running = a.u64()
	r.Retrying = a.u64()
	r.Oldest = a.duration()
	r.EnqueuedTotal = a.u64()
	r.DoneTotal = a.u64()
	r.FailedTotal = a.u64()
	r.CrashedTotal = a.u64()
	return r
}

// Position is a point in the history of one map: a revision inside a generation. Generation 0 means that the map does
// not exist.
type Position struct {
	// Generation: the generation. A new one begins when the map is deleted, or when the server may have lost changes.
	Generation uint64
	// Revision: the last change of that generation.
	Revision uint64
}

func readPosition(a *answer) (r Position) {
	if a.list() < 0 {
		return r
	}
	r.Generation = a.u64()
	r.Revision = a.u64()
	return r
}

// Published is the result of publishing an event.
type Published struct {
	// ID: the id of the event; nil if it is delayed and has no number yet.
	ID EventID
	// Duplicate: whether the stream already had an event with this DedupID; then nothing was published.
	Duplicate bool
}

func readPublished(a *answer) (r Published) {
	if a.list() < 0 {
		return r
	}
	r.ID = EventID(a.text())
	r.Duplicate = a.flag()
	return r
}

// Reconciled is which residents were started and stopped.
type Reconciled struct {
	// Started: the keys whose residents were started.
	Started []string
	// Stopped: the keys whose residents were told to stop.
	Stopped []string
	// Skipped: the keys that were not started, because their resident is still stopping or is of another kind. Call again
	// later.
	Skipped []string
}

func readReconciled(a *answer) (r Reconciled) {
	if a.list() < 0 {
		return r
	}
	r.Started = all((*answer).text)(a)
	r.Stopped = all((*answer).text)(a)
	r.Skipped = all((*answer).text)(a)
	return r
}

// Redriven is the result of sending dead letters again.
type Redriven struct {
	// Sent: how many the group gets again. They have left the dead-letter stream.
	Sent uint64
	// Gone: how many stay there, because their events were trimmed or removed. Those can only be published again, to all
	// groups.
	Gone uint64
	// More: whether there are more than the call was allowed to send.
	More bool
}

func readRedriven(a *answer) (r Redriven) {
	if a.list() < 0 {
		return r
	}
	r.Sent = a.u64()
	r.Gone = a.u64()
	r.More = a.flag()
	return r
}

// ResumePlan is what a [resume](crate::pool::Task::resume_with) would do, by the names of checkpoints.
type ResumePlan struct {
	// Retried: the steps and children that have failed, and run again.
	Retried []string
	// Repeated: those that may have had their effect, and run again because they are forgotten.
	Repeated []string
	// Obstacle: why the task will fail in the same way, unless its code has changed; and what to do instead.
	Obstacle string
	// Risk: why the task as a whole may repeat an effect.
	Risk string
}

func readResumePlan(a *answer) (r ResumePlan) {
	if a.list() < 0 {
		return r
	}
	r.Retried = all((*answer).text)(a)
	r.Repeated = all((*answer).text)(a)
	r.Obstacle = a.text()
	r.Risk = a.text()
	return r
}

// RingEvent is a change in a ring, as one peer has seen it.
type RingEvent struct {
	// Number: its number on this peer, from 1 on.
	Number uint64
	// Kind: what has happened.
	Kind RingEventKind
	// Address: the address of the member; nothing if partitions have moved.
	Address string
	// Reason: why a member has Left.
	Reason string
	// Lost: the partitions whose keys may be lost, because most of their owners were. An event has them before a read can
	// miss such a key, and Moved has them when the hand-over has ended. Owners tells the partition of a key.
	Lost *[]int
	// At: when this peer has seen it, in milliseconds since 1970.
	At time.Time
}

func readRingEvent(a *answer) (r RingEvent) {
	if a.list() < 0 {
		return r
	}
	r.Number = a.u64()
	r.Kind = RingEventKind(a.text())
	r.Address = a.text()
	r.Reason = a.text()
	r.Lost = numbers(a)
	r.At = a.time()
	return r
}

// RingStatus is the state of a ring, as this peer knows it.
type RingStatus struct {
	// Members: the peers, by their addresses.
	Members []MemberInfo
	// Ready: whether it is safe to stop the next peer: every member is there and has all data that it should have, and none
	// is leaving.
	Ready bool
	// Keys: how many keys this peer keeps.
	Keys int
	// Bytes: about how many bytes of memory they take.
	Bytes int
	// Hints: how many of them it keeps for other peers, until those confirm that they have them.
	Hints int
	// Incoming: how many partitions it still has to get from other peers.
	Incoming int
	// Outgoing: how many partitions it still has to hand over. This shows the progress while it leaves.
	Outgoing int
	// Transferred: how many keys it has got by hand-over since it joined.
	Transferred uint64
	// Repaired: how many missed writes it has got from hints and by anti-entropy since it joined.
	Repaired uint64
	// WaitingFor: the addresses of members that have been silent for 30 seconds, and without which the ring cannot go on
	// for some keys or for all. Reconnect or restart them, or declare them lost.
	WaitingFor []string
	// Ignored: how many messages it has ignored since it joined, because the clock of their sender is too far from its own.
	Ignored uint64
	// Lag: the longest delay of its work in the last minute or two, because the process was busy or stopped. From a second
	// on, others may suspect it.
	Lag time.Duration
	// Serving: whether this peer serves calls: it has not left, and hears most members or most owners of some key. It stays
	// true during hand-overs, so use it for a readiness probe.
	Serving bool
	// Problems: what is wrong at the moment, in sentences: what the ring waits for and the cure, errors of discovery, peers
	// that can be reached in one direction only, full peers, and settings that differ from those of the ring.
	Problems []string
	// Evicted: how many keys this peer has evicted since it joined.
	Evicted uint64
	// Protocol: the version of the protocol that all members speak. It rises when the last peer was upgraded.
	Protocol uint64
	// Began: when the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers had
	// stopped without a DataDir, and the data is gone.
	Began uint64
}

func readRingStatus(a *answer) (r RingStatus) {
	if a.list() < 0 {
		return r
	}
	r.Members = all(readMemberInfo)(a)
	r.Ready = a.flag()
	r.Keys = int(a.u64())
	r.Bytes = int(a.u64())
	r.Hints = int(a.u64())
	r.Incoming = int(a.u64())
	r.Outgoing = int(a.u64())
	r.Transferred = a.u64()
	r.Repaired = a.u64()
	r.WaitingFor = all((*answer).text)(a)
	r.Ignored = a.u64()
	r.Lag = a.duration()
	r.Serving = a.flag()
	r.Problems = all((*answer).text)(a)
	r.Evicted = a.u64()
	r.Protocol = a.u64()
	r.Began = a.u64()
	return r
}

// ScheduleInfo is the state of a schedule.
type ScheduleInfo struct {
	// Name: its name.
	Name string
	// Kind: the kind of its tasks.
	Kind string
	// Tenant: its tenant; empty if it has none.
	Tenant string
	// Next: when it adds the next task.
	Next time.Time
	// Last: the id of its last task.
	Last string
	// Missed: how many tasks were skipped.
	Missed uint64
	// Paused: whether it is paused.
	Paused bool
	// Cron: its cron expression. A schedule of an earlier release has none until it is declared again.
	Cron string
	// Every: its period, if it has one instead.
	Every time.Duration
	// Zone: its time zone; empty for UTC.
	Zone string
	// DeclaredBy: the application that has declared it; empty if it has named none.
	DeclaredBy string
}

func readScheduleInfo(a *answer) (r ScheduleInfo) {
	if a.list() < 0 {
		return r
	}
	r.Name = a.text()
	r.Kind = a.text()
	r.Tenant = a.text()
	r.Next = a.time()
	r.Last = a.text()
	r.Missed = a.u64()
	r.Paused = a.flag()
	r.Cron = a.text()
	r.Every = a.duration()
	r.Zone = a.text()
	r.DeclaredBy = a.text()
	return r
}

// ScheduleRun is how a run of a schedule has ended.
type ScheduleRun struct {
	// Task: the id of its task.
	Task string
	// State: the state of that: done, dead, parked or cancelled.
	State TaskState
	// Ended: when it got that state.
	Ended time.Time
}

func readScheduleRun(a *answer) (r ScheduleRun) {
	if a.list() < 0 {
		return r
	}
	r.Task = a.text()
	r.State = TaskState(a.text())
	r.Ended = a.time()
	return r
}

// SeekPreview is the effect that a seek would have.
type SeekPreview struct {
	// Dropped: the number of unsettled events that the group would never get.
	Dropped uint64
	// Repeated: the number of settled events that it would get again.
	Repeated uint64
	// IsExact: whether these numbers are exact. With topics, or with order by key, they are upper bounds.
	IsExact bool
	// Position: the place that they are for. Seek behind it, so that events which are published meanwhile do not move that
	// place. With parts it is only a count, which a seek refuses.
	Position EventID
}

func readSeekPreview(a *answer) (r SeekPreview) {
	if a.list() < 0 {
		return r
	}
	r.Dropped = a.u64()
	r.Repeated = a.u64()
	r.IsExact = a.flag()
	r.Position = EventID(a.text())
	return r
}

// Sent is the result of a publish on a ring.
type Sent struct {
	// Peers: to how many peers the message was sent.
	Peers int
	// Silent: how many peers have a subscriber for it and are silent.
	Silent int
	// Subscribers: how many subscribers it is for.
	Subscribers int
}

func readSent(a *answer) (r Sent) {
	if a.list() < 0 {
		return r
	}
	r.Peers = int(a.u64())
	r.Silent = int(a.u64())
	r.Subscribers = int(a.u64())
	return r
}

// ServeCounts is how many events are being processed, were done, and failed.
type ServeCounts struct {
	// Running: how many handlers are running.
	Running int
	// Done: how many handlers have succeeded.
	Done uint64
	// Failed: how many handlers have failed.
	Failed uint64
	// Abandoned: how many handlers ended too late: they were no longer waited for, or another consumer had the event.
	Abandoned uint64
	// Blocked: how often a handler has blocked its event loop for over a second; not in Rust.
	Blocked uint64
}

func readServeCounts(a *answer) (r ServeCounts) {
	if a.list() < 0 {
		return r
	}
	r.Running = int(a.u64())
	r.Done = a.u64()
	r.Failed = a.u64()
	r.Abandoned = a.u64()
	r.Blocked = a.u64()
	return r
}

// SetResult is how a key was set together with others.
type SetResult struct {
	// Key: the key.
	Key string
	// Version: the version that the write has given to the key; nothing if it has failed.
	Version string
	// Error: why it has failed; nothing if it has not.
	Error string
	// MaybeApplied: whether the write may have been applied although it has failed.
	MaybeApplied bool
}

func readSetResult(a *answer) (r SetResult) {
	if a.list() < 0 {
		return r
	}
	r.Key = a.text()
	r.Version = a.text()
	r.Error = a.text()
	r.MaybeApplied = a.flag()
	return r
}

// Statement is a statement of SQL for a transaction of your own, on the database of a "postgres://" client. Nothing
// happens until that commits.
type Statement struct {
	// SQL: its text, with "$1" for its one parameter. Some drivers want "?" or "%s" there.
	SQL string
	// Parameter: that parameter, a text.
	Parameter string
	// TaskID: the id of its task; empty for an event.
	TaskID string
}

func readStatement(a *answer) (r Statement) {
	if a.list() < 0 {
		return r
	}
	r.SQL = a.text()
	r.Parameter = a.text()
	r.TaskID = a.text()
	return r
}

// Status is whether a map's local copy is up to date.
type Status struct {
	// State: the state of the local copy.
	State State
	// Since: when it became stale, by the local clock.
	Since time.Time
}

func readStatus(a *answer) (r Status) {
	if a.list() < 0 {
		return r
	}
	r.State = State(a.text())
	r.Since = a.time()
	return r
}

// StoreEntry is the value of a key, and what it takes to change it only if nobody else has.
type StoreEntry struct {
	// Key: the key.
	Key string
	// Value: the value.
	Value []byte
	// Shape: how the value is read.
	Shape Shape
	// Version: the version of the key: another one after each write. Give it as IfVersion.
	Version string
	// Expires: when the value expires.
	Expires time.Time
}

func readStoreEntry(a *answer) (r StoreEntry) {
	if a.list() < 0 {
		return r
	}
	r.Key = a.text()
	r.Value, r.Shape = a.value()
	a.text()
	r.Version = a.text()
	r.Expires = a.time()
	return r
}

// Items are those of Value, in order, if that is a list or set; else nil.
func (r StoreEntry) Items() [][]byte { return split(r.Value, r.Shape) }

// StoredEvent is an event with its stored bytes, which no codec has decoded.
type StoredEvent struct {
	// ID: its id.
	ID EventID
	// At: when it was published.
	At time.Time
	// Topic: its topic.
	Topic string
	// Key: its ordering key.
	Key string
	// Headers: its headers.
	Headers []HeaderField
	// Payload: its payload.
	Payload []byte
}

func readStoredEvent(a *answer) (r StoredEvent) {
	if a.list() < 0 {
		return r
	}
	r.ID = EventID(a.text())
	r.At = a.time()
	r.Topic = a.text()
	r.Key = a.text()
	r.Headers = all(readHeader)(a)
	r.Payload = readBytes(a)
	return r
}

// StreamInfo is the state of a stream.
type StreamInfo struct {
	// Len: how many events it contains.
	Len uint64
	// Bytes: how many bytes they take.
	Bytes uint64
	// First: the first event that it still contains. With parts, its number counts over all of them, and it is not the id
	// of an event.
	First EventID
	// Last: the last event that was published. With parts, its number counts over all of them, and it is not the id of an
	// event.
	Last EventID
	// Groups: its groups, by name.
	Groups []GroupInfo
	// MaxLen: how many events it keeps.
	MaxLen uint64
	// MaxBytes: how many bytes of events it keeps.
	MaxBytes uint64
	// MaxAge: how long it keeps events; nothing if that is not limited.
	MaxAge time.Duration
	// WhenBehind: what happens to events that a group has not acknowledged. If it was never given, they are kept until
	// MaxAge.
	WhenBehind Behind
	// TTL: its time to live, if it has a fixed one.
	TTL time.Duration
	// SlidingTTL: its time to live, if each publish renews it.
	SlidingTTL time.Duration
	// Expires: when its time to live ends.
	Expires time.Time
	// Parts: the number of its parts.
	Parts int
}

func readStreamInfo(a *answer) (r StreamInfo) {
	if a.list() < 0 {
		return r
	}
	r.Len = a.u64()
	r.Bytes = a.u64()
	r.First = EventID(a.text())
	r.Last = EventID(a.text())
	r.Groups = all(readGroupInfo)(a)
	r.MaxLen = a.u64()
	r.MaxBytes = a.u64()
	r.MaxAge = a.duration()
	r.WhenBehind = Behind(a.text())
	r.TTL = a.duration()
	r.SlidingTTL = a.duration()
	r.Expires = a.time()
	r.Parts = int(a.u64())
	return r
}

// TaskCount is how many tasks a tenant or a kind has.
type TaskCount struct {
	// Tenant: the tenant; nothing for a kind.
	Tenant string
	// Kind: the kind; nothing for a tenant.
	Kind string
	// Waiting: how many wait, including those that wait for a retry.
	Waiting uint64
	// Running: how many run.
	Running uint64
}

func readTaskCount(a *answer) (r TaskCount) {
	if a.list() < 0 {
		return r
	}
	r.Tenant = a.text()
	r.Kind = a.text()
	r.Waiting = a.u64()
	r.Running = a.u64()
	return r
}

// TaskInfo is the state of a task.
type TaskInfo struct {
	// ID: its id, the same in all programs.
	ID string
	// Kind: its kind.
	Kind string
	// Version: the version of its payload.
	Version int
	// Key: its key, if it has one.
	Key string
	// Tenant: its tenant; empty if it has none.
	Tenant string
	// State: whether it waits, runs or has ended, and how.
	State TaskState
	// Unserved: whether it waits, and no worker of its group has a handler for its kind and version.
	Unserved bool
	// Starts: how often it was started.
	Starts uint64
	// Failures: how often it has failed.
	Failures int
	// Crashes: how often its worker died while it ran; for a resident, since it handled messages last.
	Crashes int
	// Error: why it is a dead letter, or cannot start because a task before it is dead; otherwise the error of its last
	// failure.
	Error string
	// Progress: the progress that its handler has reported.
	Progress string
	// Priority: its priority.
	Priority int
	// Worker: the id of the worker that runs it, or has done it.
	Worker string
	// Enqueued: when it was enqueued.
	Enqueued time.Time
	// Due: when its delay, its sleep or the pause before its retry ends, while it waits for that.
	Due time.Time
	// Started: when it was last started.
	Started time.Time
	// Ended: when it has ended, or was parked.
	Ended time.Time
	// Size: about how many bytes its payload has, or had.
	Size int
	// Cancelling: whether it was cancelled, and its handler has not returned yet.
	Cancelling bool
	// Parent: the id of the task that has started it as a child, or for whose death it was added.
	Parent string
}

func readTaskInfo(a *answer) (r TaskInfo) {
	if a.list() < 0 {
		return r
	}
	r.ID = a.text()
	r.Kind = a.text()
	r.Version = int(a.u64())
	r.Key = a.text()
	r.Tenant = a.text()
	r.State = TaskState(a.text())
	r.Unserved = a.flag()
	r.Starts = a.u64()
	r.Failures = int(a.u64())
	r.Crashes = int(a.u64())
	r.Error = a.text()
	r.Progress = a.text()
	r.Priority = int(a.u64())
	r.Worker = a.text()
	r.Enqueued = a.time()
	r.Due = a.time()
	r.Started = a.time()
	r.Ended = a.time()
	r.Size = int(a.u64())
	r.Cancelling = a.flag()
	r.Parent = a.text()
	return r
}

// TaskLog is the lines that the handlers of a task have written.
type TaskLog struct {
	// Lines: the newest lines, oldest first.
	Lines []LogLine
	// Dropped: the number of older lines that were dropped.
	Dropped uint64
}

func readTaskLog(a *answer) (r TaskLog) {
	if a.list() < 0 {
		return r
	}
	r.Lines = all(readLogLine)(a)
	r.Dropped = a.u64()
	return r
}

// TaskPage is some tasks of a search or of the feed.
type TaskPage struct {
	// Tasks: the tasks.
	Tasks []TaskInfo
	// Cursor: where the next call goes on; nothing at the end of a search.
	Cursor string
	// Scanned: how many tasks the search has looked at, with its earlier calls.
	Scanned uint64
	// Total: about how many it has to look at in all.
	Total uint64
	// Caveat: which tasks the filter cannot find, if there are such.
	Caveat string
}

func readTaskPage(a *answer) (r TaskPage) {
	if a.list() < 0 {
		return r
	}
	r.Tasks = all(readTaskInfo)(a)
	r.Cursor = a.text()
	r.Scanned = a.u64()
	r.Total = a.u64()
	r.Caveat = a.text()
	return r
}

// Transfer is the result of an export or an import.
type Transfer struct {
	// Objects: the objects that were copied.
	Objects []ObjectInfo
	// Bytes: the size of the export in bytes.
	Bytes uint64
	// Changed: the objects that changed during the export. Their copies may mix older and newer data.
	Changed []ObjectInfo
	// Keys: how many keys its maps have.
	Keys uint64
	// Events: how many events its streams have, delayed ones included.
	Events uint64
	// Tasks: how many tasks its pools have, in any state.
	Tasks uint64
}

func readTransfer(a *answer) (r Transfer) {
	if a.list() < 0 {
		return r
	}
	r.Objects = all(readObjectInfo)(a)
	r.Bytes = a.u64()
	r.Changed = all(readObjectInfo)(a)
	r.Keys = a.u64()
	r.Events = a.u64()
	r.Tasks = a.u64()
	return r
}

// TxnDone is the result of a transaction.
type TxnDone struct {
	// Revision: the revision of the whole transaction. If nothing changed, the revision of the local copy.
	Revision uint64
	// Matched: whether all conditions held. If not, the operations after Otherwise were done.
	Matched bool
	// Changed: whether anything changed.
	Changed bool
}

func readTxnDone(a *answer) (r TxnDone) {
	if a.list() < 0 {
		return r
	}
	r.Revision = a.u64()
	r.Matched = a.flag()
	r.Changed = a.flag()
	return r
}

// WaitingTasks is the suspended tasks of one kind, group and version.
type WaitingTasks struct {
	// Kind: their kind.
	Kind string
	// Group: the group of workers that has run them.
	Group string
	// Version: the version of their payload.
	Version int
	// Tasks: how many they are.
	Tasks uint64
	// Unserved: whether no worker of that group would take them if they woke now.
	Unserved bool
}

func readWaitingTasks(a *answer) (r WaitingTasks) {
	if a.list() < 0 {
		return r
	}
	r.Kind = a.text()
	r.Group = a.text()
	r.Version = int(a.u64())
	r.Tasks = a.u64()
	r.Unserved = a.flag()
	return r
}

// Why is why a task or an event waits, and what would end the wait.
type Why struct {
	// Cause: the cause.
	Cause WaitCause
	// Reason: the cause as a sentence, with its names and numbers.
	Reason string
	// Remedy: what would end the wait; empty if there is nothing to do.
	Remedy string
	// Subject: what it waits for: the id of a task, an event or a worker, the name of a checkpoint, or a limit such as
	// "kind:send", "tenant:acme", "budget:gpt" or "pool".
	Subject string
	// Count: how many are ahead of it, or how many the limit counts now.
	Count *int
	// Limit: how many the limit allows, or how many the workers can run at once.
	Limit *int
	// Until: when the cause ends by itself.
	Until time.Time
}

func readWhy(a *answer) (r Why) {
	if a.list() < 0 {
		return r
	}
	r.Cause = WaitCause(a.text())
	r.Reason = a.text()
	r.Remedy = a.text()
	r.Subject = a.text()
	r.Count = optionalInt(a)
	r.Limit = optionalInt(a)
	r.Until = a.time()
	return r
}

// WorkerInfo is a worker of a pool, in any program.
type WorkerInfo struct {
	// ID: its id.
	ID string
	// Kinds: the kinds of tasks that it has handlers for.
	Kinds []string
	// Group: the group of workers that it belongs to.
	Group string
	// Slots: how many slots of keys it has, for the kind that gives it the most.
	Slots int
	// Weight: its share of the tasks, relative to the other workers.
	Weight int
	// Leaving: whether it is closing.
	Leaving bool
	// Host: the name of its machine or pod.
	Host string
	// Pid: the id of its process.
	Pid int
	// Version: its release of Ponos.
	Version string
	// Concurrency: how many tasks it can run at once.
	Concurrency int
	// Running: how many tasks and residents it runs.
	Running int
	// Started: when it joined.
	Started time.Time
	// BlockedSince: since when its event loop is blocked, if it is.
	BlockedSince time.Time
}

func readWorkerInfo(a *answer) (r WorkerInfo) {
	if a.list() < 0 {
		return r
	}
	r.ID = a.text()
	r.Kinds = all((*answer).text)(a)
	r.Group = a.text()
	r.Slots = int(a.u64())
	r.Weight = int(a.u64())
	r.Leaving = a.flag()
	r.Host = a.text()
	r.Pid = int(a.u64())
	r.Version = a.text()
	r.Concurrency = int(a.u64())
	r.Running = int(a.u64())
	r.Started = a.time()
	r.BlockedSince = a.time()
	return r
}

// Written is the result of a write.
type Written struct {
	// Revision: the revision of this write. If nothing changed, the revision of the local copy.
	Revision uint64
	// Changed: whether anything changed.
	Changed bool
	// Previous: the value before the write, if there was one. In one rare case it is unknown and also nil: when the local
	// copy was loaded again during the write, which watchers see as Resynced.
	Previous []byte
	// PreviousShape: whether Previous is plain, a list or a set.
	PreviousShape Shape
}

func readWritten(a *answer) (r Written) {
	if a.list() < 0 {
		return r
	}
	r.Revision = a.u64()
	r.Changed = a.flag()
	r.Previous, r.PreviousShape = a.value()
	return r
}

// PreviousItems are those of Previous, in order, if that is a list or set; else nil.
func (r Written) PreviousItems() [][]byte { return split(r.Previous, r.PreviousShape) }

// ChannelEventKind says: the form of a [ChannelEvent].
type ChannelEventKind string

const (
	// ChannelMessage: a message has arrived.
	ChannelMessage ChannelEventKind = "message"
	// ChannelGap: messages of a peer were lost at this place.
	ChannelGap ChannelEventKind = "gap"
	// ChannelAnnounced: a peer has announced a value, or changed it.
	ChannelAnnounced ChannelEventKind = "announced"
	// ChannelWithdrawn: an announcement has ended.
	ChannelWithdrawn ChannelEventKind = "withdrawn"
	// ChannelUp: a peer is live, for the first time or again.
	ChannelUp ChannelEventKind = "up"
	// ChannelDown: a peer has become silent. It may come back; if it has died, its last messages may be lost.
	ChannelDown ChannelEventKind = "down"
	// ChannelLeft: a peer is gone for good, with its announcements.
	ChannelLeft ChannelEventKind = "left"
	// ChannelReset: events were lost. Forget all peers and announcements: the current ones follow.
	ChannelReset ChannelEventKind = "reset"
)

// ChannelEvent is an event of a channel.
type ChannelEvent[T any] struct {
	// Kind: its form. The fields of other forms are zero.
	Kind ChannelEventKind
	// Peer: the id of the peer.
	Peer string
	// Payload: the payload of the message.
	Payload T
	// Count: how many messages were lost; nothing if that is unknown.
	Count *int
	// Name: the name of the announcement.
	Name string
	// Value: the announced value.
	Value T
	// Err: why the codec cannot read it, of kind ErrInvalid.
	Err error
}

func (c coder[T]) readChannelEvent(a *answer) (r ChannelEvent[T]) {
	a.list()
	switch r.Kind = word[ChannelEventKind](a); r.Kind {
	case ChannelMessage:
		r.Peer = a.text()
		r.Payload, r.Err = c.Decode(readReply(a))
	case ChannelGap:
		r.Peer = a.text()
		r.Count = optionalInt(a)
	case ChannelAnnounced:
		r.Peer = a.text()
		r.Name = a.text()
		r.Value, r.Err = c.Decode(readReply(a))
	case ChannelWithdrawn:
		r.Peer = a.text()
		r.Name = a.text()
	case ChannelUp:
		r.Peer = a.text()
	case ChannelDown:
		r.Peer = a.text()
	case ChannelLeft:
		r.Peer = a.text()
	case ChannelReset:
	}
	return r
}

func (r ChannelEvent[T]) fault() error { return r.Err }

// TopicEventKind says: the form of a [TopicEvent].
type TopicEventKind string

const (
	// TopicMessage: a published message.
	TopicMessage TopicEventKind = "message"
	// TopicGap: messages were lost at this place, or may have been.
	TopicGap TopicEventKind = "gap"
)

// TopicEvent is an event of a subscription: a message, or a gap in place of lost ones.
type TopicEvent[T any] struct {
	// Kind: its form. The fields of other forms are zero.
	Kind TopicEventKind
	// Topic: the topic of the message.
	Topic string
	// Payload: the payload of the message.
	Payload T
	// Count: how many messages were lost; nothing if that is unknown.
	Count *int
	// Err: why the codec cannot read it, of kind ErrInvalid.
	Err error
}

func (c coder[T]) readTopicEvent(a *answer) (r TopicEvent[T]) {
	a.list()
	switch r.Kind = word[TopicEventKind](a); r.Kind {
	case TopicMessage:
		r.Topic = a.text()
		r.Payload, r.Err = c.Decode(readReply(a))
	case TopicGap:
		r.Count = optionalInt(a)
	}
	return r
}

func (r TopicEvent[T]) fault() error { return r.Err }
