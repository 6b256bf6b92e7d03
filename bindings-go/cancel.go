//go:build cgo

package ponos

import (
	"context"
	"errors"
	"slices"
)

// blameCancel tells the core whether a handler that fails with this error only passes its cancel on.
func (h *handle) blameCancel(failure error) {
	defer func() { recover() }() // of a method of the error, which is reported all the same
	visits := maxCauses
	if hasCancel, hasOther := sortErrors(failure, &visits); hasCancel {
		tell(context.Background(), h, "job.blame_cancel", !hasOther)
	}
}

// skipCall reports a call whose context was done before it began. Its goroutine may have been quicker in an earlier run.
func (h *handle) skipCall(op string, args []any) {
	if slices.Contains(operationsNamingCheckpoints, op) && len(args) > 0 {
		tell(context.Background(), h, "job.skip_call", args[0])
	}
}

// afterBranches ends the context of a handler that has returned. If it compensates, its other goroutines may finish first.
func (j *Job[T]) afterBranches(end func()) {
	if !j.handle.ofJob.isCompensating.Load() {
		end()
		return
	}
	go func() {
		defer end()
		tell(context.Background(), j.handle, "job.until_over")
	}()
}

// sortErrors looks at the innermost errors of a failure, and at those of Ponos. The end of a context is neither sort: an
// errgroup cancels its other branches.
func sortErrors(err error, visits *int) (hasCancel, hasOther bool) {
	*visits--
	if own, isOwn := err.(*Error); isOwn && own.Is(ErrTaskCancelled) {
		return true, false
	} else if isOwn && !errors.Is(own, context.Canceled) || *visits < 0 {
		return false, true
	}
	wrapped := wrappedBy(err)
	if len(wrapped) == 0 {
		return false, err != context.Canceled
	}
	for _, each := range wrapped {
		isCancel, isOther := sortErrors(each, visits)
		hasCancel, hasOther = hasCancel || isCancel, hasOther || isOther
	}
	return hasCancel, hasOther
}
