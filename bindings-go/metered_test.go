package ponos

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// meteredPool has a worker for the kind "a".
func meteredPool[T any](t *testing.T, handler TaskHandler[T], options ...WorkOption) (context.Context, *Pool[T]) {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[T]()))
	ok(pool.Work(ctx, map[string]TaskHandler[T]{"a": handler}, options...))
	return ctx, pool
}

// fullCalls makes a call begin when it is full, so that its tasks do not depend on the pace of the machine.
func fullCalls(size int) WorkOption { return Defaults("a", Together(size), Gather(time.Hour)) }

func addEach[T any](t *testing.T, pool *Pool[T], retries int, payloads ...T) (tasks []*Task[T]) {
	for _, payload := range payloads {
		tasks = append(tasks, ok(pool.Enqueue(t.Context(), "a", payload, Retries(retries), RetryAfter(time.Millisecond))))
	}
	return tasks
}

func endsWith[T comparable](t *testing.T, task *Task[T], result T, failures int) {
	t.Helper()
	equal(t, ok(task.ResultWithin(t.Context(), time.Minute)), result)
	equal(t, ok(task.Info(t.Context())).Failures, failures)
}

func diesOf[T any](t *testing.T, task *Task[T], says string) {
	t.Helper()
	_, err := task.ResultWithin(t.Context(), time.Minute)
	if !strings.Contains(fails(t, err, ErrConflict, false).Message, says) {
		t.Fatalf("%v does not say %q", err, says)
	}
}

func TestEachTaskOfACallHasItsOwnOutcome(t *testing.T) {
	quiet(t)
	root := func(_ context.Context, jobs []*Job[float64]) (outcomes []Outcome[float64], _ error) {
		slices.Reverse(jobs) // the outcomes then follow the new order
		for _, job := range jobs {
			outcome := Outcome[float64]{Result: math.Sqrt(ok(job.Payload()))}
			if outcome.Result == 0 {
				outcome.Err = errors.New("it is zero")
			}
			outcomes = append(outcomes, outcome)
		}
		return outcomes, nil
	}
	_, pool := meteredPool(t, Many(root), fullCalls(4))
	tasks := addEach(t, pool, 0, 4, 0, -1, 9)
	endsWith(t, tasks[0], 2, 0)
	diesOf(t, tasks[1], "it is zero")
	diesOf(t, tasks[2], "cannot be encoded")
	endsWith(t, tasks[3], 3, 0)
}

func TestAWrongNumberOfOutcomesFailsAllTasksOfTheCall(t *testing.T) {
	quiet(t)
	for _, extra := range []int{-1, 1} {
		wrong := func(_ context.Context, jobs []*Job[int]) ([]Outcome[int], error) {
			return make([]Outcome[int], len(jobs)+extra), nil
		}
		_, pool := meteredPool(t, Many(wrong), fullCalls(2))
		for _, task := range addEach(t, pool, 0, 1, 2) {
			diesOf(t, task, fmt.Sprint("tasks=1 results=", 1+extra))
		}
	}
}

func TestAHandlerForManyThatPanicsLosesOnlyTheBadTask(t *testing.T) {
	quiet(t)
	divide := func(_ context.Context, jobs []*Job[int]) (outcomes []Outcome[int], _ error) {
		for _, job := range jobs {
			outcomes = append(outcomes, Outcome[int]{Result: 12 / ok(job.Payload())})
		}
		return outcomes, nil
	}
	_, pool := meteredPool(t, Many(divide), fullCalls(3))
	tasks := addEach(t, pool, 1, 2, 0, 3)
	endsWith(t, tasks[0], 6, 1)
	diesOf(t, tasks[1], "divide by zero")
	endsWith(t, tasks[2], 4, 1)
}

type meeting func(context.Context, *Job[int]) error

// obstructed runs tasks whose handler meets a budget that is used up, and then a hold. Each has to end without a failure.
func obstructed(t *testing.T, tasks int, handler func(meeting) TaskHandler[int], options ...WorkOption) {
	t.Helper()
	for _, cause := range []WaitCause{CauseBudget, CauseHold} {
		var isOver atomic.Bool
		var passes atomic.Int32
		meet := func(ctx context.Context, job *Job[int]) (err error) {
			if cause == CauseBudget {
				_, err = job.Spend(ctx, "tokens", 5)
			} else if !isOver.Load() {
				err = job.HoldKind(ctx, time.Hour)
			}
			if err == nil {
				passes.Add(1)
			}
			return err
		}
		ctx, pool := meteredPool(t, handler(meet), options...)
		check(t, pool.LimitBudget(ctx, "tokens", BudgetOptions{Rate: 10, Period: time.Hour}))
		drain := func(ctx context.Context, job *Job[int]) (int, error) {
			return len(ok(job.Spend(ctx, "tokens", 10))), nil
		}
		ok(pool.Work(ctx, map[string]TaskHandler[int]{"drain": drain}))
		ok(ok(pool.Enqueue(ctx, "drain", 0)).Result(ctx))
		added := addEach(t, pool, 0, make([]int, tasks)...)
		for _, task := range added {
			becomes(t, "it goes back", func() bool { return ok(task.Info(ctx)).State != TaskRunning && ok(task.Why(ctx)).Cause == cause })
		}
		isOver.Store(true)
		if cause == CauseHold {
			check(t, pool.Resume(ctx, PauseOptions{Kind: "a"}))
		} else {
			check(t, pool.LimitBudget(ctx, "tokens", BudgetOptions{Rate: 100, Period: time.Hour}))
		}
		for _, task := range added {
			endsWith(t, task, 0, 0)
		}
		equal(t, passes.Load(), 1)
	}
}

func TestARefusalSendsAllTasksOfACallBack(t *testing.T) {
	if ranInOwnProcess(t) {
		return
	}
	log := quiet(t)
	for _, isOwnError := range []bool{false, true} {
		obstructed(t, 2, func(meet meeting) TaskHandler[int] {
			return Many(func(ctx context.Context, jobs []*Job[int]) ([]Outcome[int], error) {
				err := meet(ctx, jobs[1])
				if isOwnError {
					return []Outcome[int]{{}, {Err: err}}, nil
				}
				return nil, err
			})
		}, fullCalls(2))
	}
	equal(t, log.String(), "")
}

func TestARefusalIsNoFailureAlsoInAStepOrIfItIsNotPassedOn(t *testing.T) {
	if ranInOwnProcess(t) {
		return
	}
	log := quiet(t)
	type step = func(context.Context) (int, error)
	places := []func(context.Context, *Job[int], step) (int, error){
		func(ctx context.Context, _ *Job[int], ask step) (int, error) { return ask(ctx) },
		func(ctx context.Context, job *Job[int], ask step) (int, error) { return Once(ctx, job, "ask", ask) },
		func(ctx context.Context, job *Job[int], ask step) (int, error) {
			return OnceRetried(ctx, job, "ask", 2, ask)
		},
		func(ctx context.Context, job *Job[int], ask step) (int, error) {
			return job.Once(ctx, "ask", func() (int, error) { return ask(ctx) })
		},
	}
	reactions := []func(error) error{
		func(err error) error { return err },
		func(error) error { return errors.New("no answer") },
		func(error) error { return nil },
	}
	for _, place := range places {
		for _, react := range reactions {
			obstructed(t, 1, func(meet meeting) TaskHandler[int] {
				return func(ctx context.Context, job *Job[int]) (int, error) {
					return place(ctx, job, func(ctx context.Context) (int, error) {
						if err := meet(ctx, job); err != nil {
							return -1, react(err)
						}
						return 0, nil
					})
				}
			})
		}
	}
	equal(t, log.String(), "")
}

func TestAReaderEndsWithTheOutputOfTheTriesThatCount(t *testing.T) {
	quiet(t)
	begun, seen, retried := make(chan struct{}), make(chan struct{}), make(chan struct{})
	ctx, pool := meteredPool(t, func(ctx context.Context, job *Job[int]) (int, error) {
		steady := make(chan error)
		go func() {
			_, err := Once(ctx, job, "steady", func(ctx context.Context) (int, error) {
				err := job.Output(ctx, "one")
				close(begun)
				<-retried
				return 0, errors.Join(err, job.Output(ctx, "two"))
			})
			steady <- err
		}()
		<-begun
		tries := 0
		_, err := OnceRetried(ctx, job, "shaky", 1, func(ctx context.Context) (int, error) {
			if tries++; tries > 1 {
				defer close(retried)
				return 0, job.Output(ctx, "kept")
			}
			if job.Output(ctx, "lost") == nil {
				<-seen
			}
			return 0, errors.New("the line is down")
		})
		return 0, errors.Join(err, <-steady, job.Output(ctx, "outside"))
	})
	task := addEach(t, pool, 1, 0)[0]
	var shown, cursors []string
	for item, err := range task.WatchOutput(ctx, "") {
		check(t, err)
		if item.IsDiscard {
			shown = shown[:item.Index]
			continue
		}
		shown, cursors = append(shown, item.Step+":"+item.Text), append(cursors, item.Cursor)
		if item.Text == "lost" {
			close(seen)
		}
	}
	equal(t, fmt.Sprint(shown), "[steady:one shaky:kept steady:two :outside]")
	rest := take(t, task.WatchOutput(ctx, cursors[len(cursors)-2]), 9)
	equal(t, fmt.Sprint(len(rest), rest[0].Text), "1outside")
}

func TestAReaderMayLeaveEarlyAndHearsThatTheTaskIsDead(t *testing.T) {
	quiet(t)
	left := make(chan struct{})
	ctx, pool := meteredPool(t, func(ctx context.Context, job *Job[int]) (int, error) {
		err := job.Output(ctx, "one")
		<-left
		return 0, errors.Join(err, errors.New("the line is down"))
	})
	task := addEach(t, pool, 0, 0)[0]
	first := take(t, task.WatchOutput(ctx, ""), 1)[0]
	close(left)
	var last error
	for _, last = range task.WatchOutput(ctx, first.Cursor) {
	}
	fails(t, last, ErrConflict, false)
}
