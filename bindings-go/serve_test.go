package ponos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// quiet keeps what handlers fail with, instead of writing it.
func quiet(t *testing.T) *guarded {
	before, out := slog.Default(), new(guarded)
	slog.SetDefault(slog.New(slog.NewTextHandler(out, nil)))
	t.Cleanup(func() { slog.SetDefault(before) })
	return out
}

type writer func([]byte) (int, error)

func (w writer) Write(p []byte) (int, error) { return w(p) }

var _ io.Writer = writer(nil)

func TestNoMoreHandlersRunThanAllowed(t *testing.T) {
	s, ctx := streamed(t), background(t, time.Minute)
	publish(t, s, 1, 60)
	var running, most atomic.Int64
	released := make(chan struct{})
	handler := func(ctx context.Context, event Delivery[[]byte]) error {
		now := running.Add(1)
		for {
			seen := most.Load()
			if now <= seen || most.CompareAndSwap(seen, now) {
				break
			}
		}
		<-released
		time.Sleep(time.Millisecond)
		running.Add(-1)
		return nil
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), Concurrency(3)))
	becomes(t, "three run", func() bool { return most.Load() >= 3 })
	time.Sleep(50 * time.Millisecond) // a fourth would begin now
	equal(t, most.Load(), 3)
	check(t, serving.SetConcurrency(7))
	becomes(t, "seven run", func() bool { return most.Load() >= 7 })
	close(released)
	becomes(t, "all are done", func() bool { return serving.Counts().Done == 60 })
	equal(t, most.Load(), 7)
	check(t, serving.Close())
	check(t, serving.Close())
	check(t, serving.Wait())
	equal(t, ok(s.Info(ctx)).Groups[0].Pending, 0)
	fails(t, serving.SetConcurrency(0), ErrInvalid, false)
	_, err := s.Serve(ctx, "g", handler, Concurrency(0))
	fails(t, err, ErrInvalid, false)
}

func TestAnErrorAndAPanicAreToldAndTheEventComesAgain(t *testing.T) {
	told := quiet(t)
	s, ctx := streamed(t), background(t, time.Minute)
	publish(t, s, 1, 1)
	handler := func(ctx context.Context, event Delivery[[]byte]) error {
		switch event.Count {
		case 1:
			return errors.New("not yet")
		case 2:
			panic("out of order")
		}
		return nil
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), Backoff(time.Millisecond)))
	becomes(t, "it is done", func() bool { return serving.Counts().Done == 1 })
	equal(t, fmt.Sprint(serving.Counts()), "{0 1 2 0 0}")
	check(t, serving.Close())
	for _, text := range []string{"not yet", "panic: out of order", "serve_test.go"} {
		equal(t, strings.Contains(told.String(), text), true)
	}
}

func TestAHandlerWhoseGoroutineEndsHasFailed(t *testing.T) {
	s, ctx := streamed(t), background(t, time.Minute)
	publish(t, s, 1, 1)
	handler := func(ctx context.Context, event Delivery[[]byte]) error {
		if event.Count == 1 {
			runtime.Goexit() // as testing.T.FailNow does
		}
		return nil
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst()))
	becomes(t, "it is done", func() bool { return serving.Counts().Done == 1 })
	equal(t, fmt.Sprint(serving.Counts()), "{0 1 1 0 0}")
	check(t, serving.Close())
}

type keyed struct{}

func TestAContextThatIsDoneLetsHandlersFinish(t *testing.T) {
	s := streamed(t)
	publish(t, s, 1, 1)
	ctx, stop := context.WithCancel(context.WithValue(t.Context(), keyed{}, "value"))
	handler := func(ctx context.Context, _ Delivery[[]byte]) error {
		equal(t, ctx.Value(keyed{}), any("value"))
		stop()
		time.Sleep(20 * time.Millisecond) // a cancellation would arrive now
		return ctx.Err()
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), Grace(time.Minute)))
	check(t, serving.Wait())
	equal(t, fmt.Sprint(serving.Counts()), "{0 1 0 0 0}")
}

func TestAContextThatIsDoneCancelsHandlersAfterTheGrace(t *testing.T) {
	s := streamed(t)
	publish(t, s, 1, 1)
	ctx, stop := context.WithCancel(t.Context())
	handler := func(ctx context.Context, _ Delivery[[]byte]) error {
		stop()
		<-ctx.Done()
		fails(t, context.Cause(ctx), ErrClosed, false)
		return ctx.Err()
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), Grace(200*time.Millisecond)))
	check(t, serving.Wait())
	equal(t, fmt.Sprint(serving.Counts()), "{0 0 1 0 0}")
}

func TestAHandlerHearsThatItsEventIsAnothers(t *testing.T) {
	s, ctx := streamed(t), background(t, time.Minute)
	publish(t, s, 1, 1)
	why := make(chan error, 1)
	handler := func(ctx context.Context, event Delivery[[]byte]) error {
		check(t, event.Ack(ctx)) // it is no longer this handler's
		<-ctx.Done()
		why <- context.Cause(ctx)
		return nil
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), AckWait(5*time.Second)))
	fails(t, <-why, ErrFenced, false)
	check(t, serving.Close())
}

func TestHandlersThatStopTogetherEachHearWhy(t *testing.T) {
	s, ctx := streamed(t), background(t, time.Minute)
	publish(t, s, 1, 5)
	var running atomic.Int64
	why := make(chan error, 5)
	handler := func(ctx context.Context, event Delivery[[]byte]) error {
		running.Add(1)
		<-ctx.Done()
		why <- context.Cause(ctx)
		return ctx.Err()
	}
	serving := ok(s.Serve(ctx, "g", handler, FromFirst(), Grace(time.Millisecond)))
	becomes(t, "all run", func() bool { return running.Load() == 5 })
	check(t, serving.Close())
	for range 5 {
		fails(t, <-why, ErrClosed, false)
	}
}

func TestAcceptingAnUnreadableEventIsWarnedOf(t *testing.T) {
	told := quiet(t)
	ctx := background(t, time.Minute)
	client := open(t)
	texts := ok(StreamOf(ctx, client, "s", JSON[string]()))
	numbers := ok(StreamOf(ctx, client, "s", JSON[int]()))
	serving := ok(numbers.Serve(ctx, "g", func(context.Context, Delivery[int]) error { return nil }))
	defer serving.Close()
	ok(numbers.Publish(ctx, "t", 500))
	becomes(t, "the number is done", func() bool { return serving.Counts().Done == 1 })
	equal(t, strings.Contains(told.String(), "check event.Err"), false)
	ok(texts.Publish(ctx, "t", "500"))
	becomes(t, "the text is done", func() bool { return serving.Counts().Done == 2 })
	contains(t, told.String(), "check event.Err")
}
