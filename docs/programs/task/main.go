package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

func send(ctx context.Context, job *ponos.Job[string]) (string, error) {
	to, err := job.Payload()
	if err != nil {
		return "", err
	}
	if job.Attempt() == 1 {
		return "", errors.New("the mail server is busy") // the task is retried
	}
	return fmt.Sprintf("sent to %s, attempt %d", to, job.Attempt()), nil
}

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "mails", ponos.JSON[string]())
	check(err)
	handlers := map[string]ponos.TaskHandler[string]{"send": send}
	worker, err := pool.Work(ctx, handlers, ponos.Concurrency(8))
	check(err)
	defer worker.Close()

	task, err := pool.Enqueue(ctx, "send", "ann", ponos.Retries(3), ponos.RetryAfter(100*time.Millisecond))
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
