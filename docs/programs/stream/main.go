package main

import (
	"context"
	"errors"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func main() {
	ctx, billed := context.WithCancel(context.Background())
	defer billed()
	bill := func(_ context.Context, order ponos.Delivery[string]) error {
		if order.Err != nil { // the codec cannot read the payload
			return order.Err
		}
		if order.Count == 1 {
			return errors.New("the bank is busy") // the event is delivered again
		}
		fmt.Printf("billed %s, delivery %d\n", order.Payload, order.Count)
		billed()
		return nil
	}

	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	orders, err := ponos.StreamOf(ctx, client, "orders", ponos.Text())
	check(err)
	billing, err := orders.Serve(ctx, "billing", bill, ponos.MaxDeliver(5), ponos.DeadLetter("failed"))
	check(err)

	_, err = orders.Publish(context.Background(), "created.eu", "order-7")
	check(err)
	check(billing.Wait()) // until ctx is done
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
