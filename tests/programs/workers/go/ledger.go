// The role "ledger": see ponos_testing/ledger.py.

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

func report(key string, err error) {
	var failure *ponos.Error
	switch {
	case err == nil:
		fmt.Println("acknowledged", key)
	case !errors.As(err, &failure):
		panic(err)
	case failure.MaybeApplied:
		fmt.Println("unknown", key, string(failure.Kind))
	default:
		fmt.Println("refused", key, string(failure.Kind))
	}
}

func runLedger(ctx context.Context, url, name string) {
	const (
		lease = time.Second
		pause = 50 * time.Millisecond
	)
	shop := must(ponos.Open(ctx, url)).Scope("shop")
	counts := must(shop.Map(ctx, "counts"))
	stream := must(shop.Stream(ctx, "events"))
	pool := must(shop.Pool(ctx, "jobs", ponos.Lease(lease)))

	hasParts := strings.HasSuffix(name, "parts")
	note := func(ctx context.Context, key []byte) error {
		_, err := counts.Set(ctx, string(key), []byte("1"))
		return err
	}
	count := func(key []byte) *ponos.Step { return ponos.NewStep(counts.Txn().Incr(string(key), 1)) }
	onEvent := func(ctx context.Context, event ponos.Delivery[[]byte]) error {
		if hasParts {
			return note(ctx, event.Payload)
		}
		return event.AckWith(ctx, count(event.Payload))
	}
	onTask := func(ctx context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
		if hasParts {
			return nil, note(ctx, must(job.Payload()))
		}
		return nil, job.DoneWith(ctx, []byte{}, count(must(job.Payload())))
	}
	must(stream.Serve(ctx, "group", onEvent, ponos.FromFirst(), ponos.ConsumerLease(lease), ponos.Backoff(pause)))
	worker := must(pool.Work(ctx, map[string]ponos.TaskHandler[[]byte]{"count": onTask}))

	input, end := context.WithCancel(ctx)
	go func() {
		must(io.ReadAll(os.Stdin))
		end()
	}()
	for number := 0; input.Err() == nil; number++ {
		key := func(sort string) string { return fmt.Sprintf("%s-%s-%d", sort, name, number) }
		tenant := ""
		if hasParts {
			tenant = key("task")
		}
		_, err := pool.Enqueue(ctx, "count", []byte(key("task")), ponos.Tenant(tenant), ponos.Retries(100), ponos.RetryAfter(pause))
		report(key("task"), err)
		_, err = stream.Publish(ctx, "count", []byte(key("event")), ponos.Key(key("event")))
		report(key("event"), err)
		_, err = counts.Incr(ctx, key("write"), 1)
		report(key("write"), err)
		time.Sleep(pause)
	}
	fmt.Println("quiet")
	panic(worker.Wait())
}
