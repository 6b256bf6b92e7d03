// The roles of the Go worker that need OpenTelemetry, which tests/programs/workers/go is spared from compiling.
package main

import (
	"context"
	"log"
	"os"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

func main() {
	ctx, exporter := context.Background(), tracetest.NewInMemoryExporter()
	otel.SetTracerProvider(trace.NewTracerProvider(trace.WithSyncer(exporter)))
	switch role := os.Args[1]; role {
	case "conventions":
		runConventions(ctx, exporter)
	case "traces":
		runTraces(ctx, exporter, os.Args[2])
	default:
		log.Fatalf("there is no such role: role=%q", role)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
