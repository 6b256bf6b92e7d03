// A codec for bytes gets the JSON of typed steps, and each of its errors fails the call.
package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"sync/atomic"

	ponos "github.com/ponos-dev/ponos-go"
)

var hasKey, hasSeenCard atomic.Bool

type cipher struct{}

func (cipher) Name() string { return "cipher" }

func (c cipher) Encode(data []byte) ([]byte, error) {
	if bytes.Contains(data, []byte("4242")) {
		hasSeenCard.Store(true)
	}
	return c.Decode(data)
}

func (cipher) Decode(data []byte) ([]byte, error) {
	if !hasKey.Load() {
		return nil, errors.New("the key is out of reach")
	}
	flipped := bytes.Clone(data)
	for at := range flipped {
		flipped[at] ^= 0xa5
	}
	return flipped, nil
}

type card struct{ Number string }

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
	pool := must(ponos.PoolOf[[]byte](ctx, client, "orders", cipher{}))
	hasKey.Store(true)
	task := must(pool.Enqueue(ctx, "order", []byte("a pen"), ponos.Retries(0)))
	hasKey.Store(false)
	if ponos.Signal(ctx, task, "card", card{"1111"}) == nil {
		panic("a signal is stored without the cipher")
	}
	hasKey.Store(true)
	must(pool.Work(ctx, map[string]ponos.TaskHandler[[]byte]{
		"order": func(ctx context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
			paid, err := ponos.Once(ctx, job, "charge", func(context.Context) (card, error) { return card{"4242"}, nil })
			if err == nil && !hasSeenCard.Load() {
				err = errors.New("a step is stored without the cipher")
			}
			return []byte(paid.Number), err
		},
	}))
	if result := must(task.Result(ctx)); string(result) != "4242" {
		panic(string(result))
	}
}
