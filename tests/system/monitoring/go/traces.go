// The role "traces": turns an event into a task, and that task into an event.
// Prints its spans as the SDK has exported them.

package main

import (
	"context"
	"encoding/json"
	"os"

	ponos "github.com/ponos-dev/ponos-go"
	"github.com/ponos-dev/ponos-go/otelponos"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

func runTraces(ctx context.Context, exporter *tracetest.InMemoryExporter, url string) {
	client := must(ponos.Open(ctx, url))
	defer client.Close()
	sent, billed := must(ponos.StreamOf(ctx, client, "sent", ponos.Text())), must(ponos.StreamOf(ctx, client, "billed", ponos.Text()))
	bills := otelponos.Instrument(must(ponos.PoolOf(ctx, client, "bills", ponos.Text())))
	bill := func(ctx context.Context, job *ponos.Job[string]) (string, error) {
		_, err := otelponos.Send(ctx, billed, "bill", job.Header("own"))
		return "", err
	}
	defer must(bills.Work(ctx, map[string]ponos.TaskHandler[string]{"bill": bill})).Close()
	for event, err := range must(sent.Reader(ctx, ponos.FromFirst())).Events(ctx) {
		must(0, otelponos.Process(ctx, sent, must(event, err), func(ctx context.Context) error {
			_, err := must(bills.Enqueue(ctx, "bill", "", ponos.TaskHeader("own", event.Payload))).Result(ctx)
			return err
		}))
		break
	}
	for _, span := range exporter.GetSpans() {
		must(0, json.NewEncoder(os.Stdout).Encode(map[string]any{
			"name": span.Name, "trace": span.SpanContext.TraceID(), "id": span.SpanContext.SpanID(), "parent": span.Parent.SpanID(),
		}))
	}
}
