//go:build cgo

package ponos

import (
	"context"
	"time"
)

// Outcome is how one of the tasks of a call has ended.
type Outcome[T any] struct {
	// Result is the result of the task.
	Result T
	// Err fails the attempt of this task alone.
	Err error
}

// Many makes a handler of a function that takes many jobs. [Together] says how many it gets at most. It returns an outcome
// for each, in their order, or nil if all are done without a result.
//
// If the function returns an error, each task has failed once. Their retries share smaller calls and the last is alone, so
// only a bad task is given up. Middleware runs once for a call, with the job of its first task. Such jobs refuse durable calls.
// The context is canceled when the call has to stop; [Job.StopReason] says whether one of its tasks was canceled.
func Many[T any](run func(ctx context.Context, jobs []*Job[T]) ([]Outcome[T], error)) TaskHandler[T] {
	if run == nil {
		panic("ponos: nil function in Many")
	}
	return func(ctx context.Context, call *Job[T]) (none T, _ error) {
		read := func(a *answer) *Job[T] { return &Job[T]{coded[T]{newHandle(a.handle(), call.named), call.codec}} }
		jobs, err := do(context.Background(), call.handle, "job.gathered", all(read))
		if err != nil {
			return none, err
		}
		var outcomes []Outcome[T]
		if len(jobs) > 0 { // all may have been canceled just now
			if outcomes, err = run(ctx, append([]*Job[T](nil), jobs...)); err != nil {
				return none, err
			}
		}
		return none, tell(context.Background(), call.handle, "job.end_gathered", packEnds(jobs, outcomes))
	}
}

// packEnds has one end for each outcome. The core refuses another number than that of the jobs.
func packEnds[T any](jobs []*Job[T], outcomes []Outcome[T]) (ends list) {
	const doneWithoutResult = uint64(0)
	if outcomes == nil {
		return listed(make([]uint64, len(jobs)))
	}
	for at, outcome := range outcomes {
		switch {
		case outcome.Err != nil:
			ends.add([]any{doneWithoutResult, nil, storable(outcome.Err)})
		case at < len(jobs):
			// A result that cannot be encoded has given its task up.
			encoded, _ := jobs[at].encodeResult("pool.work", outcome.Result)
			ends.add([]any{doneWithoutResult, encoded})
		default:
			ends.add(doneWithoutResult)
		}
	}
	return ends
}

// Together lets one call of a handler of [Many] get up to so many tasks, at most 10,000. The call counts once for the
// [Concurrency] of its worker. Limits and fair shares count the tasks. Only [Defaults] takes it.
func Together(tasks int) TaskOption { return option{"together", tasks} }

// Gather is how long a worker waits for more tasks of a call: see [Together]. Tasks that are ready by then still join it.
// Default: 50 ms. Only [Defaults] takes it.
func Gather(wait time.Duration) TaskOption { return option{"gather", wait} }
