//go:build cgo

package ponos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"
)

// TaskHandler runs a task. What it returns is the task's result; after an error the task is tried again. Its context has the
// [TimeLimit] as its deadline. If the task is suspended, the context is canceled with a cause of kind [ErrSuspended].
type TaskHandler[T any] func(ctx context.Context, job *Job[T]) (T, error)

// TaskHeader adds a name and a value that the handler gets beside the payload: see [Job.Headers]. At most 16 KiB in all.
func TaskHeader[V string | []byte](name string, value V) TaskOption {
	return option{"headers", HeaderField{name, []byte(value)}}
}

func readHeader(a *answer) HeaderField {
	a.list()
	return HeaderField{a.text(), clone(a.borrowed())}
}

// kindDefaults is a kind and its options.
type kindDefaults []any

// Defaults gives the tasks of a kind [Retries], [RetryAfter], [RetryAfterMax], [TimeLimit], [KeepResult], [KeepCheckpoints],
// [CancelOnStop], [Compensates], [OnDead], [ExactReplay], [Workflow], [Together] and [Gather]. They apply whichever program adds a task, unless it gives its own.
// Work refuses other options.
func Defaults(kind string, options ...TaskOption) WorkOption {
	return option{"defaults", kindDefaults{kind, named(options)}}
}

// KeepCheckpoints keeps the checkpoints of a task that is done or cancelled, for as long as the task is kept. Only [Defaults]
// takes it.
func KeepCheckpoints() TaskOption { return option{"keep_checkpoints", true} }

// CancelOnStop cancels the context of a resident's handler as soon as the resident is stopped or moves, and not only after
// the [Grace]. A handler that calls [Job.Receive] gets its last messages first. It then has the grace to clean up. Whatever
// it returns, a stopped resident is done, and one that moves starts elsewhere. Only [Defaults] takes it.
func CancelOnStop() TaskOption { return option{"cancel_on_stop", true} }

// Compensates makes a cancel or an expiry reach the handler as an [ErrConflict] of its waits, or of its next step: see
// [Job.CancelCause]. Its context goes on, so it may run more steps, to undo earlier ones. The task ends when the handler
// returns a result or that error. Only [Defaults] takes it.
func Compensates() TaskOption { return option{"compensates", true} }

// OnDead adds a task of this kind for each dead letter, with its payload, version, tenant and headers: see [Job.DeadLetter].
// Empty text ends that. Default: what a worker has stored before. Only [Defaults] takes it.
func OnDead(kind string) TaskOption { return option{"on_dead", kind} }

// ExactReplay with true makes a run after [Job.Postpone] a replay: it gets caught errors again, and adds no task twice. No step
// begins after a cancel, and a closing worker begins none either. With false, each retry runs failed steps again.
// Default: true with [Compensates] or [OnDead], and for a handler that uses a mailbox, a detached child, or the timeout or the
// pauses of a step or child. Only [Defaults] takes it.
func ExactReplay(exact bool) TaskOption { return option{"exact_replay", exact} }

// Workflow declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the state [TaskDiverged].
// Each step is retried by [Retries] and [RetryAfter], and an error that the handler returns ends the task. It [Compensates], with
// [ErrTaskCancelled], and its replay is exact. Only [Defaults] takes it.
func Workflow() TaskOption { return option{"workflow", true} }

// packPayloads encodes a payload for each key.
func packPayloads[T any](payloads map[string]T, encode func(T) ([]byte, error)) (pairs list, _ error) {
	for key, payload := range payloads {
		encoded, err := encode(payload)
		if err != nil {
			return list{}, err
		}
		pairs.add([]any{key, encoded})
	}
	return pairs, nil
}

// ResultWithin is [Task.Result], which waits at most for this time.
func (t *Task[T]) ResultWithin(ctx context.Context, timeout time.Duration) (T, error) {
	t.adopt(ctx)
	reply, err := do(ctx, t.handle, "task.result", readReply, record{}.with("timeout", timeout))
	if err != nil || reply == nil {
		return *new(T), err
	}
	return t.of("task.result").Decode(reply)
}

func (j *Job[T]) check() error { return tell(context.Background(), j.handle, "job.check") }

// String tells its id.
func (t *Task[T]) String() string { return "task " + t.ID() }

// String tells the kind and the id of its task.
func (j *Job[T]) String() string { return fmt.Sprintf("task %s %q", j.ID(), j.Kind()) }

// work has handlers called, each for one kind of task, until the worker is closed or ctx is done.
func (c coded[T]) work(ctx context.Context, op string, handlers map[string]TaskHandler[T], options *record) (*Worker, error) {
	job := func(a *answer) *Job[T] { return &Job[T]{coded[T]{newHandle(a.handle(), c.named), c.codec}} }
	run := func(ctx context.Context, cancel context.CancelCauseFunc, job *Job[T]) ([]byte, error) {
		if left, limited := job.TimeLeft(); limited {
			var release context.CancelFunc
			ctx, release = context.WithTimeoutCause(ctx, left, &Error{Kind: ErrTimeout, Operation: op, Message: "the time of the handler is over"})
			defer job.afterBranches(release)
		}
		job.handle.ofJob.deadline, _ = ctx.Deadline()
		hasSucceeded := false
		defer func() {
			// A wait can fail before the notice of its suspension comes. What a canceled handler fails with is not logged.
			if !hasSucceeded {
				if suspended := suspension(job.handle); suspended != nil {
					cancel(suspended)
				}
			}
		}()
		result, err := handlers[job.Kind()](handlerContext{ctx, job.check, cancel, job.handle}, job)
		if err != nil {
			job.handle.blame(err)
			job.handle.blameCancel(err)
			job.declineIfUnreadable(err)
			return nil, err
		}
		hasSucceeded = true
		return job.encodeResult(op, result)
	}
	read := func(a *answer) *Worker {
		return &Worker{attend(ctx, newHandle(a.handle(), c.named), "worker", job, run)}
	}
	return do(ctx, c.handle, op, read, listed(slices.Collect(maps.Keys(handlers))), options)
}

// passesCancelOn is whether a handler that ends with this error has only compensated.
func (j *Job[T]) passesCancelOn(failure error) bool {
	passes, _ := do(context.Background(), j.handle, "job.passes_cancel_on", (*answer).flag, storable(failure))
	return passes
}

// inputs are the operations that read what another program has given a task.
var inputs = []string{"job.payload", "job.message", "job.results"}

// declineIfUnreadable declines the task of a handler that has failed because the codec cannot read an input.
func (j *Job[T]) declineIfUnreadable(failure error) {
	defer func() { recover() }() // of a method of the error, which is reported all the same
	var cause *Error
	if errors.As(failure, &cause) && cause.Kind == ErrInvalid && slices.Contains(inputs, cause.Operation) {
		j.Decline(storable(failure))
	}
}

const unencodable = "its result cannot be encoded: "

// encodeResult gives the task up if the codec fails on a result that someone reads: a retry would repeat work that has succeeded, and return the same.
func (j *Job[T]) encodeResult(op string, result T) (encoded []byte, err error) {
	err = errGone // after runtime.Goexit
	defer func() {
		if failure := cmp.Or(recover(), any(err)); failure != nil {
			reason := unencodable + storable(failure)
			var isGivenUp bool
			encoded = nil
			if isGivenUp, err = j.refuseResult(failure); !isGivenUp {
				return
			}
			defer func() { recover() }() // a panic of the logger must not bring a retry
			slog.Default().Error("ponos: a task is given up", "given", j.String(), "error", reason)
		}
	}()
	return j.of(op).Encode(result)
}

func (j *Job[T]) refuseResult(failure any) (isGivenUp bool, err error) {
	return do(context.Background(), j.handle, "job.refuse_result", (*answer).flag, storable(failure))
}

func (p *Pool[T]) readTask(a *answer) *Task[T] {
	return &Task[T]{coded[T]{newHandle(a.handle(), p.named), p.codec}}
}
