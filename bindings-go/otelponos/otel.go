// Package otelponos gives tasks and events OpenTelemetry spans. It is a module of its own, so that programs without it do
// not depend on OpenTelemetry.
//
// The context travels in headers, so a trace continues in any language. It uses the global tracer provider and the global
// propagator; if there is no propagator, W3C trace context and baggage.
package otelponos

import (
	"context"
	"errors"
	"slices"

	ponos "github.com/ponos-dev/ponos-go"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

const (
	idKey      = attribute.Key("messaging.message.id")
	kindKey    = attribute.Key("messaging.ponos.kind")
	attemptKey = attribute.Key("messaging.ponos.attempt")
)

// Instrument returns the same pool with a span around each enqueue and each handler.
func Instrument[T any](pool *ponos.Pool[T]) *ponos.Pool[T] {
	return pool.With(ponos.Middleware[T]{
		Enqueue: func(ctx context.Context, request ponos.EnqueueRequest[T], next ponos.EnqueueNext) error {
			ctx, span := start(ctx, "send", trace.SpanKindProducer, pool.Name(), kindKey.String(request.Kind))
			defer span.End()
			return record(span, next(ctx, inject(ctx, request.Options, ponos.TaskHeader[string])...))
		},
		Handler: func(next ponos.TaskHandler[T]) ponos.TaskHandler[T] {
			return func(ctx context.Context, job *ponos.Job[T]) (T, error) {
				ctx, span := start(extract(ctx, job.Headers()), "process", trace.SpanKindConsumer, pool.Name(),
					idKey.String(job.ID()), kindKey.String(job.Kind()), attemptKey.Int(job.Attempt()))
				defer span.End()
				result, err := next(ctx, job)
				return result, record(span, err)
			}
		},
	})
}

// Send publishes an event in a span.
func Send[T any](ctx context.Context, stream *ponos.Stream[T], topic string, payload T, options ...ponos.PublishOption) (ponos.Published, error) {
	ctx, span := start(ctx, "send", trace.SpanKindProducer, stream.Name())
	defer span.End()
	published, err := stream.Publish(ctx, topic, payload, inject(ctx, options, ponos.Header[string])...)
	return published, record(span, err)
}

// Process runs the work on an event in a span, in the trace of its publisher.
func Process[T any](ctx context.Context, stream *ponos.Stream[T], event ponos.Item[T], work func(context.Context) error) error {
	ctx, span := start(extract(ctx, event.Headers), "process", trace.SpanKindConsumer, stream.Name(), idKey.String(string(event.ID)))
	defer span.End()
	return record(span, work(ctx))
}

func start(ctx context.Context, operation string, kind trace.SpanKind, name string, own ...attribute.KeyValue) (context.Context, trace.Span) {
	return otel.Tracer("ponos").Start(ctx, operation+" "+name, trace.WithSpanKind(kind), trace.WithAttributes(own...), trace.WithAttributes(
		attribute.String("messaging.system", "ponos"),
		attribute.String("messaging.operation.name", operation),
		attribute.String("messaging.operation.type", operation),
		attribute.String("messaging.destination.name", name),
	))
}

func record(span trace.Span, err error) error {
	if err != nil && !errors.Is(err, ponos.ErrSuspended) { // a task that waits has not failed
		span.RecordError(err)
		span.SetStatus(codes.Error, err.Error())
	}
	return err
}

func propagator() propagation.TextMapPropagator {
	if global := otel.GetTextMapPropagator(); len(global.Fields()) > 0 {
		return global
	}
	return propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{})
}

// inject returns the options with the headers of the context.
func inject[O any](ctx context.Context, options []O, header func(name, value string) O) []O {
	carrier, all := propagation.MapCarrier{}, slices.Clone(options)
	propagator().Inject(ctx, carrier)
	for name, value := range carrier {
		all = append(all, header(name, value))
	}
	return all
}

func extract(ctx context.Context, headers []ponos.HeaderField) context.Context {
	carrier := propagation.MapCarrier{}
	for _, header := range headers {
		carrier[header.Name] = string(header.Value)
	}
	// Work without a trace does not join that in which the worker was started.
	return propagator().Extract(trace.ContextWithSpanContext(ctx, trace.SpanContext{}), carrier)
}
