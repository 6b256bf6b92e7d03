//go:build cgo

package ponos

import "context"

// CommandHandler runs a command of [Store.Define], and returns its result. After an error the state is unchanged.
type CommandHandler[T any] func(ctx context.Context, command *Command[T]) (T, error)

// Invocation is a call of a command without state, as a handler of [Store.Register] gets it: see [InvocationHandler].
type Invocation[T any] interface {
	// Name is the name that the handler is registered under.
	Name() string
	// Key is the key that the caller has named.
	Key() string
	// Payload is the value that the caller has sent, or the error of the codec.
	Payload() (T, error)
}

// InvocationHandler makes a handler for [Store.Register] of a function that takes an [Invocation].
func InvocationHandler[T any](run func(ctx context.Context, call Invocation[T]) (T, error)) TaskHandler[T] {
	return func(ctx context.Context, job *Job[T]) (T, error) { return run(ctx, job) }
}

// takingCommands adapts handlers to a worker, which knows each call as a job.
func takingCommands[T any](handlers map[string]CommandHandler[T]) map[string]TaskHandler[T] {
	adapted := make(map[string]TaskHandler[T], len(handlers))
	for name, handler := range handlers {
		adapted[name] = func(ctx context.Context, job *Job[T]) (T, error) { return handler(ctx, (*Command[T])(job)) }
	}
	return adapted
}
