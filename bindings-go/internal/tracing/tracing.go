// Package tracing lets otelponos read what package ponos does not export. Package ponos sets the functions when it is loaded.
package tracing

import "context"

// StepKey is the key of a [Step] in the context of a handler.
type StepKey struct{}

// Step runs one try of the function of a step.
type Step func(ctx context.Context, name string, try func(context.Context) error) error

var (
	// Header is the name and the value of an option that adds a header. For other options, ok is false.
	Header func(option any) (name string, value []byte, ok bool)
	// Group is the name of the group of a Delivery.
	Group func(delivery any) string
	// Failure is why the attempt of a Job fails although its handler returns this result, or empty.
	Failure func(job, result any) string
)
