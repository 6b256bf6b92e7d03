//go:build cgo

package ponos

import (
	"context"
	"errors"
	"strconv"
	"strings"
)

// ErrCanceled: the caller's context was canceled. Only Go has this kind.
const ErrCanceled ErrorKind = "canceled"

// Error is the kind's name: each kind is an error, which [errors.Is] finds in an [*Error] of that kind.
func (k ErrorKind) Error() string { return "ponos: " + string(k) }

// Error is what every method of this package fails with; [errors.As] finds it.
type Error struct {
	// Kind says what to do about it.
	Kind ErrorKind
	// Operation is the one that failed, such as "map.set".
	Operation string
	// Object is the name of the map or other object it failed on.
	Object string
	// Message says what happened, without operation and object.
	Message string
	// MaybeApplied is whether the write may have taken effect in spite of the error; false: it surely did not.
	MaybeApplied bool

	cause error
	// secondKind is [ErrTaskCancelled] for a cancel outside of a workflow, whose Kind is [ErrConflict].
	secondKind ErrorKind
}

// Error is the operation, the object and the message in one line.
func (e *Error) Error() string {
	text := e.Operation
	if e.Object != "" {
		text += " " + strconv.Quote(e.Object)
	}
	if text != "" {
		text += ": "
	}
	if text += e.Message; e.MaybeApplied {
		text += " (the write may have been applied)"
	}
	return text
}

// Is makes [errors.Is] find the kind.
func (e *Error) Is(target error) bool {
	return target == e.Kind || e.secondKind != "" && target == e.secondKind
}

// Unwrap is the cause: the error of a context, a codec or a retried step, or what the core says was behind it.
func (e *Error) Unwrap() error { return e.cause }

// readError reads a packed error; nil for none.
func readError(a *answer) *Error {
	if a.list() < 0 {
		return nil
	}
	kind, second, _ := strings.Cut(a.text(), " ")
	e := &Error{Kind: ErrorKind(kind), secondKind: ErrorKind(second), Message: a.text(), Operation: a.text(), Object: a.text(), MaybeApplied: a.flag()}
	causes := all((*answer).text)(a)
	a.text() // what is wrong with an argument's type, which Go itself rules out
	if len(causes) > 0 {
		e.cause = errors.New(strings.Join(causes, ": "))
	}
	return e
}

// contextError is the error of a call whose context is done.
func contextError(ctx context.Context, operation, object string, maybeApplied bool) *Error {
	e := &Error{Kind: ErrCanceled, Operation: operation, Object: object, Message: "the context is canceled", MaybeApplied: maybeApplied, cause: ctx.Err()}
	if errors.Is(e.cause, context.DeadlineExceeded) {
		e.Kind, e.Message = ErrTimeout, "the context's deadline passed"
	}
	if why := context.Cause(ctx); !errors.Is(why, e.cause) {
		e.Message, e.cause = e.Message+": "+why.Error(), errors.Join(e.cause, why)
	}
	return e
}
