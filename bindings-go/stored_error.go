//go:build cgo

package ponos

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"reflect"
	"slices"
	"strings"
)

// maxStoredErrors is how many errors of one chain are stored.
const maxStoredErrors = 32

// knownSentinels are found by an Is method of other errors, or are usually compared with ==.
var knownSentinels = []error{
	context.Canceled, context.DeadlineExceeded, errors.ErrUnsupported, io.EOF, io.ErrUnexpectedEOF,
	fs.ErrExist, fs.ErrNotExist, fs.ErrPermission,
}

// matcher is an error with a rule of its own for [errors.Is].
type matcher interface {
	// Is reports whether the error counts as the target.
	Is(target error) bool
}

// storedError stands for the error of a function in an earlier run. Go cannot find a type by its name, so this compares names
// with those that [errors.Is] and [errors.As] ask for. error_detail of bindings-core prunes its JSON.
type storedError struct {
	// Type has the path of its package.
	Type string `json:"type"`
	// Text is what its Error has returned.
	Text string `json:"text"`
	// Place tells sentinels with one text apart. It is nil unless the error was a pointer.
	Place *errorPlace `json:"place,omitempty"`
	storedFields
	// Status is nil unless it had one of gRPC.
	Status *storedStatus `json:"grpc,omitempty"`
	// Causes are the errors that it has wrapped.
	Causes []*storedError `json:"causes,omitempty"`
	// Sentinels are the known errors that its Is has matched.
	Sentinels []*storedError `json:"sentinels,omitempty"`
	// IsTimeout is nil unless it was a net.Error.
	IsTimeout *bool `json:"timeout,omitempty"`
	// IsTemporary is what its Temporary has returned.
	IsTemporary bool `json:"temporary,omitempty"`
	// doubt hears why this copy may take another branch than the original.
	doubt func(reason string)
}

type errorDetail struct {
	// Go is nil in the detail of another language.
	Go *storedError `json:"go"`
}

// storeError returns its JSON, or nothing if a method of it panics.
func storeError(err error) string {
	defer func() { recover() }()
	left := maxStoredErrors
	encoded, _ := json.Marshal(errorDetail{snapshotError(err, &left)})
	return string(encoded)
}

// restoreError returns nil if another language has stored the error.
func restoreError(encoded string, doubt func(reason string)) error {
	var detail errorDetail
	if json.Unmarshal([]byte(encoded), &detail) != nil || detail.Go == nil {
		return nil
	}
	detail.Go.setDoubt(doubt)
	return detail.Go.asError()
}

func (e *storedError) setDoubt(doubt func(reason string)) {
	e.doubt = doubt
	for _, cause := range e.Causes {
		cause.setDoubt(doubt)
	}
}

// asError also serves code that does not use errors.As, such as the Timeout of a *url.Error.
func (e *storedError) asError() error {
	if at := slices.IndexFunc(knownSentinels, e.equals); at >= 0 {
		return knownSentinels[at]
	}
	if e.IsTimeout != nil {
		return storedNetError{e}
	}
	return e
}

func snapshotError(err error, left *int) *storedError {
	switch stored := err.(type) {
	case *storedError:
		return stored
	case storedNetError:
		return stored.storedError
	}
	*left--
	stored := namedError(err)
	stored.storedFields = fieldsOfError(err, stored.Text)
	stored.Status = statusOfError(err)
	stored.Sentinels = sentinelsOf(err)
	if timed, hasMethod := err.(interface{ Timeout() bool }); hasMethod {
		isTimeout := timed.Timeout()
		stored.IsTimeout = &isTimeout
	}
	if passing, hasMethod := err.(interface{ Temporary() bool }); hasMethod {
		stored.IsTemporary = passing.Temporary()
	}
	for _, cause := range wrappedBy(err) {
		if *left > 0 {
			stored.Causes = append(stored.Causes, snapshotError(cause, left))
		}
	}
	return stored
}

func namedError(err error) *storedError {
	text := strings.ToValidUTF8(err.Error(), "\uFFFD")
	return &storedError{Type: qualifiedName(reflect.TypeOf(err)), Text: text, Place: placeOf(err)}
}

func sentinelsOf(err error) (found []*storedError) {
	if own, isOwn := err.(*Error); isOwn {
		return append(found, namedError(own.Kind))
	}
	rule, hasMethod := err.(matcher)
	for _, sentinel := range knownSentinels {
		if hasMethod && rule.Is(sentinel) {
			found = append(found, namedError(sentinel))
		}
	}
	return found
}

func qualifiedName(kind reflect.Type) string {
	if kind.Kind() == reflect.Pointer {
		return "*" + qualifiedName(kind.Elem())
	}
	return kind.PkgPath() + "." + kind.Name()
}

// Error returns the original text.
func (e *storedError) Error() string {
	if e.Status != nil && isCalledByStatusReader() {
		return e.Status.Message
	}
	return e.Text
}

// Unwrap returns the copies of its causes.
func (e *storedError) Unwrap() (causes []error) {
	for _, cause := range e.Causes {
		causes = append(causes, cause.asError())
	}
	return causes
}

func (e *storedError) equals(other error) bool {
	return e.Type == qualifiedName(reflect.TypeOf(other)) && e.Text == other.Error() && !e.Place.excludes(other)
}

// Is compares types and texts, and the places of sentinels.
func (e *storedError) Is(target error) bool {
	defer func() { recover() }() // of a method that needs a field which is not stored
	if e.equals(target) || slices.ContainsFunc(e.Sentinels, func(each *storedError) bool { return each.equals(target) }) {
		return true
	}
	if e.Text == target.Error() {
		e.doubtIfGone()
	}
	// A type may have its own rule for two of its values, such as an equal code.
	twin := reflect.New(reflect.TypeOf(target))
	if _, hasMethod := target.(matcher); !hasMethod || !e.As(twin.Interface()) {
		return false
	}
	return twin.Elem().Interface().(matcher).Is(target)
}

// As fills a target of the original type, a net.Error, or one that asks for the status of gRPC.
func (e *storedError) As(target any) bool {
	place := reflect.ValueOf(target).Elem()
	if timed := reflect.ValueOf(storedNetError{e}); e.IsTimeout != nil && timed.Type().AssignableTo(place.Type()) {
		place.Set(timed)
		return true
	}
	if e.Status != nil && e.Status.fill(place) {
		return true
	}
	if e.Type == qualifiedName(place.Type()) {
		return e.fill(place)
	}
	// This package asks for its own error wherever one passes.
	if place.Kind() != reflect.Interface && place.Type() != reflect.TypeFor[*Error]() {
		e.doubtIfGone()
	}
	return false
}

// storedNetError is a net.Error.
type storedNetError struct{ *storedError }

func (e storedNetError) Timeout() bool   { return *e.IsTimeout }
func (e storedNetError) Temporary() bool { return e.IsTemporary }
