package otelponos

import (
	"context"
	"slices"

	ponos "github.com/ponos-dev/ponos-go"
	"github.com/ponos-dev/ponos-go/internal/tracing"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

type headers = []ponos.HeaderField

func propagator() propagation.TextMapPropagator {
	if global := otel.GetTextMapPropagator(); len(global.Fields()) > 0 {
		return global
	}
	return propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{})
}

// inject returns a copy of the headers with the context of ctx. The caller's baggage needs no span, so it stays.
func inject(ctx context.Context, given headers) headers {
	carrier := propagation.MapCarrier{}
	propagator().Inject(ctx, carrier)
	var all headers
	for _, header := range given {
		if header.Name == "baggage" {
			delete(carrier, header.Name)
		}
		if _, isReplaced := carrier[header.Name]; !isReplaced {
			all = append(all, header)
		}
	}
	for name, value := range carrier {
		all = append(all, ponos.HeaderField{Name: name, Value: []byte(value)})
	}
	return all
}

func extract(ctx context.Context, from headers) context.Context {
	carrier := propagation.MapCarrier{}
	for _, header := range slices.Backward(from) { // the first of a name counts
		carrier[header.Name] = string(header.Value)
	}
	// Work without a trace does not join that in which the worker was started.
	return propagator().Extract(trace.ContextWithSpanContext(ctx, trace.SpanContext{}), carrier)
}

// splitHeaders returns the headers that options add, and the other options.
func splitHeaders[O any](options []O) (found headers, others []O) {
	for _, option := range options {
		if name, value, ok := tracing.Header(option); ok {
			found = append(found, ponos.HeaderField{Name: name, Value: value})
		} else {
			others = append(others, option)
		}
	}
	return found, others
}

// joinHeaders appends an option for each header.
func joinHeaders[O any](options []O, all headers, option func(name string, value []byte) O) []O {
	for _, header := range all {
		options = append(options, option(header.Name, header.Value))
	}
	return options
}
