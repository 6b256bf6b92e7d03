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
		given := append([]*Job[T](nil), jobs...) // run may sort it, and its outcomes are then in the new order
		var outcomes []Outcome[T]
		if len(jobs) > 0 { // all may have been canceled just now
			if outcomes, err = run(ctx, given); err != nil {
				return none, err
			}
		}
		return none, tell(context.Background(), call.handle, "job.end_gathered", packEnds(jobs, given, outcomes))
	}
}

// packEnds has one end for each outcome, with the place of its job. The core refuses an end without a job.
func packEnds[T any](jobs, given []*Job[T], outcomes []Outcome[T]) (ends list) {
	places := make(map[*Job[T]]uint64, len(jobs))
	for place, job := range jobs {
		places[job] = uint64(place)
		if outcomes == nil {
			ends.add(uint64(place))
		}
	}
	for at, outcome := range outcomes {
		var job *Job[T]
		if at < len(given) {
			job = given[at]
		}
		place, isKnown := places[job]
		switch {
		case !isKnown:
			ends.add(uint64(len(jobs)))
		case outcome.Err != nil:
			ends.add([]any{place, nil, storable(outcome.Err)})
		default:
			// A result that cannot be encoded has given its task up.
			encoded, _ := job.encodeResult("pool.work", outcome.Result)
			ends.add([]any{place, encoded})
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
