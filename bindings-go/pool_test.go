package ponos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	signals "os/signal"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// only is one handler, for tasks of the kind "a".
func only(handler TaskHandler[[]byte]) map[string]TaskHandler[[]byte] {
	return map[string]TaskHandler[[]byte]{"a": handler}
}

func TestErrorsPanicsAndGoexitAreFailuresOfATask(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p", Slots(1)))
	worker := ok(pool.Work(ctx, only(func(_ context.Context, job *Job[[]byte]) ([]byte, error) {
		switch job.Key() {
		case "panic":
			panic("no ink")
		case "exit":
			runtime.Goexit()
		}
		return nil, errors.New("no paper")
	})))
	defer worker.Close()
	for key, said := range map[string]string{"panic": "panic: no ink", "exit": "ended its goroutine", "error": "no paper"} {
		task := ok(pool.Enqueue(ctx, "a", []byte("x"), Key(key), Retries(1), RetryAfter(time.Millisecond)))
		_, err := task.Result(ctx)
		if !strings.Contains(fails(t, err, ErrConflict, false).Error(), said) {
			t.Errorf("%s: got %v, want %q in it", key, err, said)
		}
		equal(t, ok(task.Info(ctx)).Failures, 2)
	}
}

func TestAHandlerThatNeverStopsDoesNotKeepItsTask(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p", Slots(1)))
	begun, canceled := make(chan *Job[[]byte]), make(chan struct{})
	first := ok(pool.Work(ctx, only(func(own context.Context, job *Job[[]byte]) ([]byte, error) {
		begun <- job
		<-own.Done()
		close(canceled)
		<-ctx.Done()
		return nil, nil
	}), Grace(10*time.Millisecond)))
	task := ok(pool.Enqueue(ctx, "a", []byte("x"), Retries(0)))
	job := <-begun
	check(t, first.Close())
	<-canceled
	second := ok(pool.Work(ctx, only(func(context.Context, *Job[[]byte]) ([]byte, error) { return []byte("second"), nil })))
	defer second.Close()
	same(t, ok(task.Result(ctx)), "second")
	fails(t, job.Progress(ctx, "late"), ErrFenced, false)
}

func TestAHandlerHearsThatItsTimeIsOver(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p", Slots(1)))
	cause := make(chan error, 100)
	worker := ok(pool.Work(ctx, only(func(own context.Context, _ *Job[[]byte]) ([]byte, error) {
		<-own.Done()
		cause <- context.Cause(own)
		return nil, own.Err()
	})))
	defer worker.Close()
	for len(cause) == 0 { // on a busy machine the limit can pass before the handler begins
		_, err := ok(pool.Enqueue(ctx, "a", []byte("x"), Retries(0), TimeLimit(time.Second))).Result(ctx)
		fails(t, err, ErrConflict, false)
	}
	if why := <-cause; !errors.Is(why, ErrTimeout) {
		t.Errorf("the cause is %v", why)
	}
}

func TestOnceSkipsInARetryWhatIsFinishedAndProgressCanBeWatched(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p", Slots(1)))
	charges, seen := make(chan bool, 9), make(chan bool)
	worker := ok(pool.Work(ctx, only(func(own context.Context, job *Job[[]byte]) ([]byte, error) {
		receipt := ok(job.Once(own, "charge", func() ([]byte, error) { charges <- true; return []byte("receipt"), nil }))
		err := job.Progress(own, fmt.Sprint("attempt ", job.Attempt()))
		if <-seen; job.Attempt() == 1 {
			err = errors.New("no paper")
		}
		return receipt, err
	})))
	defer worker.Close()
	task, reports := ok(pool.Enqueue(ctx, "a", []byte("x"), RetryAfter(time.Millisecond))), ""
	for report, err := range task.WatchProgress(ctx) {
		check(t, err)
		reports += report + ";"
		seen <- true
	}
	equal(t, reports, "attempt 1;attempt 2;")
	same(t, ok(task.Result(ctx)), "receipt")
	equal(t, len(charges), 1)
}

func ExampleTaskKind() {
	type mail struct{ To string }
	type receipt struct{ Letters int }
	send := TaskKind[mail, receipt]{Name: "send"}

	ctx := context.Background()
	client, _ := Open(ctx, "memory://kinds")
	defer client.Close()
	pool, _ := PoolOf(ctx, client, "mails", JSON[any]())
	handler := send.Handler(func(_ context.Context, m mail, _ *Job[any]) (receipt, error) {
		return receipt{len(m.To)}, nil
	})
	worker, _ := pool.Work(ctx, map[string]TaskHandler[any]{send.Name: handler})
	defer worker.Close()
	task, _ := send.Enqueue(ctx, pool, mail{"ann"})
	sent, _ := task.Result(ctx)
	fmt.Println(sent.Letters)
	// Output: 3
}

func TestSIGTERMDrainsAWorker(t *testing.T) {
	pool := ok(open(t).Pool(t.Context(), "p", Slots(1)))
	task := ok(pool.Enqueue(t.Context(), "a", []byte("x"), Retries(0)))
	ctx, stop := signals.NotifyContext(t.Context(), syscall.SIGTERM)
	defer stop()
	worker := ok(pool.Work(ctx, only(func(own context.Context, _ *Job[[]byte]) ([]byte, error) {
		err := syscall.Kill(os.Getpid(), syscall.SIGTERM)
		for err == nil && !ok(pool.Workers(own))[0].Leaving {
			err = own.Err()
		}
		return nil, err
	})))
	check(t, worker.Wait())
	equal(t, ok(task.Info(t.Context())).State, TaskDone)
}

func TestAResidentRangesOverItsMessagesUntilItIsStopped(t *testing.T) {
	ctx, ended := background(t, time.Minute), make(chan struct{})
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	sum := func(ctx context.Context, job *Job[int]) (total int, _ error) {
		defer close(ended)
		for message, err := range job.Messages(ctx) {
			if err != nil {
				return 0, err
			}
			if total += message; job.Asks() {
				job.Answer(total)
			}
		}
		return total, nil
	}
	defer ok(pool.Work(ctx, map[string]TaskHandler[int]{"sum": sum})).Close()
	ok(pool.Dispatch(ctx, "sum", "blue", 0))
	check(t, pool.Notify(ctx, "blue", 2))
	equal(t, ok(pool.Ask(ctx, "blue", 3, time.Minute)), 5)
	check(t, pool.Stop(ctx, "blue"))
	<-ended
}

func TestATaskThatIsNoResidentHasOneErrorForMessages(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p"))
	defer ok(pool.Work(ctx, only(func(ctx context.Context, job *Job[[]byte]) (seen []byte, _ error) {
		for _, err := range job.Messages(ctx) {
			seen = fmt.Append(seen, errors.Is(err, ErrInvalid))
		}
		return seen, nil
	}))).Close()
	same(t, ok(ok(pool.Enqueue(ctx, "a", []byte("x"))).Result(ctx)), "true")
}

func TestTheTimeLimitIsTheDeadlineOfAHandler(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p"))
	said := make(chan string, 100)
	worker := ok(pool.Work(ctx, only(func(own context.Context, job *Job[[]byte]) ([]byte, error) {
		deadline, limited := own.Deadline()
		<-own.Done()
		said <- fmt.Sprint(limited, time.Until(deadline) < time.Second, own.Err(), errors.Is(context.Cause(own), ErrTimeout), job.Header("trace") == "7", job.StopReason() == StopDeadline)
		return nil, own.Err()
	}), Defaults("a", TimeLimit(200*time.Millisecond), Retries(0))))
	defer worker.Close()
	for len(said) == 0 { // on a busy machine the limit can pass before the handler begins
		_, err := ok(pool.Enqueue(ctx, "a", nil, TaskHeader("trace", "7"))).Result(ctx)
		fails(t, err, ErrConflict, false)
	}
	equal(t, <-said, "true true context deadline exceeded true true true")
	_, err := pool.Work(ctx, only(nil), Defaults("a", Priority(1)))
	fails(t, err, ErrInvalid, false)
}

func TestAHandlerThatReturnsAtItsDeadlineHasFailed(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(open(t).Pool(ctx, "p"))
	ok(pool.Work(ctx, only(func(own context.Context, _ *Job[[]byte]) ([]byte, error) {
		deadline, _ := own.Deadline()
		for time.Now().Before(deadline) { // with a timer, that of the core would mostly be first
		}
		return []byte("unfinished"), nil
	})))
	for range 10 {
		_, err := ok(pool.Enqueue(ctx, "a", nil, TimeLimit(10*time.Millisecond), Retries(0))).Result(ctx)
		contains(t, fmt.Sprint(err), "time limit")
	}
}

func TestAnErrorNamesAnOptionAsItsFunctionIsCalled(t *testing.T) {
	pool := ok(open(t).Pool(t.Context(), "p"))
	ok(pool.Enqueue(t.Context(), "a", nil, TaskID("7")))
	_, err := pool.Enqueue(t.Context(), "b", nil, TaskID("7"))
	contains(t, fmt.Sprint(err), "choose another TaskID")
}

func TestAfterAPauseTheContextSaysAtOnceThatTheTaskIsLost(t *testing.T) {
	ctx := background(t, time.Minute)
	if url := os.Getenv("PONOS_PAUSED_WORKER"); url != "" {
		pool := ok(ok(Open(ctx, url)).Pool(ctx, "p", Lease(time.Second)))
		ok(pool.Work(ctx, only(func(own context.Context, job *Job[[]byte]) ([]byte, error) {
			runtime.LockOSThread() // this thread stops before its next line
			syscall.Tgkill(os.Getpid(), syscall.Gettid(), syscall.SIGSTOP)
			fmt.Print(own.Err() != nil, " ", job.StopReason())
			syscall.Exit(0)
			return nil, nil
		}))).Wait()
	}
	url := redis(t).url
	client := ok(Open(ctx, url))
	defer client.Close()
	pool := ok(client.Pool(ctx, "p", Lease(time.Second)))
	task := ok(pool.Enqueue(ctx, "a", nil))
	var said strings.Builder
	child := exec.CommandContext(ctx, os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env, child.Stdout = append(os.Environ(), "PONOS_PAUSED_WORKER="+url), &said
	check(t, child.Start())
	ok(syscall.Wait4(child.Process.Pid, nil, syscall.WUNTRACED, nil))
	ok(pool.Work(ctx, only(func(context.Context, *Job[[]byte]) ([]byte, error) { return []byte("second"), nil })))
	same(t, ok(task.Result(ctx)), "second")
	check(t, child.Process.Signal(syscall.SIGCONT))
	check(t, child.Wait())
	equal(t, said.String(), "true fenced")
}
