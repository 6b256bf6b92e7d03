//go:build cgo

package ponos

import "context"

// Call adds a child task, once for all runs, and returns its result: [Job.Start], whose options it takes, and then [Job.Join].
//
// Errors: those of both.
// Cost: two round trips; none if it is stored.
func (j *Job[T]) Call(ctx context.Context, name string, kind string, payload T, options ...TaskOption) (T, error) {
	return j.CallWithin(ctx, name, kind, payload, SignalOptions{}, options...)
}

// CallWithin is [Job.Call] with the time-out of [Job.JoinWithin]. Then the child is cancelled, unless another task has added
// it or waits for it.
func (j *Job[T]) CallWithin(ctx context.Context, name string, kind string, payload T, wait SignalOptions, options ...TaskOption) (T, error) {
	return callChild[T](ctx, j, name, kind, payload, wait, options)
}

// callChild runs middleware around the adding of the child, and not around the wait for it.
func callChild[R, T any](ctx context.Context, job *Job[T], name, kind string, payload T, wait SignalOptions, options []TaskOption) (R, error) {
	if wait.Timeout != nil {
		if err := tell(context.Background(), job.handle, "job.check_timeout", wait.record()); err != nil {
			return *new(R), err
		}
	}
	if _, err := job.Start(ctx, name, kind, payload, options...); err != nil {
		return *new(R), err
	}
	typed := Job[R]{codedAs[R](job.coded)}
	return typed.join(ctx, "job.join_called", name, wait)
}

// Join waits until the child that [Job.Start] has added under this name has ended, and returns its result. Meanwhile the
// task is suspended, as in [Job.Sleep].
//
// Errors: [ErrConflict] if the child was given up, cancelled or deleted: each run gets that.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) Join(ctx context.Context, name string) (T, error) {
	return j.JoinWithin(ctx, name, SignalOptions{})
}

// JoinWithin is [Job.Join] with a time-out that outlasts a suspension, as the deadline of a context does not. The child
// goes on, and can be joined again.
//
// Errors: [ErrTimeout], which each run gets; as [Job.Join].
// Cost: two more round trips.
func (j *Job[T]) JoinWithin(ctx context.Context, name string, wait SignalOptions) (T, error) {
	return j.join(ctx, "job.join", name, wait)
}

func (j *Job[T]) join(ctx context.Context, op, name string, wait SignalOptions) (T, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.endOutcome()
	reply, err := waitFor(ordered, j.handle, op, readReply, name, originOf(ctx), wait.record())
	if err != nil || reply == nil {
		return *new(T), err
	}
	return j.of("job.join").decodeStored(name, reply)
}
