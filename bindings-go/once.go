//go:build cgo

package ponos

import (
	"context"
	"errors"
	"time"

	"github.com/ponos-dev/ponos-go/internal/tracing"
)

// Once calls run and stores its result as a checkpoint. Each later run of the task gets the stored result, and does not
// call it. The first run gets the stored result too, so all runs see the same value.
//
// If R is the type of the pool, the pool's codec encodes it. Any other type is JSON, which goes through a [Codec] of
// your own. Use struct{} for a function without a result.
//
// If the handler fails with an error of run, the next attempt calls run again. If it goes on, later runs get a copy of the
// error, with its text and its simple fields. Test that with [errors.Is] and [errors.As], not with == or a type switch.
//
// Errors: those of run; [ErrInvalid] if its result cannot be stored: then it
// is not; [ErrSuspended] and [ErrFenced] if this run is over: pass these on. Consistency: if the worker dies before the
// result is stored, run is called again: see [Job.TokenOf]. A name that is used twice gives the first result, and a
// warning. Cost: one round trip, which concurrent calls share; none if it is stored.
func Once[R, T any](ctx context.Context, job *Job[T], name string, run func(context.Context) (R, error)) (R, error) {
	return OnceWithin(ctx, job, name, OnceOptions{}, run)
}

// OnceRetried is [Once], but after an error only run is retried, up to so many times, with the pauses of the task. Then the
// last error is stored. Each run gets it, so the handler can undo earlier steps.
//
// Errors: [ErrConflict] that wraps a copy of the stored error, for [errors.Is] and [errors.As]; otherwise as [Once].
func OnceRetried[R, T any](ctx context.Context, job *Job[T], name string, retries int, run func(context.Context) (R, error)) (R, error) {
	return OnceWithin(ctx, job, name, OnceOptions{Retries: &retries}, run)
}

// OnceOptions are the options of [OnceWithin].
type OnceOptions struct {
	// Timeout: how long each try may take. Default: no limit.
	Timeout *time.Duration
	// Retries: how often the function is retried, as by [OnceRetried]. Default: its error is returned.
	Retries *int
	// RetryAfter: the pause before the first of its Retries. It doubles with each failure. Default: that of the task, or 1 s
	// with RetryAfterMax.
	RetryAfter time.Duration
	// RetryAfterMax: the longest pause between its Retries. Default: that of the task, or 5 min with RetryAfter.
	RetryAfterMax time.Duration
	// RetryIf: whether an error of the function gets its Retries. If not, it is stored at once. A Timeout always gets them.
	// Default: each error does.
	RetryIf func(error) bool
}

// OnceWithin is [Once] with a retry policy, or a time-out for each try. That is the deadline of run's context: the call
// waits until run returns.
//
// Errors: [ErrTimeout] in place of an error that run returns after that deadline; [ErrInvalid] for a policy without
// Retries; otherwise as [Once] and [OnceRetried].
func OnceWithin[R, T any](ctx context.Context, job *Job[T], name string, options OnceOptions, run func(context.Context) (R, error)) (R, error) {
	return onceCall[R]{Job[R]{codedAs[R](job.coded)}, name, run, options}.result(ctx)
}

// onceCall is a call of [OnceWithin].
type onceCall[R any] struct {
	job  Job[R]
	name string
	run  func(context.Context) (R, error)
	OnceOptions
}

func (o onceCall[R]) result(ctx context.Context) (_ R, err error) {
	// The outcome is the answer to the beginning of a try, or to its end. Neither holds up other calls if the step goes on.
	beginning := o.job.handle.inOrder(ctx)
	defer beginning.endOutcome()
	// Work that is done is stored even if its caller has lost interest.
	storing := o.job.handle.inOrder(context.Background())
	defer storing.endOutcome()
	defer func() { o.job.handle.noteError(o.name, err) }()
	if err := o.setPolicy(); err != nil {
		return *new(R), err
	}
	for isStored := false; !isStored; {
		storing.end()
		tryName, err := o.begin(beginning)
		if err != nil {
			return *new(R), err
		}
		if tryName == "" {
			break
		}
		beginning.end()
		if isStored, err = o.try(context.WithValue(ctx, tryKey{}, tryName), storing); err != nil {
			return *new(R), err
		}
	}
	return o.job.Recall(o.name)
}

func (o onceCall[R]) setPolicy() error {
	if o.RetryAfter == 0 && o.RetryAfterMax == 0 && o.RetryIf == nil {
		return nil
	}
	return tell(context.Background(), o.job.handle, "job.set_backoff", o.name, pointee(o.Retries), unless(o.RetryAfter, 0), unless(o.RetryAfterMax, 0))
}

// addCause gives a copy also to the run in which the function has failed, so that all runs see the same.
func (o onceCall[R]) addCause(err error) {
	var conflict *Error
	if !errors.As(err, &conflict) || conflict.Kind != ErrConflict {
		return
	}
	if detail, _ := do(context.Background(), o.job.handle, "job.stored_error", (*answer).text, o.name); detail != "" {
		conflict.cause = restoreError(detail, doubtOf(o.job.handle, o.name))
	}
}

// tryKey finds what the core calls the try of a step, in the context of its function.
type tryKey struct{}

// originOf tells the core from which step a call comes. A function may use the context of its handler, so none says nothing.
func originOf(ctx context.Context) string {
	if ctx == nil { // the call says so
		return ""
	}
	tryName, _ := ctx.Value(tryKey{}).(string)
	return tryName
}

// begin returns the name of the try, if the function has to run. It fails with the error that an earlier run has gone past.
func (o onceCall[R]) begin(ctx context.Context) (tryName string, _ error) {
	// The pause before a retry is a wait.
	if o.Retries != nil && o.job.handle.hasOwnDeadline(ctx) {
		o.job.handle.countTimedWaits(1)
		defer o.job.handle.countTimedWaits(-1)
	}
	limit := SignalOptions{Timeout: o.Timeout}
	start, err := do(ctx, o.job.handle, "job.once", all((*answer).text), o.name, originOf(ctx), pointee(o.Retries), limit.record())
	if err != nil {
		o.addCause(err)
		return "", err
	}
	switch start[0] {
	case "run":
		return start[1], nil
	case "return":
		return "", nil
	}
	detail, conflict := start[1], start[2]
	if restored := restoreError(detail, doubtOf(o.job.handle, o.name)); restored != nil {
		return "", restored
	}
	return "", &Error{Kind: ErrConflict, Operation: "job.once", Object: o.job.Kind(), Message: conflict}
}

// observed calls the function in a span, if the handler has one.
func (o onceCall[R]) observed(ctx context.Context) (result R, err error) {
	step, isTraced := ctx.Value(tracing.StepKey{}).(tracing.Step)
	if !isTraced {
		return o.run(ctx)
	}
	err = step(ctx, o.name, func(ctx context.Context) (err error) {
		result, err = o.run(ctx)
		return err
	})
	return result, err
}

// try calls the function, and tells the core exactly once how it has ended: until then the task cannot be suspended.
func (o onceCall[R]) try(ctx, storing context.Context) (isStored bool, _ error) {
	isTold := false
	defer func() { // also after a panic or runtime.Goexit
		if !isTold {
			tell(context.Background(), o.job.handle, "job.abandon_once", o.name)
		}
	}()
	limited := ctx
	if o.Timeout != nil {
		var release context.CancelFunc
		limited, release = context.WithTimeout(ctx, *o.Timeout)
		defer release()
	}
	result, failure := o.observed(limited)
	// Only the language knows that the caller was canceled.
	if failure != nil && ctx.Err() != nil {
		return false, failure
	}
	outcome, data, detail := o.outcome(result, failure)
	if failure != nil && o.Timeout != nil && limited.Err() != nil {
		outcome = "timed_out"
	} else if failure != nil && o.RetryIf != nil && !o.RetryIf(failure) {
		outcome = "failed_for_good"
	}
	isTold = true
	next, err := do(storing, o.job.handle, "job.end_once", (*answer).text, o.name, outcome, data, detail)
	if next == "raise" {
		return false, failure
	}
	return next == "return", err
}

func (o onceCall[R]) outcome(result R, failure error) (outcome string, data any, detail string) {
	if failure != nil {
		return "failed", storable(failure), storeError(failure)
	}
	encoded, err := o.encode(result)
	if err != nil {
		return "unencodable", storable(err), ""
	}
	if encoded == nil {
		encoded = []byte{} // nil would cross as a missing argument
	}
	return "returned", encoded, ""
}

func (o onceCall[R]) encode(result R) (encoded []byte, err error) {
	if _, isNothing := any(&result).(*struct{}); isNothing {
		return nil, nil
	}
	defer recoverInto(&err)
	return o.job.of("job.once").Encode(result)
}
