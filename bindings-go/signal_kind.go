//go:build cgo

package ponos

import (
	"context"
	"time"
)

// SignalKind is the name of a signal with the type of its value. Define it once, and use it where the signal is sent and where
// it is awaited.
type SignalKind[S any] struct {
	// Name is what other programs and languages call the signal.
	Name string
}

// A method has no type parameters, so these stand for a *Task and a *Job of any type.
type (
	anyTask interface {
		anyCoded
		// IsNew tells a task from a job.
		IsNew() bool
	}
	anyJob interface {
		anyCoded
		// Attempt tells a job from a task.
		Attempt() int
	}
)

// Send does [Signal] for this signal. It takes a [*Task] of any type.
func (k SignalKind[S]) Send(ctx context.Context, task anyTask, value S) error {
	return Signal(ctx, &Task[S]{codedAs[S](task)}, k.Name, value)
}

// Statement does [SignalStatement] for this signal. It takes a [*Task] of any type.
func (k SignalKind[S]) Statement(task anyTask, value S) (Statement, error) {
	return SignalStatement(&Task[S]{codedAs[S](task)}, k.Name, value)
}

// Wait does [Wait] for this signal. It takes a [*Job] of any type.
func (k SignalKind[S]) Wait(ctx context.Context, job anyJob, timeout time.Duration) (S, bool, error) {
	return Wait[S](ctx, &Job[S]{codedAs[S](job)}, k.Name, timeout)
}
