package main

import (
	"context"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

// order returns each error of its checkpoints: one of them says that the task is suspended.
func order(ctx context.Context, job *ponos.Job[string]) (string, error) {
	item, err := job.Payload()
	if err != nil {
		return "", err
	}
	// Later runs get the stored result.
	receipt, err := ponos.Once(ctx, job, "charge", func(context.Context) (string, error) {
		fmt.Println("charged for", item)
		return "receipt 1", nil
	})
	if err != nil {
		return "", err
	}
	if err := job.Sleep(ctx, "cool-off", 100*time.Millisecond); err != nil { // it could be a month
		return "", err
	}
	approver, isInTime, err := ponos.Wait[string](ctx, job, "approval", 3*24*time.Hour)
	if err != nil {
		return "", err
	}
	if !isInTime {
		return "nobody has approved", nil
	}
	return fmt.Sprintf("shipped: %s, approved by %s", receipt, approver), nil
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "orders", ponos.JSON[string]())
	check(err)
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[string]{"order": order}, ponos.Defaults("order", ponos.Workflow()))
	check(err)
	defer worker.Close()

	task, err := pool.Enqueue(ctx, "order", "a pen", ponos.TaskID("order-7"))
	check(err)
	found, err := pool.Task(task.ID()) // in any process
	check(err)
	check(ponos.Signal(ctx, found, "approval", "ann"))
	result, err := task.Result(ctx)
	check(err)
	fmt.Println(result)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
