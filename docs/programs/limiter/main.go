package main

import (
	"context"
	"fmt"
	"log"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

func main() {
	ctx := context.Background()
	ring, err := ponos.JoinRing(ctx, "ring://127.0.0.1:0")
	check(err)
	defer ring.Quit(ctx)
	logins, err := ring.Limiter(ctx, "logins", 2, time.Hour, ponos.LimiterOptions{}) // two an hour, for each key
	check(err)
	for range 3 {
		decision, err := logins.Take(ctx, "ann", ponos.TakeOptions{})
		check(err)
		if decision.Allowed {
			fmt.Println("allowed")
		} else {
			fmt.Println("refused")
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
