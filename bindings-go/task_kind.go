//go:build cgo

package ponos

import (
	"context"
)

// TaskKind is a kind of task with the types of its payload and its result. Define it once, and use it where tasks are added
// and where they run. Both types cross as JSON, so open the pool with JSON[any]() or ExactJSON[any]().
type TaskKind[P, R any] struct {
	// Name is what other programs and languages call the kind.
	Name string
}

// Handler makes a handler for this kind. It declines a task whose payload is no P: see [Job.Decline].
func (k TaskKind[P, R]) Handler(run func(ctx context.Context, payload P, job *Job[any]) (R, error)) TaskHandler[any] {
	return func(ctx context.Context, job *Job[any]) (any, error) {
		payload, err := JobAs[P](job).Payload()
		if err != nil {
			return nil, err
		}
		return run(ctx, payload, job)
	}
}

// Schedule does [Pool.Schedule] for this kind.
func (k TaskKind[P, R]) Schedule(ctx context.Context, pool *Pool[any], name string, payload P, options ...ScheduleOption) error {
	return pool.Schedule(ctx, name, k.Name, payload, options...)
}

// Call does [Job.Call] for this kind.
func (k TaskKind[P, R]) Call(ctx context.Context, job *Job[any], name string, payload P, options ...TaskOption) (R, error) {
	return k.CallWithin(ctx, job, name, payload, SignalOptions{}, options...)
}

// CallWithin does [Job.CallWithin] for this kind.
func (k TaskKind[P, R]) CallWithin(ctx context.Context, job *Job[any], name string, payload P, wait SignalOptions, options ...TaskOption) (R, error) {
	return callChild[R, any](ctx, job, name, k.Name, payload, wait, options)
}

// Start does [Job.Start] for this kind.
func (k TaskKind[P, R]) Start(ctx context.Context, job *Job[any], name string, payload P, options ...TaskOption) (string, error) {
	return job.Start(ctx, name, k.Name, payload, options...)
}

// Join does [Job.Join] for a child of this kind.
func (k TaskKind[P, R]) Join(ctx context.Context, job *Job[any], name string) (R, error) {
	return Join[R](ctx, job, name)
}

// JoinWithin does [Job.JoinWithin] for a child of this kind.
func (k TaskKind[P, R]) JoinWithin(ctx context.Context, job *Job[any], name string, wait SignalOptions) (R, error) {
	typed := Job[R]{codedAs[R](job.coded)}
	return typed.JoinWithin(ctx, name, wait)
}

// JobAs returns the same job of a JSON pool with values of another type: for the results of its predecessors, its messages or
// its kept state. Add child tasks through the original job, which has the middleware.
func JobAs[T, P any](job *Job[P]) *Job[T] {
	return &Job[T]{codedAsJSON[T](job)}
}
