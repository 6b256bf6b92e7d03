// How many tasks of a worker pool the Go module asks for and runs in a second.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const (
	callers = 64
	backlog = callers * 600
)

var payload = bytes.Repeat([]byte("t"), 100)

func main() {
	if err := run(context.Background(), os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func say(bench, setting string, start time.Time) {
	fmt.Printf("{\"bench\":%q,\"params\":{%q:%d},\"ops_per_s\":%f}\n", bench, setting, callers, backlog/time.Since(start).Seconds())
}

func run(ctx context.Context, url string) error {
	client, err := ponos.Open(ctx, url)
	if err != nil {
		return err
	}
	defer client.Close()
	pool, err := client.Pool(ctx, "go", ponos.Slots(128))
	if err != nil {
		return err
	}
	start := time.Now()
	var all sync.WaitGroup
	errs := make([]error, callers)
	for caller := range callers {
		all.Go(func() {
			for range backlog / callers {
				if _, errs[caller] = pool.Enqueue(ctx, "work", payload); errs[caller] != nil {
					return
				}
			}
		})
	}
	all.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	say("enqueue", "callers", start)
	var done atomic.Int64
	finished := make(chan bool)
	work := func(context.Context, *ponos.Job[[]byte]) ([]byte, error) {
		if done.Add(1) == backlog {
			close(finished)
		}
		return nil, nil
	}
	start = time.Now()
	// The pool keeps 1,280 finished tasks, and then deletes one for each that ends.
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[[]byte]{"work": work}, ponos.Concurrency(callers), ponos.KeepDone(10))
	if err != nil {
		return err
	}
	<-finished
	say("process", "concurrency", start)
	return worker.Close()
}
