// One caller's sets and gets in a ring of four peers in this process, with three copies: see peers/olric.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const (
	url      = "ring://127.0.0.1:0/bench?copies=3"
	peers    = 4
	keys     = 10_000
	measured = 2 * time.Second
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func joinAll() []*ponos.Ring {
	all := []*ponos.Ring{must(ponos.JoinRing(ctx, url))}
	for range peers - 1 {
		all = append(all, must(ponos.JoinRingWith(ctx, url, ponos.JoinOptions{Peers: []string{all[0].Address()}})))
	}
	for _, peer := range all {
		for status := must(peer.Status(ctx)); !status.Ready || len(status.Members) < peers; status = must(peer.Status(ctx)) {
			time.Sleep(100 * time.Millisecond)
		}
	}
	return all
}

func repeat(bench string, call func(key string)) {
	count, start := 0, time.Now()
	for ; time.Since(start) < measured; count++ {
		call(fmt.Sprintf("key-%d", count*31%keys))
	}
	const line = `{"bench": %q, "params": {"callers": 1, "copies": 3, "processes": 1}, "ops_per_s": %.0f}` + "\n"
	fmt.Printf(line, bench, float64(count)/time.Since(start).Seconds())
}

func main() {
	all := joinAll()
	store := must(all[0].Store(ctx, "bench"))
	value := bytes.Repeat([]byte("v"), 100)
	for number := range keys {
		must(store.Set(ctx, fmt.Sprintf("key-%d", number), value))
	}
	repeat("set", func(key string) { must(store.Set(ctx, key, value)) })
	repeat("get", func(key string) {
		if _, found, err := store.Get(ctx, key); !found {
			log.Fatal(key, " is missing: ", err)
		}
	})
	for _, peer := range all {
		peer.Quit(ctx)
	}
}
