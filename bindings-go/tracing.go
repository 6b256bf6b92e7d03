//go:build cgo

package ponos

import (
	"cmp"
	"context"
	"math"

	"github.com/ponos-dev/ponos-go/internal/tracing"
)

func init() {
	tracing.Header = func(given any) (string, []byte, bool) {
		option, _ := given.(anyOption)
		header, ok := chosen(option).(HeaderField)
		return header.Name, header.Value, ok
	}
	tracing.Group = func(delivery any) string {
		return delivery.(interface{ group() string }).group()
	}
	tracing.Failure = func(job, result any) string {
		return job.(interface{ failureOfReturn(any) string }).failureOfReturn(result)
	}
}

// failureOfReturn changes nothing, because outer middleware may still replace the result.
func (j *Job[T]) failureOfReturn(result any) (reason string) {
	ask := func(size int) string {
		reason, _ := do(context.Background(), j.handle, "job.failure_of_return", (*answer).text, size)
		return reason
	}
	var encoded []byte
	var err error
	defer func() {
		failure := cmp.Or(recover(), any(err))
		// Such a result fails its task exactly when one that is too large would.
		if reason = ask(len(encoded)); reason == "" && failure != nil && ask(math.MaxInt32) != "" {
			reason = unencodable + storable(failure)
		}
	}()
	value, _ := result.(T)
	encoded, err = j.of("pool.work").Encode(value)
	return ""
}

// group is empty if no sink has given the delivery, as in the test of a handler.
func (d Delivery[T]) group() string {
	if d.from == nil {
		return ""
	}
	return d.from.named
}
