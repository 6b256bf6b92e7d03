package otelponos

import (
	"context"
	"errors"
	"fmt"

	ponos "github.com/ponos-dev/ponos-go"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// send runs work in the span of count messages. That links to the headers that have a context, and writes its own into the others.
func send(ctx context.Context, name string, count int, given []headers, work func(context.Context, []headers) error, own ...attribute.KeyValue) error {
	var links []trace.Link
	var untraced []int
	for at, headers := range given {
		if link := trace.LinkFromContext(extract(ctx, headers)); link.SpanContext.IsValid() {
			links = append(links, link)
		} else {
			untraced = append(untraced, at)
		}
	}
	// Only a span whose context travels with a message is a producer.
	kind := trace.SpanKindProducer
	if len(untraced) == 0 {
		kind = trace.SpanKindClient
	}
	if count != 1 {
		own = append(own, attribute.Int("messaging.batch.message_count", count))
	}
	return inSpan(ctx, "send", kind, name, links, own, func(ctx context.Context) error {
		for _, at := range untraced {
			given[at] = inject(ctx, given[at])
		}
		return work(ctx, given)
	})
}

// process runs work in a child of the context that a message was created in. A link keeps the current span, which is not its parent.
func process(ctx context.Context, name string, received headers, work func(context.Context) error, own ...attribute.KeyValue) error {
	creation := extract(ctx, received)
	var links []trace.Link
	for _, to := range []context.Context{creation, ctx} {
		if link := trace.LinkFromContext(to); link.SpanContext.IsValid() {
			links = append(links, link)
		}
	}
	return inSpan(creation, "process", trace.SpanKindConsumer, name, links, own, work)
}

func inSpan(ctx context.Context, operation string, kind trace.SpanKind, name string, links []trace.Link, own []attribute.KeyValue, work func(context.Context) error) error {
	attributes := append(own,
		attribute.String("messaging.system", "ponos"),
		attribute.String("messaging.operation.name", operation),
		attribute.String("messaging.operation.type", operation),
		attribute.String("messaging.destination.name", name),
	)
	return record(ctx, operation+" "+name, work, trace.WithSpanKind(kind), trace.WithLinks(links...), trace.WithAttributes(attributes...))
}

func step(ctx context.Context, name string, try func(context.Context) error) error {
	return record(ctx, "step "+name, try, trace.WithAttributes(attribute.String("messaging.ponos.step", name)))
}

func record(ctx context.Context, name string, work func(context.Context) error, options ...trace.SpanStartOption) error {
	ctx, span := otel.Tracer("ponos").Start(ctx, name, options...)
	defer span.End()
	hasReturned := false
	defer func() {
		if !hasReturned {
			fail(span, "panic", "")
		}
	}()
	err := work(ctx)
	hasReturned = true
	if err != nil && !isSuspension(ctx, err) {
		span.RecordError(err)
		fail(span, errorType(err), err.Error())
	}
	return err
}

// isSuspension is whether a task only waits. Its handler may pass on the error of its context, in place of that of the wait.
func isSuspension(ctx context.Context, err error) bool {
	// Err comes first, because it makes the context of a handler ask the core.
	return errors.Is(err, ponos.ErrSuspended) || ctx.Err() != nil && errors.Is(context.Cause(ctx), ponos.ErrSuspended)
}

func fail(span trace.Span, errorType, message string) {
	span.SetAttributes(attribute.String("error.type", errorType))
	span.SetStatus(codes.Error, message)
}

func errorType(err error) string {
	if own, ok := errors.AsType[*ponos.Error](err); ok {
		return string(own.Kind)
	}
	// The wrapper of fmt.Errorf says nothing about the failure.
	for fmt.Sprintf("%T", err) == "*fmt.wrapError" && errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return fmt.Sprintf("%T", err)
}
