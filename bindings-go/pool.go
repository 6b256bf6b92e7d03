//go:build cgo

package ponos

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
)

// TaskHandler runs a task. What it returns is the task's result; after an error the task is tried again.
type TaskHandler[T any] func(ctx context.Context, job *Job[T]) (T, error)

// String tells its id.
func (t *Task[T]) String() string { return "task " + t.ID() }

// String tells the kind and the id of its task.
func (j *Job[T]) String() string { return fmt.Sprintf("task %s %q", j.ID(), j.Kind()) }

// work has handlers called, each for one kind of task, until the worker is closed or ctx is done.
func (c coded[T]) work(ctx context.Context, op string, handlers map[string]TaskHandler[T], options *record) (*Worker, error) {
	job := func(a *answer) *Job[T] { return &Job[T]{coded[T]{newHandle(a.handle(), c.named), c.codec}} }
	run := func(ctx context.Context, job *Job[T]) ([]byte, error) {
		result, err := handlers[job.Kind()](ctx, job)
		if err != nil {
			return nil, err
		}
		return job.encodeResult(op, result)
	}
	read := func(a *answer) *Worker {
		return &Worker{attend(ctx, newHandle(a.handle(), c.named), "worker", job, run)}
	}
	return do(ctx, c.handle, op, read, listed(slices.Collect(maps.Keys(handlers))), options)
}

// encodeResult gives the task up if the codec fails: a retry would repeat work that has succeeded, and return the same.
func (j *Job[T]) encodeResult(op string, result T) (encoded []byte, err error) {
	err = errGone // after runtime.Goexit
	defer func() {
		if failure := cmp.Or(recover(), any(err)); failure != nil {
			reason := "its result cannot be encoded: " + storable(failure)
			encoded, err = nil, j.GiveUp(reason)
			defer func() { recover() }() // a panic of the logger must not bring a retry
			slog.Default().Error("ponos: a task is given up", "given", j.String(), "error", reason)
		}
	}()
	return j.of(op).Encode(result)
}
