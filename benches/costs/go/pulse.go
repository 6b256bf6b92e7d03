package main

import (
	"strings"

	"github.com/redis/go-redis/v9"
	"goa.design/pulse/rmap"
	"goa.design/pulse/streaming"
)

func open(url, call string) func(key string) {
	value := strings.Repeat("v", 100)
	client := redis.NewClient(must(redis.ParseURL(url)))
	if call == "set" {
		board := must(rmap.Join(ctx, "bench", client))
		return func(key string) { must(board.Set(ctx, key, value)) }
	}
	stream := must(streaming.NewStream("bench", client))
	payload := []byte(value)
	return func(string) { must(stream.Add(ctx, "bench", payload)) }
}
