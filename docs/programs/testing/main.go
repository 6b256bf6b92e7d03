package main

import (
	"context"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const day = 24 * time.Hour

func trial(ctx context.Context, job *ponos.Job[string]) (string, error) {
	if err := job.Sleep(ctx, "trial", 30*day); err != nil {
		return "", err
	}
	user, err := job.Payload()
	return "the trial of " + user + " has ended", err
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://?clock=test")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "trials", ponos.Text())
	check(err)
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[string]{"trial": trial})
	check(err)
	defer worker.Close()

	task, err := pool.Enqueue(ctx, "trial", "ann")
	check(err)
	check(client.Advance(ctx, 30*day+time.Hour)) // returns at once
	result, err := task.Result(ctx)
	check(err)
	fmt.Println(result)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
