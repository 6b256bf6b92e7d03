package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func main() {
	ctx := context.Background()
	ring, err := ponos.JoinRing(ctx, "ring://127.0.0.1:0")
	check(err)
	defer ring.Quit(ctx)
	events, err := ponos.PubSubOf(ctx, ring, "events", ponos.Text())
	check(err)
	orders, err := events.Subscribe(ctx, "orders.*.created", ponos.SubscribeOptions{})
	check(err)
	defer orders.Close()

	_, err = events.Publish(ctx, "orders.eu.created", "order-7")
	check(err)
	for event, err := range orders.Events(ctx) {
		check(err)
		if event.Kind == ponos.TopicGap {
			fmt.Println("messages may be missing: load the current state again")
			continue
		}
		fmt.Println(event.Topic, event.Payload)
		break
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
