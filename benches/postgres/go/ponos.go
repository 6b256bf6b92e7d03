//go:build ponos

package main

import (
	"context"
	"encoding/json"

	ponos "github.com/ponos-dev/ponos-go"
)

// connect opens a pool of Ponos, with its default settings.
func connect(url string) (queue, error) {
	ctx := context.Background()
	client, err := ponos.Open(ctx, url)
	if err != nil {
		return queue{}, err
	}
	pool, err := client.Pool(ctx, "bench")
	encode := func(one task) []byte {
		payload, err := json.Marshal(one)
		check(err)
		return payload
	}
	enqueue := func(one task) error {
		_, err := pool.Enqueue(ctx, "work", encode(one))
		return err
	}
	enqueueMany := func(many []task) error {
		var payloads [][]byte
		for _, one := range many {
			payloads = append(payloads, encode(one))
		}
		_, err := pool.EnqueueMany(ctx, "work", payloads)
		return err
	}
	work := func(concurrency int, handler func(task)) error {
		run := func(_ context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
			var one task
			payload, err := job.Payload()
			check(err)
			check(json.Unmarshal(payload, &one))
			handler(one)
			return nil, nil
		}
		_, err := pool.Work(ctx, map[string]ponos.TaskHandler[[]byte]{"work": run}, ponos.Concurrency(concurrency))
		return err
	}
	return queue{enqueue, enqueueMany, work, func() { check(client.Close()) }}, err
}
