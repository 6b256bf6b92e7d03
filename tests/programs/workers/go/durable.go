// The role "durable", for the tables of tests/system/durable_functions. test_steps.py and test_shapes.py describe its tasks.

package main

import (
	"context"
	"errors"
	"fmt"

	ponos "github.com/ponos-dev/ponos-go"
)

type stepCase struct {
	Name     string
	Retries  *int
	Failures int
	Error    string
	IsFenced bool `json:"is_fenced"`
	Result   *string
}

func step(ctx context.Context, given stepCase, job *ponos.Job[any]) ([]string, error) {
	calls := 0
	run := func(context.Context) (any, error) {
		calls++
		switch {
		case calls <= given.Failures && given.IsFenced:
			return nil, &ponos.Error{Kind: ponos.ErrFenced, Message: given.Error}
		case calls <= given.Failures:
			return nil, errors.New(given.Error)
		case given.Result == nil:
			return make(chan int), nil
		}
		return *given.Result, nil
	}
	var value any
	var err error
	if given.Retries == nil {
		value, err = ponos.Once(ctx, job, given.Name, run)
	} else {
		value, err = ponos.OnceRetried(ctx, job, given.Name, *given.Retries, run)
	}
	var ofPonos *ponos.Error
	switch {
	case errors.As(err, &ofPonos):
		return []string{fmt.Sprint(calls), string(ofPonos.Kind), err.Error()}, nil
	case err != nil:
		return []string{fmt.Sprint(calls), "own error", err.Error()}, nil
	}
	return []string{fmt.Sprint(calls), "value", fmt.Sprint(value)}, nil
}

func runDurable(ctx context.Context, url string) {
	client := must(ponos.Open(ctx, url))
	pool := must(ponos.PoolOf(ctx, client, "tables", ponos.JSON[any]()))
	worker := must(pool.Work(ctx, map[string]ponos.TaskHandler[any]{
		"step":    ponos.TaskKind[stepCase, []string]{Name: "step"}.Handler(step),
		"caught":  caught,
		"order":   order,
		"race":    race,
		"enqueue": enqueue,
		"beside":  beside,
		"stopped": stopped,
	}, ponos.Concurrency(4)))
	defer client.Close()
	defer worker.Close()
	fmt.Println("ready")
	select {}
}
