//go:build asynq

package main

import (
	"context"
	"time"

	"github.com/hibiken/asynq"
)

// checkInterval is how often an idle worker looks for tasks. With the default of a second, waits would show only that.
const checkInterval = 10 * time.Millisecond

// connect opens a queue of asynq.
func connect(address, name string) (queue, error) {
	redis := asynq.RedisClientOpt{Addr: address}
	client := asynq.NewClient(redis)
	enqueue := func(payload []byte) error {
		_, err := client.Enqueue(asynq.NewTask("work", payload), asynq.Queue(name))
		return err
	}
	work := func(concurrency int, handler func([]byte) error) error {
		config := asynq.Config{Concurrency: concurrency, Queues: map[string]int{name: 1}, TaskCheckInterval: checkInterval, LogLevel: asynq.ErrorLevel}
		run := func(_ context.Context, task *asynq.Task) error { return handler(task.Payload()) }
		return asynq.NewServer(redis, config).Start(asynq.HandlerFunc(run))
	}
	return queue{enqueue, work}, client.Ping()
}
