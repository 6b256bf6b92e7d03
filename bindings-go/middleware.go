//go:build cgo

package ponos

import (
	"context"
	"slices"
)

// EnqueueRequest is what a call is about to add: one task, or several with the same options.
type EnqueueRequest[T any] struct {
	// Kind is the kind of the tasks.
	Kind string
	// Payloads has one payload for each task.
	Payloads []T
	// Options are those of the caller. Of two options with one name, the later one counts.
	Options []TaskOption
}

// EnqueueNext adds the tasks of an [EnqueueRequest] with these options, in place of those of the request.
type EnqueueNext func(ctx context.Context, options ...TaskOption) error

// Middleware runs around the calls of a pool: see [Pool.With]. Either field may be nil.
type Middleware[T any] struct {
	// Enqueue runs around Enqueue, EnqueueMany, EnqueueBatch, EnqueueBatchWith, EnqueueAndNotify, [Job.Enqueue] and [Job.Start],
	// which [Job.Call] begins with. It also runs around EnqueueStatement, and then ends before the statement is run.
	// Call next to add the tasks, or return an error to refuse them. If it returns nil, the caller gets the outcome
	// of the last call of next.
	Enqueue func(ctx context.Context, request EnqueueRequest[T], next EnqueueNext) error
	// Handler wraps each handler, when a worker starts.
	Handler func(next TaskHandler[T]) TaskHandler[T]
}

// With returns the same pool with middleware around what it adds and around the handlers of its workers. The first
// middleware is the outermost, and p is not changed.
func (p *Pool[T]) With(middleware Middleware[T]) *Pool[T] {
	return &Pool[T]{coded[T]{p.handle, &withMiddleware[T]{p.codec, append(slices.Clone(p.middleware()), middleware)}}}
}

// withMiddleware keeps middleware beside the codec, which a pool hands on to its jobs.
type withMiddleware[T any] struct {
	Codec[T]
	all []Middleware[T]
}

func (c coded[T]) middleware() []Middleware[T] {
	if with, ok := c.codec.(*withMiddleware[T]); ok {
		return with.all
	}
	return nil
}

// handleThrough is a copy of handlers, with the middleware and the label of its run around each.
func (c coded[T]) handleThrough(handlers map[string]TaskHandler[T]) map[string]TaskHandler[T] {
	wrapped := make(map[string]TaskHandler[T], len(handlers))
	for kind, handler := range handlers {
		for _, middleware := range slices.Backward(c.middleware()) {
			if middleware.Handler != nil {
				handler = middleware.Handler(handler)
			}
		}
		wrapped[kind] = withRunLabel(handler)
	}
	return wrapped
}

// asTaskOptions lets the options of a batch and of its last task pass through middleware.
func asTaskOptions(options []ThenOption) []TaskOption {
	var all []TaskOption
	for _, each := range options {
		if each != nil {
			name, value := each.given()
			all = append(all, option{name, value})
		}
	}
	return all
}

// addThrough calls add inside of all middleware.
func addThrough[T, R any](ctx context.Context, all []Middleware[T], request EnqueueRequest[T], add func(context.Context, []TaskOption) (R, error)) (added R, err error) {
	if len(all) == 0 {
		return add(ctx, request.Options)
	}
	if all[0].Enqueue == nil {
		return addThrough(ctx, all[1:], request, add)
	}
	err = &Error{Kind: ErrInvalid, Message: "middleware of Enqueue has neither called next nor returned an error"}
	request.Options = slices.Clone(request.Options) // the caller may share them among goroutines
	refused := all[0].Enqueue(ctx, request, func(ctx context.Context, options ...TaskOption) error {
		added, err = addThrough(ctx, all[1:], EnqueueRequest[T]{request.Kind, request.Payloads, options}, add)
		return err
	})
	if refused != nil {
		return *new(R), refused
	}
	return added, err
}
