// The kinds of the role "durable" that test_shapes.py describes.

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

type declinedError struct{ Code int }

func (e *declinedError) Error() string { return fmt.Sprint("declined with ", e.Code) }

func act(ctx context.Context, job *ponos.Job[any], name, effect string) error {
	_, err := ponos.Once(ctx, job, name, func(context.Context) (string, error) {
		fmt.Println("effect", job.Kind(), effect)
		return effect, nil
	})
	return err
}

func waitFor(ctx context.Context, job *ponos.Job[any], name string) error {
	_, _, err := job.Wait(ctx, name, ponos.SignalOptions{})
	return err
}

func pause(ctx context.Context, job *ponos.Job[any]) error {
	fmt.Println("pause", job.Kind())
	return waitFor(ctx, job, "go")
}

func inBranch(run func() error) <-chan error {
	end := make(chan error, 1)
	go func() { end <- run() }()
	return end
}

func caught(ctx context.Context, job *ponos.Job[any]) (any, error) {
	_, err := ponos.Once(ctx, job, "card", func(context.Context) (string, error) {
		fmt.Println("effect", job.Kind(), "card")
		return "", &declinedError{Code: 51}
	})
	var declined *declinedError
	if !errors.As(err, &declined) {
		return "card", err
	}
	if err := act(ctx, job, "wallet", "wallet"); err != nil {
		return nil, err
	}
	return "wallet", pause(ctx, job)
}

func order(ctx context.Context, job *ponos.Job[any]) (any, error) {
	arrivals := make(chan string, 3)
	arrive := func(name string) <-chan error {
		return inBranch(func() error {
			if err := waitFor(ctx, job, "signal-"+name); err != nil {
				return err
			}
			arrivals <- name
			return act(ctx, job, name, name)
		})
	}
	ann, bob, eve := arrive("ann"), arrive("bob"), arrive("eve")
	if err := errors.Join(<-ann, <-bob, <-eve); err != nil {
		return nil, err
	}
	names := []string{<-arrivals, <-arrivals, <-arrivals}
	for at, name := range names {
		err := act(ctx, job, fmt.Sprint("pay-", at), "pay "+name)
		if err == nil && at == 0 {
			err = pause(ctx, job)
		}
		if err != nil {
			return nil, err
		}
	}
	return strings.Join(names, " "), nil
}

func race(ctx context.Context, job *ponos.Job[any]) (any, error) {
	deadline := inBranch(func() error { return job.Sleep(ctx, "deadline", 50*time.Millisecond) })
	paid := inBranch(func() error { return waitFor(ctx, job, "paid") })
	var way string
	var err error
	select {
	case err = <-paid:
		way = "ship"
	case err = <-deadline:
		way = "refund"
	}
	if err != nil {
		return nil, err
	}
	if err := act(ctx, job, way, way); err != nil {
		return nil, err
	}
	return way, pause(ctx, job)
}

func enqueue(ctx context.Context, job *ponos.Job[any]) (any, error) {
	if _, err := job.Enqueue(ctx, "mail", "welcome"); err != nil {
		return nil, err
	}
	return "added", pause(ctx, job)
}

func beside(ctx context.Context, job *ponos.Job[any]) (any, error) {
	approval := inBranch(func() error { return waitFor(ctx, job, "approval") })
	time.Sleep(500 * time.Millisecond)
	if err := act(ctx, job, "ask", "ask"); err != nil {
		return nil, err
	}
	return "approved", <-approval
}

func stopped(ctx context.Context, job *ponos.Job[any]) (any, error) {
	_, err := ponos.Once(ctx, job, "first", func(context.Context) (string, error) {
		fmt.Println("effect", job.Kind(), "first")
		for job.StopReason() == "" {
			time.Sleep(10 * time.Millisecond)
		}
		return "first", nil
	})
	if err != nil {
		return nil, err
	}
	return "second", act(ctx, job, "second", "second")
}
