package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func invoice(ctx context.Context, job *ponos.Job[string]) (string, error) {
	number, err := job.Payload()
	return fmt.Sprintf("invoice %s of %s", number, job.Tenant()), err
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "billing", ponos.Text())
	check(err)
	check(pool.LimitTenant(ctx, "acme", ponos.Running(2))) // at most two at once, over all workers
	check(pool.LimitKind(ctx, "invoice", ponos.Rate(10)))  // at most ten starts a second
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[string]{"invoice": invoice})
	check(err)
	defer worker.Close()

	task, err := pool.Enqueue(ctx, "invoice", "7", ponos.Tenant("acme"), ponos.Key("account-1"), ponos.Priority(5))
	check(err)
	result, err := task.Result(ctx)
	check(err)
	fmt.Println(result)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
