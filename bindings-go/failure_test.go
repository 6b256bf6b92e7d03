package ponos

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"
)

// odd is an error and a value whose methods call a function.
type odd func()

func (o odd) Error() string                { o(); return "" }
func (o odd) MarshalJSON() ([]byte, error) { o(); return nil, nil }

// outcome runs a task that may be retried once, then a healthy one on the same worker. It returns the info of the first.
func outcome(t *testing.T, handler func() (any, error)) TaskInfo {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	worker := ok(pool.Work(ctx, map[string]TaskHandler[any]{
		"odd":     func(context.Context, *Job[any]) (any, error) { return handler() },
		"healthy": func(context.Context, *Job[any]) (any, error) { return nil, nil },
	}, Concurrency(1)))
	defer worker.Close()
	task := ok(pool.Enqueue(ctx, "odd", nil, Retries(1), RetryAfter(time.Millisecond)))
	_, err := task.Result(ctx)
	fails(t, err, ErrConflict, false)
	ok(ok(pool.Enqueue(ctx, "healthy", nil)).Result(ctx))
	return ok(task.Info(ctx))
}

func contains(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("got %.300q, want %q in it", text, part)
	}
}

func TestAnyErrorIsAFailureOfItsTaskAlone(t *testing.T) {
	quiet(t)
	var endless odd
	endless = func() { panic(endless) }
	for name, c := range map[string]struct {
		err  error
		said string
	}{
		"no UTF-8":        {errors.New("bad \xff byte"), "bad \uFFFD byte"},
		"empty":           {errors.New(""), ""},
		"long":            {errors.New(strings.Repeat("é", 1<<20)), "éé"},
		"nil pointer":     {(*Error)(nil), "<nil>"},
		"panics":          {odd(func() { panic("no ink") }), "no ink"},
		"panics for ever": {endless, "cannot be shown"},
		"exits":           {odd(runtime.Goexit), "cannot be shown"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, handler := range []func() (any, error){
				func() (any, error) { return nil, c.err },
				func() (any, error) { panic(c.err) },
			} {
				info := outcome(t, handler)
				equal(t, info.Failures, 2)
				contains(t, info.Error, c.said)
			}
		})
	}
}

func TestTheStackFollowsTheFirstLineOfAPanic(t *testing.T) {
	quiet(t)
	first, rest, _ := strings.Cut(outcome(t, func() (any, error) { panic("no \xff ink") }).Error, "\n")
	contains(t, first, "panic: no \uFFFD ink")
	contains(t, rest, "failure_test.go")
}

func TestAResultThatCannotBeEncodedIsGivenUpWithoutARetry(t *testing.T) {
	told := quiet(t)
	for _, result := range []any{math.NaN(), make(chan int), odd(func() { panic("no \xff ink") })} {
		info := outcome(t, func() (any, error) { return result, nil })
		equal(t, info.Starts, 1)
		contains(t, info.Error, "its result cannot be encoded")
	}
	contains(t, told.String(), "a task is given up")
}

func TestALoggerThatPanicsEndsNothing(t *testing.T) {
	quiet(t)
	slog.SetDefault(slog.New(slog.NewTextHandler(writer(func([]byte) (int, error) { panic("no disk") }), nil)))
	contains(t, outcome(t, func() (any, error) { return nil, errors.New("no ink") }).Error, "no ink")
	equal(t, outcome(t, func() (any, error) { return math.NaN(), nil }).Starts, 1)
}

func TestTheTextOfAFailureCannotForgeALineOfTheLog(t *testing.T) {
	told := quiet(t)
	outcome(t, func() (any, error) { return nil, errors.New("one\nforged\x1b[2J") })
	contains(t, told.String(), `one\nforged\x1b[2J`)
}
