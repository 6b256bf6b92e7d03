package main

import (
	"context"
	"fmt"
	"log"
	"os/signal"
	"syscall"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

func export(ctx context.Context, job *ponos.Job[string]) (string, error) {
	fmt.Println("started")
	time.Sleep(time.Second)
	fmt.Println("finished")
	return "", nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	client, err := ponos.Open(ctx, "memory://")
	check(err)
	defer client.Close()
	pool, err := ponos.PoolOf(ctx, client, "exports", ponos.Text())
	check(err)
	_, err = pool.Enqueue(ctx, "export", "sales")
	check(err)

	// The end of ctx drains the worker. The contexts of its handlers end only after the grace.
	handlers := map[string]ponos.TaskHandler[string]{"export": export}
	worker, err := pool.Work(ctx, handlers, ponos.Grace(25*time.Second))
	check(err)
	check(worker.Wait())
	fmt.Println("drained")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
