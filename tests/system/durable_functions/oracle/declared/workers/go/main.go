// A worker for declared programs. A line of its input lets standing runs go on, or else drains it.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"log"
	"os"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

var plan struct {
	URL, Pool                 string
	Slots, Lease, Concurrency int
	Suspends, Declared        bool
	Points                    [][]string
	Programs                  [][]node
}

func program(ctx context.Context, job *ponos.Job[any]) (any, error) {
	r := &run{world: newWorld(job)}
	r.report("run", "", "")
	return r.seen, r.block(ctx, plan.Programs[r.Case])
}

func child(ctx context.Context, job *ponos.Job[any]) (any, error) {
	w := newWorld(job)
	return ponos.Once(ctx, job, "act", func(ctx context.Context) (string, error) {
		return w.act(ctx, node{Effect: w.Effect, Label: "act"})
	})
}

func failingChild(_ context.Context, job *ponos.Job[any]) (any, error) {
	return nil, job.GiveUp("it cannot be done")
}

func endlessChild(ctx context.Context, job *ponos.Job[any]) (any, error) {
	return received(job.Wait(ctx, "never", ponos.SignalOptions{}))
}

func startWorker(ctx context.Context, pool *ponos.Pool[any]) *ponos.Worker {
	handlers := map[string]ponos.TaskHandler[any]{
		"program":       program,
		"child":         child,
		"mail":          child,
		"failing child": failingChild,
		"endless child": endlessChild,
	}
	options := []ponos.WorkOption{ponos.Concurrency(plan.Concurrency), ponos.Grace(10 * time.Minute)}
	if plan.Declared {
		options = append(options, ponos.Defaults("program", ponos.Workflow()), ponos.Defaults("child", ponos.Workflow()))
	}
	worker, err := pool.Work(ctx, handlers, options...)
	check(err)
	return worker
}

func main() {
	text, err := os.ReadFile("plan.json")
	check(err)
	check(json.Unmarshal(text, &plan))
	ctx := context.Background()
	client, err := ponos.Open(ctx, plan.URL)
	check(err)
	lease := ponos.Lease(time.Duration(plan.Lease) * time.Second)
	pool, err := ponos.PoolOf(ctx, client, plan.Pool, ponos.JSON[any](), ponos.Slots(plan.Slots), lease)
	check(err)

	worker := startWorker(ctx, pool)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if lines.Text() == "release" {
			releases.Add(1)
			continue
		}
		successor := startWorker(ctx, pool)
		check(worker.Close())
		worker = successor
	}
	check(worker.Close())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
