//go:build cgo

package ponos

import "github.com/ponos-dev/ponos-go/internal/tracing"

func init() {
	tracing.Header = func(given any) (string, []byte, bool) {
		option, _ := given.(anyOption)
		header, ok := chosen(option).(HeaderField)
		return header.Name, header.Value, ok
	}
	tracing.Group = func(delivery any) string {
		return delivery.(interface{ group() string }).group()
	}
}

// group is empty if no sink has given the delivery, as in the test of a handler.
func (d Delivery[T]) group() string {
	if d.from == nil {
		return ""
	}
	return d.from.named
}
