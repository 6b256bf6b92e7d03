package ponos_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

// beyondSuspension is longer than a handler stays whose goroutines all wait.
const beyondSuspension = 6 * time.Second

type branchHandler = ponos.TaskHandler[bool]

func awaitSignal(ctx context.Context, job *ponos.Job[bool], name string) error {
	_, _, err := ponos.Wait[bool](ctx, job, name, ponos.Forever)
	return err
}

func awaitAside(ctx context.Context, job *ponos.Job[bool], names ...string) chan error {
	ended := make(chan error, len(names))
	for _, name := range names {
		go func() { ended <- awaitSignal(ctx, job, name) }()
	}
	return ended
}

func selectWithTimer(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	select {
	case err := <-awaitAside(ctx, job, "approval"):
		return false, err
	case <-ctx.Done():
		return false, ctx.Err()
	case <-time.After(beyondSuspension):
		return true, nil
	}
}

// afterWork waits for a signal until work in another goroutine succeeds.
func afterWork(work func(context.Context) bool) branchHandler {
	return func(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		done := errors.New("done")
		go func() {
			if work(ctx) {
				cancel(done)
			}
		}()
		err := awaitSignal(ctx, job, "approval")
		if context.Cause(ctx) == done {
			return true, nil
		}
		return false, err
	}
}

func timerOfOuterFunction(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	timer := time.NewTimer(beyondSuspension)
	return afterWork(func(ctx context.Context) bool {
		select {
		case <-timer.C:
			return true
		case <-ctx.Done():
			return false
		}
	})(ctx, job)
}

func sleepAside(ctx context.Context) bool {
	time.Sleep(beyondSuspension)
	return ctx.Err() == nil
}

func requestTo(server *httptest.Server) func(context.Context) bool {
	return func(ctx context.Context) bool {
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, server.URL, nil)
		response, err := server.Client().Do(request)
		return err == nil && response.Body.Close() == nil
	}
}

// startTasks adds a task for each handler. The kind "limited" has a time limit.
func startTasks(t *testing.T, handlers map[string]branchHandler) map[string]*ponos.Task[bool] {
	t.Helper()
	client := orPanic(ponos.Open(t.Context(), "memory://"+t.Name()))
	t.Cleanup(func() { client.Close() })
	pool := orPanic(ponos.PoolOf(t.Context(), client, "p", ponos.JSON[bool]()))
	orPanic(pool.Work(t.Context(), handlers))
	tasks := make(map[string]*ponos.Task[bool])
	for kind := range handlers {
		var options []ponos.TaskOption
		if kind == "limited" {
			options = append(options, ponos.TimeLimit(time.Hour))
		}
		tasks[kind] = orPanic(pool.Enqueue(t.Context(), kind, false, options...))
	}
	return tasks
}

func TestOtherWorkBesideAWaitGoesOn(t *testing.T) {
	ponos.InLongTier(t)
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(beyondSuspension) }))
	defer server.Close()
	tasks := startTasks(t, map[string]branchHandler{
		"select":  selectWithTimer,
		"limited": selectWithTimer,
		"closure": timerOfOuterFunction,
		"sleep":   afterWork(sleepAside),
		"request": afterWork(requestTo(server)),
	})
	deadline, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for kind, task := range tasks {
		if hasEnded, err := task.Result(deadline); !hasEnded {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func waitAfterPause(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	<-time.After(time.Millisecond)
	return false, awaitSignal(ctx, job, "a")
}

func fanOutWithWaitGroup(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	var group sync.WaitGroup
	for _, name := range []string{"a", "b"} {
		group.Go(func() {
			<-time.After(time.Millisecond)
			awaitSignal(ctx, job, name)
		})
	}
	group.Wait()
	return false, ctx.Err()
}

func fanOutWithChannel(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	return false, <-awaitAside(ctx, job, "a", "b")
}

func fanOutWithSelect(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
	select {
	case err := <-awaitAside(ctx, job, "a", "b"):
		return false, err
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

func TestGoroutinesThatOnlyWaitAreSuspended(t *testing.T) {
	ponos.InLongTier(t)
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	tasks := startTasks(t, map[string]branchHandler{
		"sequence": waitAfterPause,
		"group":    fanOutWithWaitGroup,
		"channel":  fanOutWithChannel,
		"select":   fanOutWithSelect,
		"connection": func(ctx context.Context, job *ponos.Job[bool]) (bool, error) {
			requestTo(server)(ctx) // its goroutines stay
			return fanOutWithChannel(ctx, job)
		},
	})
	deadline := time.Now().Add(30 * time.Second)
	for kind, task := range tasks {
		for orPanic(task.Info(t.Context())).State != "waiting" {
			if time.Now().After(deadline) {
				t.Fatalf("%s is not suspended", kind)
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
}

func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
