//go:build cgo

package ponos

import (
	"context"
	"time"
)

// Wait is [Job.Wait] for a signal with a type of its own. It returns false if the timeout is over first; [Forever] sets
// no limit. If S is not the type of the pool, the signal is read as JSON.
func Wait[S, T any](ctx context.Context, job *Job[T], name string, timeout time.Duration) (S, bool, error) {
	typed := Job[S]{codedAs[S](job.coded)}
	return typed.Wait(ctx, name, waitingAtMost(timeout))
}

func waitingAtMost(timeout time.Duration) SignalOptions {
	if timeout == Forever {
		return SignalOptions{}
	}
	return SignalOptions{Timeout: &timeout}
}

// Signal is [Task.Signal] for a value with a type of its own. If S is not the type of the task, it is sent as JSON,
// which goes through a [Codec] of your own.
func Signal[S, T any](ctx context.Context, task *Task[T], name string, value S) error {
	typed := Task[S]{codedAs[S](task.coded)}
	return typed.Signal(ctx, name, value)
}

// Join is [Job.Join] for a result with a type of its own. If R is not the type of the pool, the result is read as JSON.
func Join[R, T any](ctx context.Context, job *Job[T], name string) (R, error) {
	typed := Job[R]{codedAs[R](job.coded)}
	return typed.Join(ctx, name)
}
