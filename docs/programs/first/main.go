package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	client, err := ponos.Open(ctx, "memory://") // or sqlite://ponos.db, or redis://host:6379
	if err != nil {
		return err
	}
	defer client.Close()
	prices, err := ponos.MapOf(ctx, client, "prices", ponos.JSON[int]())
	if err != nil {
		return err
	}
	if _, err := prices.Set(ctx, "btc", 64_000); err != nil {
		return err
	}
	btc, _, _ := prices.Get("btc") // the local copy: no round trip
	fmt.Println("btc", btc)

	type order struct {
		ID int `json:"id"`
	}
	orders, err := ponos.StreamOf(ctx, client, "orders", ponos.JSON[order]())
	if err != nil {
		return err
	}
	billed := make(chan bool, 1)
	bill := func(ctx context.Context, event ponos.Delivery[order]) error {
		if event.Err != nil { // the payload is no order
			return event.Err
		}
		fmt.Println("bill", event.Payload.ID) // nil acknowledges it; after an error it is delivered again
		select {
		case billed <- true:
		default: // an earlier one was enough
		}
		return nil
	}
	billing, err := orders.Serve(ctx, "billing", bill)
	if err != nil {
		return err
	}
	if _, err := orders.Publish(ctx, "created", order{7}); err != nil {
		return err
	}
	<-billed
	if err := billing.Close(); err != nil {
		return err
	}

	mails, err := ponos.PoolOf(ctx, client, "mails", ponos.Text())
	if err != nil {
		return err
	}
	send := func(ctx context.Context, job *ponos.Job[string]) (string, error) {
		to, err := job.Payload()
		return "sent to " + to, err // the result of the task; after an error it is retried
	}
	worker, err := mails.Work(ctx, map[string]ponos.TaskHandler[string]{"send": send})
	if err != nil {
		return err
	}
	task, err := mails.Enqueue(ctx, "send", "ann", ponos.Retries(3))
	if err != nil {
		return err
	}
	result, err := task.Result(ctx)
	if err != nil {
		return err
	}
	fmt.Println(result)
	return worker.Close()
}
