// Package tracing lets otelponos read what package ponos does not export. Package ponos sets the functions when it is loaded.
package tracing

var (
	// Header is the name and the value of an option that adds a header. For other options, ok is false.
	Header func(option any) (name string, value []byte, ok bool)
	// Group is the name of the group of a Delivery.
	Group func(delivery any) string
)
