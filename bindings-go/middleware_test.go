package ponos

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestTheFirstMiddlewareIsTheOutermost(t *testing.T) {
	ctx, seen := background(t, time.Minute), ""
	called := func(name string) Middleware[string] {
		return Middleware[string]{
			Enqueue: func(ctx context.Context, request EnqueueRequest[string], next EnqueueNext) error {
				seen += name + " "
				return next(ctx, request.Options...)
			},
			Handler: func(next TaskHandler[string]) TaskHandler[string] {
				return func(ctx context.Context, job *Job[string]) (string, error) {
					result, err := next(ctx, job)
					return name + "(" + result + ")", err
				}
			},
		}
	}
	plain := ok(PoolOf(ctx, open(t), "p", Text()))
	pool := plain.With(called("outer")).With(Middleware[string]{}).With(called("inner"))
	echo := func(_ context.Context, job *Job[string]) (string, error) { return job.Payload() }
	defer ok(pool.Work(ctx, map[string]TaskHandler[string]{"echo": echo})).Close()
	equal(t, ok(ok(pool.Enqueue(ctx, "echo", "x")).Result(ctx)), "outer(inner(x))")
	ok(plain.Enqueue(ctx, "echo", "y"))
	equal(t, seen, "outer inner ")
	equal(t, pool.Codec(), "text")
}

func TestMiddlewareChangesTheOptionsOfEveryCallThatAddsTasks(t *testing.T) {
	ctx, seen := background(t, time.Minute), make(chan string, 6)
	pool := ok(PoolOf(ctx, open(t), "p", Text())).With(Middleware[string]{
		Enqueue: func(ctx context.Context, request EnqueueRequest[string], next EnqueueNext) error {
			seen <- fmt.Sprint(request.Payloads)
			return next(ctx, append(request.Options, Key("for "+request.Kind))...)
		},
	})
	defer ok(pool.Work(ctx, map[string]TaskHandler[string]{
		"key":    func(_ context.Context, job *Job[string]) (string, error) { return job.Key(), nil },
		"parent": func(ctx context.Context, job *Job[string]) (string, error) { return job.Enqueue(ctx, "key", "6") },
	})).Close()
	for _, id := range []string{
		ok(pool.Enqueue(ctx, "key", "1", Key("replaced"))).ID(),
		ok(pool.EnqueueMany(ctx, "key", []string{"2", "3"})).Tasks[1],
		ok(pool.EnqueueBatch(ctx, "key", []string{"4"}, "key", "")).Tasks[0],
		ok(pool.EnqueueBatchWith(ctx, "key", []string{"with"}, "key", "", ThenPriority(1))).Tasks[0],
		ok(ok(pool.Enqueue(ctx, "parent", "5")).Result(ctx)),
	} {
		equal(t, ok(ok(pool.Task(id)).Result(ctx)), "for key")
	}
	equal(t, <-seen+<-seen+<-seen+<-seen+<-seen+<-seen, "[1][2 3][4][with][5][6]")
}

func TestATaskThatMiddlewareRefusesOrForgetsIsAnErrorForTheCaller(t *testing.T) {
	ctx, refusal := background(t, time.Minute), errors.New("not now")
	pool := ok(PoolOf(ctx, open(t), "p", Text())).With(Middleware[string]{
		Enqueue: func(_ context.Context, request EnqueueRequest[string], _ EnqueueNext) error {
			return map[string]error{"refused": refusal}[request.Kind]
		},
	})
	_, err := pool.Enqueue(ctx, "refused", "")
	equal(t, err, refusal)
	_, err = pool.Enqueue(ctx, "forgotten", "")
	equal(t, errors.Is(err, ErrInvalid), true)
	equal(t, len(ok(pool.Counts(ctx))), 0)
}
