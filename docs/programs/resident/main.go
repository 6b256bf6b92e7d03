package main

import (
	"context"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

func counter(ctx context.Context, job *ponos.Job[int]) (int, error) {
	total, err := job.Kept() // the state of an earlier run, on any worker
	if err != nil {
		return 0, err
	}
	// The loop ends when the resident is stopped, or moves.
	for amount, err := range job.Messages(ctx) {
		if err != nil {
			return 0, err
		}
		total += amount
		if err := job.Keep(total); err != nil {
			return 0, err
		}
		if job.Asks() {
			if err := job.Answer(total); err != nil {
				return 0, err
			}
		}
	}
	return total, nil
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "counters", ponos.JSON[int]())
	check(err)
	worker, err := pool.Work(ctx, map[string]ponos.TaskHandler[int]{"counter": counter})
	check(err)
	defer worker.Close()

	_, err = pool.Dispatch(ctx, "counter", "apples", 0)
	check(err)
	check(pool.Notify(ctx, "apples", 2))
	total, err := pool.Ask(ctx, "apples", 3, 20*time.Second)
	check(err)
	fmt.Println(total)
	check(pool.Stop(ctx, "apples"))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
