// Steps and signals of another type than the pool are JSON, whatever its codec takes.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

type orderIDs struct{}

func (orderIDs) Name() string { return "order-id" }

func (orderIDs) Encode(id string) ([]byte, error) {
	number, isID := strings.CutPrefix(id, "ord_")
	if !isID {
		return nil, fmt.Errorf("%q is no id of an order", id)
	}
	return []byte(number), nil
}

func (orderIDs) Decode(data []byte) (string, error) { return "ord_" + string(data), nil }

type approval struct{ By string }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	client := must(ponos.Open(ctx, os.Args[1]))
	defer client.Close()
	pool := must(ponos.PoolOf[string](ctx, client, "orders", orderIDs{}))
	task := must(pool.Enqueue(ctx, "order", "ord_7", ponos.Retries(0)))
	must(0, ponos.Signal(ctx, task, "approval", approval{"ann"}))
	must(pool.Work(ctx, map[string]ponos.TaskHandler[string]{
		"order": func(ctx context.Context, job *ponos.Job[string]) (string, error) {
			cents := must(ponos.Once(ctx, job, "charge", func(context.Context) (int, error) { return 1990, nil }))
			approved, _, err := ponos.Wait[approval](ctx, job, "approval", time.Hour)
			return fmt.Sprint("ord_", cents, approved.By), err
		},
	}))
	if result := must(task.Result(ctx)); result != "ord_1990ann" {
		panic(result)
	}
}
