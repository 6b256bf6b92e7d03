// The role "conventions": the cases of test_conventions.py. Prints their spans as the SDK has exported them.

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
	"github.com/ponos-dev/ponos-go/otelponos"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

const (
	given = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	spans = 31
)

func nothing(context.Context) error { return nil }

func work(ctx context.Context, job *ponos.Job[string]) (string, error) {
	switch must(job.Payload()) {
	case "fail":
		return "", fmt.Errorf("mail: %w", errors.New("no answer"))
	case "sleep":
		// The error of the context stands in for that of the wait.
		_ = job.Sleep(ctx, "nap", time.Hour)
		<-ctx.Done()
	case "steps":
		_, _ = ponos.Once(ctx, job, "reserve", func(context.Context) (int, error) { return 1, nil })
		_, _ = ponos.Once(ctx, job, "charge", func(context.Context) (int, error) { return 0, errors.New("declined") })
	case "give up":
		return "", job.GiveUp("no stock")
	case "hang":
		<-ctx.Done()
	}
	return "", ctx.Err()
}

func tasks(ctx context.Context, client *ponos.Client) {
	pool := func(name string) *ponos.Pool[string] {
		traced := otelponos.Instrument(must(ponos.PoolOf(ctx, client, name, ponos.Text())))
		must(traced.Work(ctx, map[string]ponos.TaskHandler[string]{"work": work}))
		return traced
	}
	header := ponos.TaskHeader("traceparent", given)
	must(pool("plain").Enqueue(ctx, "work", ""))
	must(pool("given").Enqueue(ctx, "work", "fail", ponos.Retries(0), header))
	must(pool("many").EnqueueMany(ctx, "work", []string{"", ""}, header))
	must(pool("then").EnqueueBatchWith(ctx, "work", []string{"", ""}, "work", "", ponos.ThenPriority(1)))
	must(pool("sleeps").Enqueue(ctx, "work", "sleep"))
	must(pool("late").Enqueue(ctx, "work", "hang", ponos.Retries(0), ponos.TimeLimit(50*time.Millisecond)))
	must(pool("steps").Enqueue(ctx, "work", "steps"))
	must(pool("dead").Enqueue(ctx, "work", "give up"))
	_, _ = pool("refused").Enqueue(ctx, "", "")
}

func events(ctx context.Context, client *ponos.Client) {
	served := must(ponos.StreamOf(ctx, client, "served", ponos.Text()))
	must(served.Serve(ctx, "billing", func(ctx context.Context, event ponos.Delivery[string]) error {
		return otelponos.ProcessDelivery(ctx, served, event, nothing)
	}))
	must(otelponos.Send(ctx, served, "placed", "", ponos.Header("traceparent", given)))

	batch := must(ponos.StreamOf(ctx, client, "batch", ponos.Text()))
	sink := must(batch.Sink(ctx, "billing"))
	var messages []ponos.Message[string]
	for _, value := range []string{given, "broken"} {
		headers := []ponos.HeaderField{{Name: "traceparent", Value: []byte(value)}}
		messages = append(messages, ponos.Message[string]{Topic: "placed", Headers: headers})
	}
	must(otelponos.SendBatch(ctx, batch, messages))
	for event, err := range sink.Events(ctx) {
		must(0, otelponos.ProcessDelivery(ctx, batch, must(event, err), nothing))
		if event.ID.Seq() == 2 {
			break
		}
	}

	read := must(ponos.StreamOf(ctx, client, "read", ponos.Text()))
	withBaggage := baggage.ContextWithBaggage(ctx, must(baggage.Parse("of=process")))
	must(otelponos.Send(withBaggage, read, "placed", "", ponos.Header("baggage", "of=caller")))
	for event, err := range must(read.Reader(ctx, ponos.FromFirst())).Events(ctx) {
		if value, _ := event.Header("baggage"); string(value) != "of=caller" {
			panic("the caller's baggage was replaced")
		}
		ctx, span := otel.Tracer("shop").Start(ctx, "around read")
		must(0, otelponos.Process(ctx, read, must(event, err), nothing))
		span.End()
		break
	}

	unpublished := must(ponos.StreamOf(ctx, client, "unpublished", ponos.Text()))
	_, _ = otelponos.Send(ctx, unpublished, "no topic", "")
}

func printSpan(span tracetest.SpanStub) {
	links := []string{}
	for _, link := range span.Links {
		links = append(links, link.SpanContext.SpanID().String())
	}
	attributes := map[string]any{}
	for _, each := range span.Attributes {
		attributes[string(each.Key)] = each.Value.AsInterface()
	}
	must(0, json.NewEncoder(os.Stdout).Encode(map[string]any{
		"name": span.Name, "kind": span.SpanKind.String(), "id": span.SpanContext.SpanID(), "parent": span.Parent.SpanID(),
		"links": links, "attributes": attributes, "failed": span.Status.Code == codes.Error,
	}))
}

func runConventions(ctx context.Context, exporter *tracetest.InMemoryExporter) {
	client := must(ponos.Open(ctx, "memory://"))
	defer client.Close()
	tasks(ctx, client)
	events(ctx, client)
	for len(exporter.GetSpans()) < spans {
		time.Sleep(5 * time.Millisecond)
	}
	for _, span := range exporter.GetSpans() {
		printSpan(span)
	}
}
