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
	shop := client.Scope("shop")
	orders, err := ponos.StreamOf(ctx, shop, "orders", ponos.Text())
	check(err)
	sold, err := ponos.MapOf(ctx, shop, "sold", ponos.JSON[int]())
	check(err)
	counting, err := orders.Sink(ctx, "counting")
	check(err)
	defer counting.Close()

	_, err = orders.Publish(ctx, "created", "pen")
	check(err)
	for event, err := range counting.Events(ctx) {
		check(err)
		if event.Kind == ponos.ItemEvent { // and not a gap
			step := ponos.NewStep(sold.Txn().Incr(event.Payload, 1))
			check(event.AckWith(ctx, step)) // acknowledged and counted, or neither
			break
		}
	}
	pens, _, err := sold.Get("pen")
	check(err)
	fmt.Println("sold:", pens)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
