//go:build cgo

package ponos

// Compares what errors.As has made of a stored error with what the original has answered.

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"sync"
)

// incompleteErrors has the names of the types, and the reasons, that were warned of.
var incompleteErrors sync.Map

// doubtOf stops a workflow whose copy of this step's error may take another branch, and warns any other handler.
func doubtOf(job *handle, name string) func(reason string) {
	return func(reason string) {
		if !errors.Is(tell(context.Background(), job, "job.note_unreadable", reason, name), ErrSuspended) {
			warnOfCopy(reason)
		}
	}
}

func warnOfCopy(reason string) {
	if _, isWarned := incompleteErrors.LoadOrStore(reason, true); !isWarned {
		slog.Default().Warn("ponos: the copy of a step's error may take another branch than the original, because " + reason)
	}
}

// doubtIfGone is for a question that has found another type: that may be this one under a new name.
func (e *storedError) doubtIfGone() {
	isOfThisProgram := e.Place != nil && e.Place.Executable == executableChecksum()
	if !isOfThisProgram && isTypeGone(e.Type) {
		e.doubt("its type " + e.Type + " is gone: keep its name and its package")
	}
}

// rebuild makes a value of the original type. It is invalid if its Error would panic.
func (e *storedError) rebuild(kind reflect.Type) (_ reflect.Value, lost []string, text string) {
	// Most methods that panic read through a pointer that was not stored, such as that to a request.
	for _, fillsPointers := range []bool{false, true} {
		restorer := fieldRestorer{status: e.Status, text: e.Text, fillsPointers: fillsPointers}
		if len(e.Causes) > 0 {
			restorer.cause = e.Causes[0].asError()
		}
		value := reflect.New(kind).Elem()
		restorer.restore(value, e.storedFields)
		if text, hasText := tryError(value.Interface().(error)); hasText {
			return value, restorer.lost, text
		}
	}
	return reflect.Value{}, nil, ""
}

func tryError(err error) (text string, hasText bool) {
	defer func() { recover() }()
	return strings.ToValidUTF8(err.Error(), "\uFFFD"), true
}

// answersAlike is whether Timeout and Temporary answer as those of the original did.
func (e *storedError) answersAlike(rebuilt any) (isAlike bool) {
	defer func() { recover() }()
	if timed, hasMethod := rebuilt.(interface{ Timeout() bool }); hasMethod && e.IsTimeout != nil && timed.Timeout() != *e.IsTimeout {
		return false
	}
	passing, hasMethod := rebuilt.(interface{ Temporary() bool })
	return !hasMethod || passing.Temporary() == e.IsTemporary
}

// fill gives a target of the original type its value, and tells of each difference that it can see.
func (e *storedError) fill(place reflect.Value) bool {
	value, lost, text := e.rebuild(place.Type())
	if !value.IsValid() {
		e.doubt("the method Error of " + e.Type + " needs what is not stored: read that error inside the step")
		return false
	}
	if !e.answersAlike(value.Interface()) {
		e.doubt("Timeout or Temporary of " + e.Type + " needs what is not stored: ask a net.Error")
	}
	// The stored text may be shortened. One that lacks a secret stops nothing, because the copy itself has the right one.
	if len(lost) == 0 && !strings.HasPrefix(text, e.Text) {
		warnOfCopy("the text of " + e.Type + " differs after errors.As: use that of the error which the step has returned")
	}
	e.warnOfLost(lost)
	place.Set(value)
	return true
}

// warnOfLost leaves the target filled: a program may need only its exported fields.
func (e *storedError) warnOfLost(fields []string) {
	if len(fields) == 0 {
		return
	}
	if _, isWarned := incompleteErrors.LoadOrStore(e.Type, true); !isWarned {
		const text = "ponos: the copy of a step's error lacks private fields, so its methods may answer otherwise: " +
			"read them inside the step, or export the fields"
		slog.Default().Warn(text, "type", e.Type, "fields", fields)
	}
}
