//go:build ponos

package main

import (
	"context"

	ponos "github.com/ponos-dev/ponos-go"
)

// connect opens a pool of Ponos, with its default settings.
func connect(address, name string) (queue, error) {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "redis://"+address)
	if err != nil {
		return queue{}, err
	}
	pool, err := client.Pool(ctx, name)
	enqueue := func(payload []byte) error {
		_, err := pool.Enqueue(ctx, "work", payload)
		return err
	}
	work := func(concurrency int, handler func([]byte) error) error {
		run := func(_ context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
			payload, err := job.Payload()
			if err != nil {
				return nil, err
			}
			return nil, handler(payload)
		}
		_, err := pool.Work(ctx, map[string]ponos.TaskHandler[[]byte]{"work": run}, ponos.Concurrency(concurrency))
		return err
	}
	return queue{enqueue, work}, err
}
