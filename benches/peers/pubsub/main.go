// Pub/sub of core NATS or Redis, with the subscribers in two other processes: pubsub nats|redis ADDRESS.
package main

import (
	"log"
	"os"
	"time"

	"ponos-bench/measure"
)

const (
	subscribers = 4
	// A subscriber acknowledges each window, and the publisher is a few windows ahead at most, so that nothing is dropped.
	window   = 1_000
	ahead    = 4
	duration = 2 * time.Second
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	system, address := os.Args[1], os.Args[2]
	if len(os.Args) > 3 {
		for range subscribers / 2 {
			acknowledge(connect(system, address), "load", window)
		}
		acknowledge(connect(system, address), os.Args[3], 1)
		must(measure.Serve())
		return
	}
	time.AfterFunc(time.Minute, func() { log.Fatal("messages were lost") })
	for _, topic := range []string{"lone", "unused"} {
		stop, err := measure.Spawn(system, address, topic)
		must(err)
		defer stop()
	}
	client, acks := connect(system, address), make(chan struct{}, subscribers*(ahead+1))
	must(client.subscribe("acks", func() { acks <- struct{}{} }))
	reporter := measure.NewReporter(os.Stdout)
	must(reporter.Report(deliveries(client, acks)))
	must(reporter.Report(roundTrips(client, acks)))
}

func acknowledge(client broker, topic string, every int) {
	count := 0
	must(client.subscribe(topic, func() {
		if count++; count%every == 0 {
			must(client.publish("acks", 1))
		}
	}))
}

func deliveries(client broker, acks <-chan struct{}) measure.Sample {
	start, expected, got := time.Now(), 0, 0
	for time.Since(start) < duration {
		must(client.publish("load", window))
		for expected += subscribers; got+subscribers*ahead < expected; got++ {
			<-acks
		}
	}
	for range expected - got {
		<-acks
	}
	return measure.Sample{Bench: "deliveries", Ops: float64(expected*window) / time.Since(start).Seconds()}
}

func roundTrips(client broker, acks <-chan struct{}) measure.Sample {
	var times []time.Duration
	for range 1_000 {
		time.Sleep(2 * time.Millisecond)
		start := time.Now()
		must(client.publish("lone", 1))
		<-acks
		times = append(times, time.Since(start))
	}
	return measure.Sample{Bench: "round_trip", P50: measure.Percentile(times, 0.5), P99: measure.Percentile(times, 0.99)}
}
