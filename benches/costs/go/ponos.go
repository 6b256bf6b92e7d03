package main

import (
	"bytes"

	ponos "github.com/ponos-dev/ponos-go"
)

func open(url, call string) func(key string) {
	value := bytes.Repeat([]byte("v"), 100)
	if call == "ring" {
		store := must(must(ponos.JoinRing(ctx, url)).Store(ctx, "bench"))
		return func(key string) { must(store.Set(ctx, key, value)) }
	}
	client := must(ponos.Open(ctx, url))
	switch call {
	case "set":
		board := must(client.Map(ctx, "bench"))
		return func(key string) { must(board.Set(ctx, key, value)) }
	case "publish":
		stream := must(client.Stream(ctx, "bench"))
		return func(string) { must(stream.Publish(ctx, "bench", value)) }
	case "trim":
		stream := must(client.Stream(ctx, "bench", ponos.MaxLen(1_000)))
		return func(string) { must(stream.Publish(ctx, "bench", value)) }
	default:
		pool := must(client.Pool(ctx, "bench"))
		return func(string) { must(pool.Enqueue(ctx, "bench", value)) }
	}
}
