//go:build cgo

package ponos

import "context"

// Resume starts it again after it was given up, parked or cancelled, with all its retries. It keeps its checkpoints, unless it was cancelled.
//
// Errors: [ErrConflict] in another state.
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
