package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func main() {
	ctx := context.Background()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	stock, err := ponos.MapOf(ctx, client, "stock", ponos.JSON[int]())
	check(err)
	changes := stock.Watch(ctx, "pen*", nil)

	_, err = stock.Set(ctx, "pen", 10)
	check(err)
	_, err = stock.Incr(ctx, "pen", -1, ponos.AtLeast(0)) // atomic, and never below zero
	check(err)
	pens, _, err := stock.Get("pen") // the local copy: no round trip
	check(err)
	fmt.Println("pens in stock:", pens)

	for change, err := range changes { // the changes of all processes, in order
		check(err)
		if change.Kind == ponos.EventSet {
			fmt.Println(change.Key, "is now", change.Value)
			break
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
