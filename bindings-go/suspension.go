//go:build cgo

package ponos

import (
	"context"
	"errors"
	"strings"
)

// suspension is the error of kind [ErrSuspended] if the run of a job is suspended, and otherwise nil.
func suspension(job *handle) *Error {
	var stopped *Error
	err := tell(context.Background(), job, "job.check")
	if errors.As(err, &stopped) && stopped.Kind == ErrSuspended {
		return stopped
	}
	return nil
}

// interrupted is the error of a call whose context is done. The first wait that hears of a suspension may cancel the
// context of the others, so a call on a job asks whether that is the reason.
func interrupted(ctx context.Context, on *handle, op string, maybeApplied bool) error {
	if strings.HasPrefix(op, "job.") {
		if suspended := suspension(on); suspended != nil {
			return &Error{Kind: ErrSuspended, Operation: op, Object: on.named, Message: suspended.Message, MaybeApplied: maybeApplied, cause: ctx.Err()}
		}
	}
	return contextError(ctx, op, on.named, maybeApplied)
}
