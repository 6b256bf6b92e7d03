// Package otelponos gives tasks and events OpenTelemetry spans. It is a module of its own, so that programs without it do
// not depend on OpenTelemetry.
//
// The context travels in headers, so a trace continues in any language. It uses the global tracer provider and the global
// propagator; if there is no propagator, W3C trace context and baggage.
package otelponos

import (
	"context"
	"slices"

	ponos "github.com/ponos-dev/ponos-go"
	"github.com/ponos-dev/ponos-go/internal/tracing"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
)

const (
	idKey      = attribute.Key("messaging.message.id")
	groupKey   = attribute.Key("messaging.consumer.group.name")
	kindKey    = attribute.Key("messaging.ponos.kind")
	attemptKey = attribute.Key("messaging.ponos.attempt")
)

// Instrument returns the same pool with a span around each enqueue, handler and step.
func Instrument[T any](pool *ponos.Pool[T]) *ponos.Pool[T] {
	return pool.With(ponos.Middleware[T]{
		Enqueue: func(ctx context.Context, request ponos.EnqueueRequest[T], next ponos.EnqueueNext) error {
			given, others := splitHeaders(request.Options)
			enqueue := func(ctx context.Context, traced []headers) error {
				return next(ctx, joinHeaders(others, traced[0], ponos.TaskHeader[[]byte])...)
			}
			return send(ctx, pool.Name(), len(request.Payloads), []headers{given}, enqueue, kindKey.String(request.Kind))
		},
		Handler: func(next ponos.TaskHandler[T]) ponos.TaskHandler[T] {
			return func(ctx context.Context, job *ponos.Job[T]) (result T, err error) {
				handle := func(ctx context.Context) (err error) {
					if result, err = next(context.WithValue(ctx, tracing.StepKey{}, tracing.Step(step)), job); err != nil {
						return err
					}
					if reason := tracing.Failure(job, result); reason != "" {
						fail(trace.SpanFromContext(ctx), "task_failed", reason)
					}
					return nil
				}
				err = process(ctx, pool.Name(), job.Headers(), handle,
					idKey.String(job.ID()), kindKey.String(job.Kind()), attemptKey.Int(job.Attempt()))
				return result, err
			}
		},
	})
}

// Send publishes an event in a span. The event keeps a trace context that its headers have, or else gets that of the span.
func Send[T any](ctx context.Context, stream *ponos.Stream[T], topic string, payload T, options ...ponos.PublishOption) (ponos.Published, error) {
	var published ponos.Published
	given, others := splitHeaders(options)
	err := send(ctx, stream.Name(), 1, []headers{given}, func(ctx context.Context, traced []headers) (err error) {
		published, err = stream.Publish(ctx, topic, payload, joinHeaders(others, traced[0], ponos.Header[[]byte])...)
		return err
	})
	return published, err
}

// SendIn is [Send] in a Postgres transaction of your own: see [ponos.Stream.PublishStatement].
func SendIn[T any](ctx context.Context, tx ponos.SQLTx, stream *ponos.Stream[T], topic string, payload T, options ...ponos.PublishOption) error {
	given, others := splitHeaders(options)
	return send(ctx, stream.Name(), 1, []headers{given}, func(ctx context.Context, traced []headers) error {
		statement, err := stream.PublishStatement(topic, payload, joinHeaders(others, traced[0], ponos.Header[[]byte])...)
		if err != nil {
			return err
		}
		return ponos.Submit(ctx, tx, statement)
	})
}

// SendBatch publishes events in one span. Each keeps a trace context that its headers have, or else gets that of the span.
func SendBatch[T any](ctx context.Context, stream *ponos.Stream[T], messages []ponos.Message[T], options ...ponos.PublishCondition) ([]ponos.Published, error) {
	var published []ponos.Published
	given := make([]headers, len(messages))
	for at, message := range messages {
		given[at] = message.Headers
	}
	err := send(ctx, stream.Name(), len(messages), given, func(ctx context.Context, traced []headers) (err error) {
		batch := slices.Clone(messages)
		for at := range batch {
			batch[at].Headers = traced[at]
		}
		published, err = stream.PublishBatch(ctx, batch, options...)
		return err
	})
	return published, err
}

// Process runs the work on an event of a reader in a span, in the trace of its publisher. For one of a group, use [ProcessDelivery].
func Process[T any](ctx context.Context, stream *ponos.Stream[T], event ponos.Item[T], work func(context.Context) error) error {
	return process(ctx, stream.Name(), event.Headers, work, idKey.String(string(event.ID)))
}

// ProcessDelivery is [Process] for an event of a group. The span has the name of the group.
func ProcessDelivery[T any](ctx context.Context, stream *ponos.Stream[T], event ponos.Delivery[T], work func(context.Context) error) error {
	return process(ctx, stream.Name(), event.Headers, work, idKey.String(string(event.ID)), groupKey.String(tracing.Group(event)))
}
