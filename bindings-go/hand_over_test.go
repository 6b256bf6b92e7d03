package ponos

import (
	"context"
	"errors"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

const decodingTime = 100 * time.Millisecond

// largeValue takes as long to decode as megabytes of JSON do.
type largeValue struct{}

func (*largeValue) UnmarshalJSON([]byte) error {
	time.Sleep(decodingTime)
	return nil
}

// A racer makes one durable call.
type racer func(context.Context, *Job[any]) error

// winnersOf runs a race twice, and returns the winner of each run. In the first one, second begins when first has won.
func winnersOf(t *testing.T, first, second racer) [2]string {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	var runs atomic.Int32
	winners := make(chan string, 2)
	race := func(ctx context.Context, job *Job[any]) (any, error) {
		isReplay := runs.Add(1) > 1
		ends := make(chan string, 2)
		begin := func(name string, call racer) {
			if err := call(ctx, job); err != nil {
				name = err.Error()
			}
			ends <- name
		}
		go begin("first", first)
		if isReplay {
			go begin("second", second)
		}
		winners <- <-ends
		if !isReplay {
			go begin("second", second)
		}
		<-ends
		// Its write stores the order.
		if _, err := job.Now(ctx, "end"); err != nil || isReplay {
			return nil, err
		}
		return nil, job.Postpone(time.Millisecond)
	}
	child := func(context.Context, *Job[any]) (any, error) { return largeValue{}, nil }
	task := ok(pool.Enqueue(ctx, "race", nil))
	check(t, task.Signal(ctx, "signal", largeValue{}))
	check(t, task.Notify(ctx, "mailbox", largeValue{}))
	ok(pool.Work(ctx, map[string]TaskHandler[any]{"race": race, "child": child}, Defaults("race", Workflow())))
	ok(task.Result(ctx))
	return [2]string{<-winners, <-winners}
}

func TestAValueThatIsSlowToDecodeWinsItsRaceAgain(t *testing.T) {
	quiet(t)
	slow := map[string]racer{
		"step": func(ctx context.Context, job *Job[any]) error {
			_, err := Once(ctx, job, "large", func(context.Context) (largeValue, error) { return largeValue{}, nil })
			return err
		},
		"signal": func(ctx context.Context, job *Job[any]) error {
			_, _, err := Wait[largeValue](ctx, job, "signal", Forever)
			return err
		},
		"message": func(ctx context.Context, job *Job[any]) error {
			_, _, err := NextMessage[largeValue](ctx, job, "mailbox", Forever)
			return err
		},
		"child": func(ctx context.Context, job *Job[any]) error {
			if _, err := job.Start(ctx, "child", "child", nil); err != nil {
				return err
			}
			_, err := Join[largeValue](ctx, job, "child")
			return err
		},
	}
	quick := map[string]racer{
		"step": func(ctx context.Context, job *Job[any]) error {
			_, err := Once(ctx, job, "small", func(context.Context) (int, error) { return 1, nil })
			return err
		},
		"sleep": func(ctx context.Context, job *Job[any]) error { return job.Sleep(ctx, "limit", time.Millisecond) },
	}
	for winner, first := range slow {
		for loser, second := range quick {
			t.Run(winner+" against "+loser, func(t *testing.T) {
				t.Parallel()
				equal(t, winnersOf(t, first, second), [2]string{"first", "first"})
			})
		}
	}
}

// heldThread is a fake of a starved thread. It is runnable, and its CPU time stays zero until looksLeft counts down to zero.
type heldThread struct{ looksLeft atomic.Int32 }

func (*heldThread) isRunnable() bool { return true }

func (h *heldThread) processorTime() (time.Duration, bool) {
	if h.looksLeft.Add(-1) > 0 {
		return 0, true
	}
	return threadShare, true
}

func TestAnOutcomeWaitsUntilTheThreadOfTheLastOneHasRun(t *testing.T) {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int32]()))
	handler := func(ctx context.Context, job *Job[int32]) (int32, error) {
		var held heldThread
		held.looksLeft.Store(5)
		queue := &job.handle.ofJob.handOvers
		queue.acting = threadMark{thread: &held}
		_, err := Once(ctx, job, "next", func(context.Context) (int32, error) { return 0, nil })
		if runtime.GOOS == "linux" && queue.acting.thread == nil || queue.acting.thread == thread(&held) {
			err = errors.New("the outcome has not marked its own thread")
		}
		return held.looksLeft.Load(), err
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int32]{"k": handler}))
	equal(t, ok(ok(pool.Enqueue(ctx, "k", 0, Retries(0))).Result(ctx)), 0)
}

// whileDecoding is called by the decoder of a hookedValue.
var whileDecoding func() error

type hookedValue struct{}

func (*hookedValue) UnmarshalJSON([]byte) error { return whileDecoding() }

// besideDecoding runs a workflow that decodes a message with this hook. It returns the error of that call.
func besideDecoding(t *testing.T, hook func(context.Context, *Job[any]) error) error {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	var failure error
	handler := func(ctx context.Context, job *Job[any]) (any, error) {
		whileDecoding = func() error { return hook(ctx, job) }
		_, _, failure = NextMessage[hookedValue](ctx, job, "mailbox", Forever)
		return nil, nil
	}
	ok(pool.Work(ctx, map[string]TaskHandler[any]{"k": handler}, Defaults("k", Workflow())))
	task := ok(pool.Enqueue(ctx, "k", nil))
	check(t, task.Notify(ctx, "mailbox", true))
	ok(task.Result(ctx))
	return failure
}

func TestACallThatIsAnsweredAtOnceDoesNotOvertakeAnEarlierOne(t *testing.T) {
	check(t, besideDecoding(t, func(ctx context.Context, job *Job[any]) error {
		returned := make(chan error, 1)
		go func() { returned <- job.Output(ctx, "a chunk is only buffered") }()
		select {
		case <-returned:
			return errors.New("it has overtaken")
		case <-time.After(decodingTime):
			return nil
		}
	}))
}

func TestADecoderThatWaitsForAnotherCallOfItsJobGoesOn(t *testing.T) {
	check(t, besideDecoding(t, func(ctx context.Context, job *Job[any]) error { return job.Log(ctx, "decoding") }))
}

func TestABadMessageIsNotBlamedOnACallThatEndsMeanwhile(t *testing.T) {
	bad := errors.New("bad message")
	err := besideDecoding(t, func(ctx context.Context, job *Job[any]) error {
		short, cancel := context.WithCancel(ctx)
		defer cancel()
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			_ = job.Sleep(short, "other", time.Millisecond) // it only has to be the last outcome
		}()
		time.Sleep(decodingTime)
		cancel()
		<-ended
		return bad
	})
	equal(t, errors.Is(err, bad), true)
}

func TestAnotherWinnerAfterAnInterruptedStepHasNoEffect(t *testing.T) {
	quiet(t)
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	booked := make(chan string, 2)
	// The goroutine of the late offer reports only when the other has won.
	work := func(late string) *Worker {
		book := func(ctx context.Context, job *Job[any]) (any, error) {
			reports, decided := make(chan string, 2), make(chan struct{})
			for _, offer := range []string{"train", "plane"} {
				go func() {
					Once(ctx, job, offer, func(context.Context) (any, error) {
						time.Sleep(decodingTime)
						return nil, nil
					})
					if offer == late {
						<-decided
					}
					reports <- offer
				}()
			}
			winner := <-reports
			close(decided)
			<-reports
			return Once(ctx, job, "book "+winner, func(ctx context.Context) (any, error) {
				booked <- winner
				<-ctx.Done()
				return nil, ctx.Err()
			})
		}
		handlers := map[string]TaskHandler[any]{"book": book}
		return ok(pool.Work(ctx, handlers, Defaults("book", Workflow()), Grace(time.Millisecond)))
	}
	first := work("plane")
	task := ok(pool.Enqueue(ctx, "book", nil))
	equal(t, <-booked, "train")
	check(t, first.Close())
	defer work("train").Close()
	for ok(task.Info(ctx)).State != TaskDiverged && len(booked) == 0 {
		time.Sleep(10 * time.Millisecond)
	}
	equal(t, len(booked), 0)
}
