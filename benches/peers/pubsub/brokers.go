package main

import (
	"context"

	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"

	"ponos-bench/measure"
)

var payload = measure.Payload(0)

// broker is one client of a server.
type broker interface {
	// publish sends a batch of messages in the fastest way of the client.
	publish(topic string, count int) error
	// subscribe returns when the server knows the subscription.
	subscribe(topic string, receive func()) error
}

func connect(system, address string) broker {
	if system == "redis" {
		return redisBroker{redis.NewClient(&redis.Options{Addr: address})}
	}
	connection, err := nats.Connect(address)
	must(err)
	return natsBroker{connection}
}

type natsBroker struct{ *nats.Conn }

func (b natsBroker) publish(topic string, count int) error {
	for range count {
		if err := b.Publish(topic, payload); err != nil {
			return err
		}
	}
	return nil
}

func (b natsBroker) subscribe(topic string, receive func()) error {
	if _, err := b.Subscribe(topic, func(*nats.Msg) { receive() }); err != nil {
		return err
	}
	return b.Flush()
}

type redisBroker struct{ *redis.Client }

func (b redisBroker) publish(topic string, count int) error {
	ctx, pipeline := context.Background(), b.Pipeline()
	for range count {
		pipeline.Publish(ctx, topic, payload)
	}
	_, err := pipeline.Exec(ctx)
	return err
}

func (b redisBroker) subscribe(topic string, receive func()) error {
	ctx := context.Background()
	subscription := b.Subscribe(ctx, topic)
	if _, err := subscription.Receive(ctx); err != nil {
		return err
	}
	go func() {
		for {
			_, err := subscription.ReceiveMessage(ctx)
			must(err)
			receive()
		}
	}()
	return nil
}
