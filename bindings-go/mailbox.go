//go:build cgo

package ponos

import (
	"context"
	"time"
)

// NextMessage is [Job.NextMessage] for a message with a type of its own. It returns false if the timeout is over first;
// [Forever] sets no limit. If M is not the type of the pool, the message is read as JSON.
func NextMessage[M, T any](ctx context.Context, job *Job[T], name string, timeout time.Duration) (M, bool, error) {
	typed := Job[M]{codedAs[M](job.coded)}
	return typed.NextMessage(ctx, name, waitingAtMost(timeout))
}

// AnswerTo is [Job.AnswerTo] for an answer with a type of its own. If A is not the type of the pool, it is sent as JSON.
func AnswerTo[A, T any](job *Job[T], name string, answer A) error {
	typed := Job[A]{codedAs[A](job.coded)}
	return typed.AnswerTo(name, answer)
}

// Notify is [Task.Notify] for a message with a type of its own. If M is not the type of the task, it is sent as JSON.
func Notify[M, T any](ctx context.Context, task *Task[T], name string, value M) error {
	typed := Task[M]{codedAs[M](task.coded)}
	return typed.Notify(ctx, name, value)
}

// Ask is [Task.Ask] for a request and an answer with types of their own. One that is not the type of the task crosses as JSON.
func Ask[A, M, T any](ctx context.Context, task *Task[T], name string, value M, within time.Duration) (A, error) {
	encoded, err := codedAs[M](task.coded).of("task.ask").Encode(value)
	if err != nil {
		return *new(A), err
	}
	reply, err := do(ctx, task.handle, "task.ask", readReply, name, encoded, within)
	if err != nil {
		return *new(A), err
	}
	return codedAs[A](task.coded).of("task.ask").Decode(reply)
}

// NotifyOnce is [Task.NotifyOnce] with a message of any type.
func NotifyOnce[M, T any](ctx context.Context, task *Task[T], name string, value M, dedupID string) error {
	typed := Task[M]{codedAs[M](task.coded)}
	return typed.NotifyOnce(ctx, name, value, dedupID)
}
