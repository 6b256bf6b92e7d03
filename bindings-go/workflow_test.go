package ponos

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

type statusError struct{ Status int }

func (e *statusError) Error() string { return fmt.Sprint("status ", e.Status) }

func statusOf(err error) int {
	refused := new(statusError)
	errors.As(err, &refused)
	return refused.Status
}

func TestAnErrorThatIsNotRetriedIsTheCauseInEachRun(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	var tries, runs atomic.Int32
	charge := func(context.Context) (int, error) {
		return 0, &statusError{[]int{503, 402, 400}[tries.Add(1)-1]}
	}
	seen := make(chan string, 2)
	pay := func(ctx context.Context, job *Job[int]) (int, error) {
		policy := OnceOptions{RetryAfter: time.Millisecond, RetryIf: func(err error) bool { return statusOf(err) >= 500 }}
		_, refusal := OnceWithin(ctx, job, "wrong", policy, charge)
		retries := 5
		policy.Retries = &retries
		_, err := OnceWithin(ctx, job, "charge", policy, charge)
		if !errors.Is(err, ErrConflict) {
			return 0, err
		}
		seen <- fmt.Sprint(errors.Is(refusal, ErrInvalid), statusOf(err))
		if runs.Add(1) == 1 {
			return 0, job.Postpone(time.Millisecond)
		}
		return 0, nil
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"pay": pay}))
	ok(ok(pool.Enqueue(ctx, "pay", 0, Retries(0), RetryAfter(time.Hour))).Result(ctx))
	equal(t, <-seen, "true 402")
	equal(t, <-seen, "true 402")
}

func addNumbers(ctx context.Context, job *Job[any]) error {
	for sum := int64(0); ; {
		number, _, err := NextMessage[int64](ctx, job, "numbers", Forever)
		if err != nil {
			return err
		}
		sum += number
		if err := AnswerTo(job, "numbers", durableReceipt{sum}); err != nil {
			return err
		}
	}
}

func TestAHandlerAnswersTypedMessagesUntilItCompensates(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	counting := TaskKind[string, bool]{Name: "count"}
	var undone atomic.Value
	count := func(ctx context.Context, _ string, job *Job[any]) (bool, error) {
		// As in an errgroup, the first error cancels the other branch.
		group, cancel := context.WithCancelCause(ctx)
		ends := make(chan error)
		go func() { ends <- addNumbers(group, job) }()
		go func() { ends <- job.Sleep(group, "end", time.Hour) }()
		first := <-ends
		cancel(first)
		<-ends
		_, err := job.Once(ctx, "undo", func() (any, error) { return undone.Swap(job.CancelCause()), nil })
		return false, errors.Join(err, fmt.Errorf("counting: %w", first))
	}
	ok(pool.Work(ctx, map[string]TaskHandler[any]{"count": counting.Handler(count)}, Defaults("count", Compensates())))
	task := ok(counting.EnqueueAndNotify(ctx, pool, "", "numbers", 1, TaskID("ann"), Retries(0)))
	check(t, Notify(ctx, task, "numbers", 2))
	equal(t, ok(Ask[durableReceipt](ctx, task, "numbers", 4, time.Minute)), durableReceipt{7})
	check(t, task.Cancel(ctx))
	_, err := task.Result(ctx)
	fails(t, err, ErrConflict, false)
	equal(t, ok(task.Info(ctx)).State, TaskCancelled)
	equal(t, undone.Load(), "cancelled")
}

func TestACancelHasItsOwnKindAndCountsOnlyAlone(t *testing.T) {
	quiet(t)
	for _, each := range []struct {
		option     TaskOption
		other      error
		isConflict bool
		state      TaskState
	}{
		{Workflow(), nil, false, TaskCancelled},
		{Compensates(), nil, true, TaskCancelled},
		{Compensates(), errors.New("no refund"), true, TaskDead},
	} {
		ctx := background(t, time.Minute)
		pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
		begun, caught := make(chan struct{}, 9), make(chan error, 9)
		order := func(ctx context.Context, job *Job[int]) (int, error) {
			begun <- struct{}{}
			err := job.Sleep(ctx, "nap", time.Hour)
			if errors.Is(err, ErrTaskCancelled) {
				caught <- err
			}
			return 0, fmt.Errorf("the order has ended: %w", errors.Join(err, each.other))
		}
		ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", each.option, Retries(0))))
		task := ok(pool.Enqueue(ctx, "order", 0))
		<-begun
		equal(t, task.Cancel(ctx), nil)
		task.Result(ctx)
		equal(t, ok(task.Info(ctx)).State, each.state)
		equal(t, errors.Is(<-caught, ErrConflict), each.isConflict)
	}
}

func TestAWorkflowStopsAtAValueThatItCannotDecode(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	ended := make(chan error, 9)
	order := func(ctx context.Context, job *Job[int]) (int, error) {
		_, _, err := Wait[int](ctx, job, "cents", Forever)
		ended <- err
		return 0, err
	}
	task := ok(pool.Enqueue(ctx, "order", 0))
	equal(t, Signal(ctx, task, "cents", "five"), nil)
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", Workflow())))
	equal(t, errors.Is(<-ended, ErrSuspended), true)
	for ok(task.Info(ctx)).State != TaskDiverged {
		time.Sleep(10 * time.Millisecond)
	}
}

func TestAReplayMayCancelTheLoserOfARaceThatAnEarlierRunHasFinished(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	var runs atomic.Int32
	one := func(context.Context) (int, error) { return 1, nil }
	order := func(ctx context.Context, job *Job[int]) (int, error) {
		isFirstRun := runs.Add(1) == 1
		loser, cancel := context.WithCancel(ctx)
		defer cancel()
		if !isFirstRun {
			cancel()
		}
		_, _ = Once(loser, job, "loser", one) // a loser's result is of no use
		if _, err := Once(ctx, job, "next", one); err != nil {
			return 0, err
		}
		if isFirstRun {
			return 0, job.Postpone(time.Millisecond)
		}
		return Once(ctx, job, "last", one)
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", Workflow())))
	equal(t, ok(ok(pool.Enqueue(ctx, "order", 0)).Result(ctx)), 1)
}

func TestAGoroutineEndsItsCompensationAfterItsHandlerHasReturned(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	var refunds atomic.Int32
	waiting := make(chan struct{}, 2)
	wait := func(ctx context.Context, job *Job[int], name string) error {
		waiting <- struct{}{}
		_, _, err := job.Wait(ctx, name, SignalOptions{})
		return err
	}
	order := func(ctx context.Context, job *Job[int]) (int, error) {
		go func() {
			if errors.Is(wait(ctx, job, "paid"), ErrTaskCancelled) && job.Sleep(ctx, "bank", 200*time.Millisecond) == nil {
				_, _ = Once(ctx, job, "refund", func(context.Context) (int, error) { return int(refunds.Add(1)), nil }) // it is counted
			}
		}()
		return 0, wait(ctx, job, "packed")
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", Workflow())))
	task := ok(pool.Enqueue(ctx, "order", 0))
	<-waiting
	<-waiting
	check(t, task.Cancel(ctx))
	_, _ = task.Result(ctx) // its state says how it has ended
	equal(t, ok(task.Info(ctx)).State, TaskCancelled)
	equal(t, refunds.Load(), 1)
}

func TestAWorkflowRefusesACheckpointInsideAStep(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	order := func(ctx context.Context, job *Job[int]) (int, error) {
		return Once(ctx, job, "outer", func(ctx context.Context) (int, error) {
			_, ofStep := Once(ctx, job, "step", func(context.Context) (int, error) { return 0, nil })
			_, ofChild := job.Call(ctx, "child", "mail", 0)
			refusals := 0
			for _, err := range []error{ofStep, ofChild, job.Sleep(ctx, "sleep", time.Millisecond)} {
				if errors.Is(err, ErrInvalid) {
					refusals++
				}
			}
			return refusals, nil
		})
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", Workflow())))
	equal(t, ok(ok(pool.Enqueue(ctx, "order", 0)).Result(ctx)), 3)
}
