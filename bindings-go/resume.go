//go:build cgo

package ponos

import "context"

// Resume starts it again after it was given up, parked or cancelled, with all its retries.
// With a failing step it may also be [TaskWaiting].
//
// Only what has failed runs again, down through its children. Then parents that have failed with it go on too. An error stays
// if the handler has begun other steps after it. A cancelled task whose record is not kept begins anew.
//
// Errors: [ErrConflict] in another state, and after a compensation.
func (t *Task[T]) Resume(ctx context.Context) error {
	return t.ResumeForgetting(ctx, ResumeOptions{})
}

// ResumeWith starts it again as [Task.Resume] does, with another payload. A warning names the checkpoints that it keeps.
func (t *Task[T]) ResumeWith(ctx context.Context, payload T) error {
	return t.ResumeWithForgetting(ctx, payload, ResumeOptions{})
}

// ResumeForgetting is [Task.Resume] without some of its checkpoints, whose calls are then made again. If it is to forget
// any, the task may also be [TaskWaiting].
//
// Errors: as [Task.Resume]; [ErrInvalid] for the name of a checkpoint that it does not have.
func (t *Task[T]) ResumeForgetting(ctx context.Context, options ResumeOptions) error {
	return tell(ctx, t.handle, "task.resume", options.record())
}

// ResumeWithForgetting is [Task.ResumeForgetting] with another payload.
func (t *Task[T]) ResumeWithForgetting(ctx context.Context, payload T, options ResumeOptions) error {
	encoded, err := t.of("task.resume_with").Encode(payload)
	if err != nil {
		return err
	}
	return tell(ctx, t.handle, "task.resume_with", encoded, options.record())
}
