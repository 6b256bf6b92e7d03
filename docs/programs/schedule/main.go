package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func report(ctx context.Context, job *ponos.Job[string]) (string, error) {
	subject, err := job.Payload()
	return "report of " + subject, err
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "reports", ponos.Text())
	check(err)
	// The name of the schedule, the kind of its tasks, and their payload.
	check(pool.Schedule(ctx, "nightly", "report", "sales", ponos.Cron("30 3 * * *"), ponos.Zone("Europe/Berlin")))
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[string]{"report": report})
	check(err)
	defer worker.Close()

	task, err := pool.Trigger(ctx, "nightly") // one extra run, now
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
