//go:build cgo

package ponos

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// maxCauses bounds a walk through errors, which may wrap each other in a circle.
const maxCauses = 100_000

// maxCallErrors bounds those that are noted: a resident may catch errors for ever.
const maxCallErrors = 10_000

// runState is what the binding knows of one call of a task's handler.
type runState struct {
	deadline time.Time // of the handler's context
	label    string    // of its goroutines

	isCompensating atomic.Bool // a call has returned the cancel of its task
	handOvers      handOverQueue

	sync.Mutex
	timedWaits int // open waits with another deadline, and one more while a goroutine does other work
	errors     []callError
}

type callError struct {
	name string
	err  error
}

// waitFor makes a call in which the task may be suspended. A deadline is a timer that a suspension would stop, and
// other goroutines may have such timers too.
func waitFor[T any](ctx context.Context, job *handle, op string, read func(*answer) T, name string, args ...any) (T, error) {
	if job.hasOwnDeadline(ctx) {
		job.countTimedWaits(1)
		defer job.countTimedWaits(-1)
	}
	if job != nil {
		waitingRuns.countWaits(job, 1)
		defer waitingRuns.countWaits(job, -1)
	}
	result, err := do(ctx, job, op, read, append([]any{name}, args...)...)
	job.noteError(name, err)
	return result, err
}

// waitUntil is waitFor without a result.
func waitUntil(ctx context.Context, job *handle, op, name string, args ...any) error {
	_, err := waitFor(ctx, job, op, readNothing, name, args...)
	return err
}

func (h *handle) hasOwnDeadline(ctx context.Context) bool {
	if h == nil || ctx == nil { // the call says so
		return false
	}
	deadline, isSet := ctx.Deadline()
	return isSet && !deadline.Equal(h.ofJob.deadline)
}

func (h *handle) countTimedWaits(change int) {
	h.ofJob.Lock()
	defer h.ofJob.Unlock()
	h.ofJob.timedWaits += change
	state := "unknown"
	if h.ofJob.timedWaits > 0 {
		state = "running"
	}
	tell(context.Background(), h, "job.report_branches", state, 0)
}

func (h *handle) noteError(name string, err error) {
	if h == nil || err == nil {
		return
	}
	h.ofJob.Lock()
	defer h.ofJob.Unlock()
	if len(h.ofJob.errors) < maxCallErrors {
		h.ofJob.errors = append(h.ofJob.errors, callError{name, err})
	}
}

// blame tells the core of the outermost errors of calls in a handler's failure. The next attempt makes those calls anew.
func (h *handle) blame(failure error) {
	defer func() { recover() }() // of a method of the error, which is reported all the same
	h.ofJob.Lock()
	calls := slices.Clone(h.ofJob.errors)
	h.ofJob.Unlock()
	// Several calls may return one sentinel. Each time that the failure has it, it stands for the last of them.
	slices.Reverse(calls)
	found := []error{failure}
	for at := 0; len(calls) > 0 && at < min(len(found), maxCauses); at++ {
		match := slices.IndexFunc(calls, func(call callError) bool { return isSameError(call.err, found[at]) })
		if match < 0 {
			found = append(found, wrappedBy(found[at])...)
			continue
		}
		tell(context.Background(), h, "job.blame", calls[match].name)
		calls = slices.Delete(calls, match, match+1)
	}
}

func isSameError(one, other error) bool {
	if reflect.ValueOf(one).Comparable() {
		return one == other
	}
	return reflect.DeepEqual(one, other)
}

func wrappedBy(err error) []error {
	var wrapped []error
	switch err := err.(type) {
	case interface{ Unwrap() error }:
		wrapped = append(wrapped, err.Unwrap())
	case interface{ Unwrap() []error }:
		wrapped = append(wrapped, err.Unwrap()...)
	}
	return slices.DeleteFunc(wrapped, func(each error) bool { return each == nil })
}
