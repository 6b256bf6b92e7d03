// The role "handlers": see tests/system/handlers/deployment.py.

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const tick = 20 * time.Millisecond

func isShut() bool {
	_, err := os.Stat("gate")
	return err != nil
}

func obey(ctx context.Context, payload []byte, attempt int, reason func() ponos.StopReason, write func() error) error {
	words := strings.SplitN(string(payload), " ", 3)
	say := func(what string, detail any) { fmt.Println(os.Getenv("SERVICE"), what, words[1], detail) }
	say("began", attempt)
	switch words[0] {
	case "fail":
		return errors.New(words[2])
	case "nap":
		time.Sleep(300 * time.Millisecond)
	case "block":
		for isShut() {
			time.Sleep(tick)
		}
		if ctx.Err() == nil {
			say("asked", "none")
		} else {
			say("asked", reason())
		}
	default:
		for done := ctx.Done(); isShut(); {
			say("holds", cmp.Or(reason(), "none"))
			select {
			case <-done:
				return ctx.Err()
			case <-time.After(tick):
			}
		}
	}
	if words[0] == "write" {
		if err := write(); err != nil {
			return err
		}
	}
	say("ended", "well")
	return nil
}

func runHandlers(ctx context.Context) {
	lease := must(time.ParseDuration(os.Getenv("LEASE") + "ms"))
	grace := ponos.Grace(must(time.ParseDuration(os.Getenv("GRACE") + "ms")))
	client := must(ponos.Open(ctx, os.Getenv("URL")))
	defer client.Close()
	scope := client.Scope("shop")
	totals := must(scope.Map(ctx, "totals"))
	stream := must(scope.Stream(ctx, "events"))
	pool := must(scope.Pool(ctx, "jobs", ponos.Lease(lease)))
	step := func() *ponos.Step { return ponos.NewStep(totals.Txn().Incr("n", 1)) }

	onEvent := func(ctx context.Context, event ponos.Delivery[[]byte]) error {
		return obey(ctx, event.Payload, event.Count, event.StopReason, func() error { return event.AckWith(ctx, step()) })
	}
	onJob := func(ctx context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
		return nil, obey(ctx, must(job.Payload()), job.Attempt(), job.StopReason, func() error {
			if job.Kind() == "task" {
				return job.DoneWith(ctx, []byte{}, step())
			}
			must(job.Receive(ctx))
			return job.AckWith(ctx, step())
		})
	}
	concurrency := 64
	if os.Getenv("NARROW") != "" {
		concurrency = 1
	}
	running, stop := context.WithCancel(ctx)
	serving := must(stream.Serve(running, "group", onEvent,
		ponos.FromFirst(), ponos.ConsumerLease(lease), grace, ponos.MaxDeliver(2), ponos.DeadLetter("dead")))
	handlers := map[string]ponos.TaskHandler[[]byte]{"task": onJob, "timed": onJob, "resident": onJob, "poller": onJob}
	worker := must(pool.Work(running, handlers,
		grace, ponos.Concurrency(concurrency), ponos.Defaults("timed", ponos.TimeLimit(time.Second)),
		ponos.Defaults("poller", ponos.CancelOnStop())))
	must(io.ReadAll(os.Stdin))
	stop()
	check(serving.Wait())
	check(worker.Wait())
}
