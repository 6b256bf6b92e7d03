// The worker in Go: worker ROLE ARGUMENT... ponos_testing/workers.py lists the roles.
package main

import (
	"context"
	"log"
	"os"
)

func main() {
	ctx := context.Background()
	switch role := os.Args[1]; role {
	case "durable":
		runDurable(ctx, os.Args[2])
	case "handlers":
		runHandlers(ctx)
	case "ledger":
		runLedger(ctx, os.Args[2], os.Args[3])
	default:
		log.Fatalf("there is no such role: role=%q", role)
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
