package ponos

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"
)

type durableReceipt struct{ Number int64 }

var squaring = TaskKind[int, durableReceipt]{Name: "square"}

// durably starts a task of a handler, on a worker with room for one task.
func durably[R any](t *testing.T, run func(context.Context, *Pool[any], *Job[any]) (R, error), all ...Middleware[any]) *Task[R] {
	t.Helper()
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	for _, middleware := range all {
		pool = pool.With(middleware)
	}
	kind := TaskKind[int, R]{Name: "parent"}
	parent := func(ctx context.Context, _ int, job *Job[any]) (R, error) { return run(ctx, pool, job) }
	square := func(_ context.Context, n int, _ *Job[any]) (durableReceipt, error) {
		return durableReceipt{int64(n * n)}, nil
	}
	handlers := map[string]TaskHandler[any]{kind.Name: kind.Handler(parent), squaring.Name: squaring.Handler(square)}
	ok(pool.Work(ctx, handlers, Concurrency(1), Defaults(kind.Name, KeepCheckpoints())))
	return ok(kind.Enqueue(ctx, pool, 0, Retries(2), RetryAfter(time.Millisecond)))
}

func TestOnceGivesEachRunTheSameValue(t *testing.T) {
	quiet(t)
	var calls atomic.Int32
	seen := make(chan string, 2)
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (any, error) {
		untyped := ok(job.Once(ctx, "untyped", func() (any, error) { return durableReceipt{7}, nil }))
		typed := ok(Once(ctx, job, "typed", func(context.Context) (durableReceipt, error) { return durableReceipt{1<<53 + 1}, nil }))
		ok(Once(ctx, job, "nothing", func(context.Context) (struct{}, error) { calls.Add(1); return struct{}{}, nil }))
		seen <- fmt.Sprint(untyped, typed)
		if job.Attempt() == 1 {
			return nil, errors.New("the mail server is down")
		}
		return nil, nil
	})
	ok(task.ResultWithin(t.Context(), time.Minute))
	equal(t, <-seen, "map[Number:7] {9007199254740993}")
	equal(t, <-seen, "map[Number:7] {9007199254740993}")
	equal(t, calls.Load(), 1)
	same(t, ok(task.Checkpoints(t.Context()))[2].Value, "")
}

func TestOnceTakesAnyTypeInAPoolOfBytes(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p"))
	ok(pool.Work(ctx, map[string]TaskHandler[[]byte]{"a": func(ctx context.Context, job *Job[[]byte]) ([]byte, error) {
		check(t, job.Remember(ctx, "old", []byte("raw")))
		old := ok(job.Once(ctx, "old", func() ([]byte, error) { return nil, errors.New("it runs again") }))
		none := ok(job.Once(ctx, "none", func() ([]byte, error) { return nil, nil }))
		number := ok(Once(ctx, job, "number", func(context.Context) (int, error) { return 7, nil }))
		return fmt.Appendf(nil, "%s %d %d", old, len(none), number), nil
	}}))
	same(t, ok(ok(pool.Enqueue(ctx, "a", nil, Retries(0))).Result(ctx)), "raw 0 7")
}

func TestAResultThatCannotBeEncodedRunsAgainOnlyIfItIsForgotten(t *testing.T) {
	quiet(t)
	var calls atomic.Int32
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (float64, error) {
		return Once(ctx, job, "measure", func(context.Context) (float64, error) { calls.Add(1); return math.NaN(), nil })
	})
	ctx := background(t, time.Minute)
	callsAtEnd := func() int32 {
		_, err := task.Result(ctx)
		contains(t, fails(t, err, ErrConflict, false).Message, "cannot be stored")
		return calls.Load()
	}
	equal(t, callsAtEnd(), 1)
	check(t, task.Resume(ctx))
	equal(t, callsAtEnd(), 1)
	check(t, task.ResumeForgetting(ctx, ResumeOptions{Forget: []string{"measure"}}))
	equal(t, callsAtEnd(), 2)
}

func TestOnceRetriedStoresTheLastError(t *testing.T) {
	var calls atomic.Int32
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (string, error) {
		_, err := OnceRetried(ctx, job, "ship", 2, func(context.Context) (int, error) { return 0, fmt.Errorf("jam %d", calls.Add(1)) })
		if errors.Is(err, ErrConflict) {
			return err.Error(), nil
		}
		return "", err
	})
	contains(t, ok(task.ResultWithin(t.Context(), time.Minute)), "jam 3")
	equal(t, calls.Load(), 3)
}

func TestASuspendedHandlerIsToldSoAndCannotCompensate(t *testing.T) {
	if ranInOwnProcess(t) {
		return
	}
	told := quiet(t)
	var refunds atomic.Int32
	seen := make(chan error, 3)
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (durableReceipt, error) {
		// A panic that is recovered leaves no work open, which would prevent the suspension.
		func() {
			defer func() { recover() }()
			Once(ctx, job, "panics", func(context.Context) (int, error) { panic("no ink") })
		}()
		approval, _, err := Wait[durableReceipt](ctx, job, "approval", Forever)
		if err != nil {
			_, refused := Once(context.Background(), job, "refund", func(context.Context) (int32, error) { return refunds.Add(1), nil })
			canceled, cancel := context.WithCancel(context.Background())
			cancel()
			<-ctx.Done()
			seen <- refused
			seen <- job.Sleep(canceled, "nap", time.Hour)
			seen <- context.Cause(ctx)
		}
		return approval, err
	})
	for range cap(seen) {
		fails(t, <-seen, ErrSuspended, false)
	}
	check(t, Signal(t.Context(), task, "approval", durableReceipt{3}))
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), durableReceipt{3})
	equal(t, refunds.Load(), 0)
	equal(t, told.String(), "")
}

func TestGoroutinesCallTypedChildrenThroughMiddleware(t *testing.T) {
	if ranInOwnProcess(t) {
		return
	}
	told := quiet(t)
	marking := Middleware[any]{Handler: func(next TaskHandler[any]) TaskHandler[any] {
		return func(ctx context.Context, job *Job[any]) (any, error) {
			if job.Header("seen") == "" {
				return nil, job.GiveUp("it has passed no middleware")
			}
			return next(ctx, job)
		}
	}}
	marking.Enqueue = func(ctx context.Context, request EnqueueRequest[any], next EnqueueNext) error {
		return next(ctx, append(request.Options, TaskHeader("seen", "yes"))...)
	}
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (int64, error) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var sum atomic.Int64
		ends := make(chan error)
		for n := range 4 {
			go func() {
				square, err := squaring.Call(ctx, job, fmt.Sprint("square-", n), n)
				sum.Add(square.Number)
				ends <- err
			}()
		}
		var failure error
		for range 4 {
			if err := <-ends; err != nil {
				cancel()
				failure = err
				if !errors.Is(err, ErrSuspended) {
					t.Errorf("a call fails with %v", err)
				}
			}
		}
		return sum.Load(), failure
	}, marking)
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), 14)
	equal(t, told.String(), "")
}

func TestAHandlerThatWaitsForAResultLendsItsRoom(t *testing.T) {
	task := durably(t, func(ctx context.Context, pool *Pool[any], _ *Job[any]) (int64, error) {
		first := ok(ok(squaring.Enqueue(ctx, pool, 2)).Result(ctx))
		second := ok(ok(squaring.Enqueue(ctx, pool, 3)).ResultWithin(ctx, time.Minute))
		return first.Number + second.Number, nil
	})
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), 13)
}

type cardError struct {
	Code     string
	Response *http.Response
	Err      error
}

func (e *cardError) Error() string { return e.Code + ": " + e.Err.Error() }
func (e *cardError) Unwrap() error { return e.Err }

var errDeclined = errors.New("declined")

func TestACaughtErrorIsReplayedForIsAndAs(t *testing.T) {
	quiet(t)
	_, missing := os.Stat(t.TempDir() + "/absent")
	original := &cardError{"stolen", &http.Response{StatusCode: 402, Header: http.Header{"A": {"hunter2"}}}, errDeclined}
	thrown := fmt.Errorf("%w, %w, %w, %w", original, os.ErrDeadlineExceeded, missing, &Error{Kind: ErrLimited})
	var calls atomic.Int32
	caught := make(chan error, 2)
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (any, error) {
		_, err := job.Once(ctx, "card", func() (any, error) { calls.Add(1); return nil, thrown })
		caught <- err
		ok(job.Once(ctx, "wallet", func() (any, error) { return 1, nil }))
		if job.Attempt() == 1 {
			return nil, errors.New("the mail server is down")
		}
		return nil, nil
	})
	ok(task.ResultWithin(t.Context(), time.Minute))
	equal(t, calls.Load(), 1)
	equal(t, <-caught, thrown)
	replayed := <-caught
	equal(t, replayed.Error(), thrown.Error())
	for _, target := range []error{errDeclined, fs.ErrNotExist, fs.ErrExist, ErrLimited, ErrConflict, errGone} {
		equal(t, errors.Is(replayed, target), errors.Is(thrown, target))
	}
	var card *cardError
	var timed net.Error
	equal(t, errors.As(replayed, &card) && errors.As(replayed, &timed) && timed.Timeout(), true)
	equal(t, card.Error(), original.Error())
	equal(t, card.Response.StatusCode, 402)
	equal(t, len(card.Response.Header), 0)
	equal(t, restoreError(`{"python": {}}`, warnOfCopy), nil)
}

func TestOnlyTheFunctionWhoseErrorFailsTheHandlerRunsAgain(t *testing.T) {
	quiet(t)
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (bool, error) {
		pay := func() (any, error) {
			if job.Attempt() == 1 {
				return nil, errDeclined
			}
			return 1, nil
		}
		_, ofCard := job.Once(ctx, "card", pay)
		if _, err := job.Once(ctx, "wallet", pay); err != nil {
			ok(job.Once(ctx, "apologise", func() (any, error) { return 1, nil }))
			return false, fmt.Errorf("wallet: %w", err)
		}
		return errors.Is(ofCard, errDeclined), nil
	})
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), true)
}

func TestFunctionsAndTypedChildrenTimeOut(t *testing.T) {
	short := 5 * time.Millisecond
	task := durably(t, func(ctx context.Context, _ *Pool[any], job *Job[any]) (bool, error) {
		hang := func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, ctx.Err() }
		_, ofOnce := OnceWithin(ctx, job, "slow", OnceOptions{Timeout: &short}, hang)
		_, ofCall := squaring.CallWithin(ctx, job, "late", 2, SignalOptions{Timeout: &short}, Delay(time.Hour))
		return errors.Is(ofOnce, ErrTimeout) && errors.Is(ofCall, ErrTimeout), nil
	})
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), true)
}

func TestAWaitWithADeadlineStaysInMemoryUntilThen(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[bool]()))
	ok(pool.Work(ctx, map[string]TaskHandler[bool]{"a": func(ctx context.Context, job *Job[bool]) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		defer cancel()
		return errors.Is(job.Sleep(ctx, "long", time.Hour), ErrTimeout), nil
	}}))
	equal(t, ok(ok(pool.Enqueue(ctx, "a", false, TimeLimit(time.Minute))).Result(ctx)), true)
}
