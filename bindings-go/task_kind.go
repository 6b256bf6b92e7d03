//go:build cgo

package ponos

import (
	"context"
)

// TaskKind is a kind of task with the types of its payload and its result. Define it once, and use it where tasks are added
// and where they run. Both types cross as JSON, so open the pool with JSON[any]().
type TaskKind[P, R any] struct {
	// Name is what other programs and languages call the kind.
	Name string
}

// Handler makes a handler for this kind. A payload that is no P is a failure of the task.
func (k TaskKind[P, R]) Handler(run func(ctx context.Context, payload P, job *Job[any]) (R, error)) TaskHandler[any] {
	return func(ctx context.Context, job *Job[any]) (any, error) {
		payload, err := (&Job[P]{coded[P]{job.handle, JSON[P]()}}).Payload()
		if err != nil {
			return nil, err
		}
		return run(ctx, payload, job)
	}
}
