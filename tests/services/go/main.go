// The service in Go: see ledger.py.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const (
	lease = time.Second
	pause = 50 * time.Millisecond
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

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

func main() {
	ctx := context.Background()
	url, name := os.Args[1], os.Args[2]
	shop := must(ponos.Open(ctx, url)).Scope("shop")
	counts := must(shop.Map(ctx, "counts"))
	stream := must(shop.Stream(ctx, "events"))
	pool := must(shop.Pool(ctx, "jobs", ponos.Lease(lease)))

	count := func(key []byte) *ponos.Step { return ponos.NewStep(counts.Txn().Incr(string(key), 1)) }
	onEvent := func(ctx context.Context, event ponos.Delivery[[]byte]) error {
		return event.AckWith(ctx, count(event.Payload))
	}
	onTask := func(ctx context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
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
		_, err := pool.Enqueue(ctx, "count", []byte(key("task")), ponos.Retries(100), ponos.RetryAfter(pause))
		report(key("task"), err)
		_, err = stream.Publish(ctx, "count", []byte(key("event")))
		report(key("event"), err)
		_, err = counts.Incr(ctx, key("write"), 1)
		report(key("write"), err)
		time.Sleep(pause)
	}
	fmt.Println("quiet")
	panic(worker.Wait())
}
