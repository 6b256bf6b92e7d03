// The sets of 1 and 32 callers, how soon many copies show a set, the publishes of 32 callers, and typed reads: see peers/pulse/copies.go.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const measured = 2 * time.Second

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// repeat has each caller make one call after the other, and prints their rate and median time.
func repeat(bench, params string, callers int, call func(number int)) {
	taken, start := make([][]time.Duration, callers), time.Now()
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for before := time.Now(); before.Sub(start) < measured; before = time.Now() {
				call(len(taken[caller]))
				taken[caller] = append(taken[caller], time.Since(before))
			}
		})
	}
	all.Wait()
	elapsed, times := time.Since(start), slices.Concat(taken...)
	slices.Sort(times)
	rate, median := float64(len(times))/elapsed.Seconds(), times[len(times)/2].Seconds()*1e6
	fmt.Printf(`{"bench": %q, "params": {%s}, "ops_per_s": %.0f, "p50_us": %.1f}`+"\n", bench, params, rate, median)
}

func value(number int) []byte { return fmt.Appendf(nil, "%0100d", number) }

func sets(client *ponos.Client, callers int) {
	board := must(client.Map(ctx, fmt.Sprintf("sets%d", callers)))
	repeat("set", fmt.Sprintf(`"callers": %d`, callers), callers, func(number int) {
		must(board.Set(ctx, fmt.Sprintf("key-%d", number*31%1000), value(number)))
	})
}

func copies(client *ponos.Client, url string, count int) {
	name, seen := fmt.Sprintf("copies%d", count), make(chan []byte, count)
	for range count {
		reader := must(ponos.Open(ctx, url))
		defer reader.Close()
		changes := must(reader.Map(ctx, name)).Watch(ctx, "", nil)
		go func() {
			for change, err := range changes {
				if err == nil && change.Kind == ponos.EventSet {
					seen <- change.Value
				}
			}
		}()
	}
	board := must(client.Map(ctx, name))
	repeat("copies", fmt.Sprintf(`"copies": %d`, count), 1, func(number int) {
		written := value(number)
		must(board.Set(ctx, "key", written))
		for range count {
			if !bytes.Equal(<-seen, written) {
				log.Fatal("a copy shows another value")
			}
		}
	})
}

func publishes(client *ponos.Client) {
	stream := must(client.Stream(ctx, "events"))
	payload := value(0)
	repeat("publish", `"callers": 32`, 32, func(int) { must(stream.Publish(ctx, "bench", payload)) })
}

// typedGets reads unchanged keys as strings, which is what Pulse's Get returns.
func typedGets(client *ponos.Client) {
	const passes = 10_000
	board := must(ponos.MapOf(ctx, client, "gets", ponos.Text()))
	var keys []string
	for _, number := range rand.Perm(1_000) {
		key := fmt.Sprintf("key-%d", number)
		must(board.Set(ctx, key, string(value(number))))
		keys = append(keys, key)
	}
	start := time.Now()
	for range passes {
		for _, key := range keys {
			if _, found, err := board.Get(key); !must(found, err) {
				log.Fatal("a key is missing")
			}
		}
	}
	nanoseconds := float64(time.Since(start)) / float64(passes*len(keys))
	fmt.Printf(`{"bench": "typed_get", "params": {}, "ns_per_op": %.1f}`+"\n", nanoseconds)
}

func main() {
	url := os.Args[1]
	client := must(ponos.Open(ctx, url))
	defer client.Close()
	sets(client, 1)
	sets(client, 32)
	copies(client, url, 8)
	copies(client, url, 32)
	publishes(client)
	typedGets(client)
}
