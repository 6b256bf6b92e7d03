// An order as a durable function: it is charged, waits up to three days for an approval, and is shipped or refunded.
//
//	order             runs two orders, embedded
//	order run URL     runs them on that engine
//	order work URL    only works, until SIGTERM
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

type Order struct {
	Item  string `json:"item"`
	Cents int    `json:"cents"`
}

type Charge struct {
	Receipt string `json:"receipt"`
	Cents   int    `json:"cents"`
}

type Approval struct {
	Approved bool `json:"approved"`
	Boxes    int  `json:"boxes"`
}

type Box struct {
	Box int `json:"box"`
}

type Outcome struct {
	Status string   `json:"status"`
	Labels []string `json:"labels"`
}

var (
	ordering = ponos.TaskKind[Order, Outcome]{Name: "order"}
	labeling = ponos.TaskKind[Box, string]{Name: "label"}
)

type shop struct{ stock *ponos.TypedMap[int] }

// order runs again from its top after each wait. It passes errors on: one of them says that the task is suspended.
func (s shop) order(ctx context.Context, order Order, job *ponos.Job[any]) (Outcome, error) {
	charge, err := ponos.Once(ctx, job, "charge", func(context.Context) (Charge, error) {
		fmt.Println("charged", order.Cents)
		return Charge{job.TokenOf("charge"), order.Cents}, nil
	})
	if err != nil {
		return Outcome{}, err
	}
	if err := job.OnceWith(ctx, "reserve", ponos.NewStep(s.stock.Txn().Incr(order.Item, -1))); err != nil {
		return Outcome{}, err
	}
	approval, isInTime, err := ponos.Wait[Approval](ctx, job, "approval", 3*24*time.Hour)
	if err != nil {
		return Outcome{}, err
	}
	if isInTime && approval.Approved {
		return ship(ctx, job, approval.Boxes)
	}
	if err := job.OnceWith(ctx, "release", ponos.NewStep(s.stock.Txn().Incr(order.Item, 1))); err != nil {
		return Outcome{}, err
	}
	_, err = ponos.Once(ctx, job, "refund", func(context.Context) (struct{}, error) {
		fmt.Println("refunded", charge.Cents)
		return struct{}{}, nil
	})
	return Outcome{"refunded", []string{}}, err
}

func ship(ctx context.Context, job *ponos.Job[any], boxes int) (Outcome, error) {
	labels, failures := make([]string, boxes), make([]error, boxes)
	var calls sync.WaitGroup
	for at := range boxes {
		calls.Add(1)
		go func() {
			defer calls.Done()
			labels[at], failures[at] = labeling.Call(ctx, job, fmt.Sprint("label-", at+1), Box{at + 1})
		}()
	}
	calls.Wait()
	return Outcome{"shipped", labels}, errors.Join(failures...)
}

func label(_ context.Context, box Box, _ *ponos.Job[any]) (string, error) {
	return fmt.Sprint("label ", box.Box), nil
}

func main() {
	url, onlyWorks := "memory://", len(os.Args) == 3 && os.Args[1] == "work"
	if len(os.Args) == 3 {
		url = os.Args[2]
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	client := must(ponos.Open(ctx, url))
	defer client.Close()
	scope := client.Scope("shop")
	pool := must(ponos.PoolOf(ctx, scope, "orders", ponos.JSON[any]()))
	stock := must(ponos.MapOf(ctx, scope, "stock", ponos.JSON[int]()))
	worker := must(pool.Work(ctx, map[string]ponos.TaskHandler[any]{
		ordering.Name: ordering.Handler(shop{stock}.order),
		labeling.Name: labeling.Handler(label),
	}, ponos.Defaults(ordering.Name, ponos.Workflow())))
	defer worker.Close()
	if onlyWorks {
		fmt.Println("ready")
		<-ctx.Done()
		return
	}

	for _, approval := range []Approval{{Approved: true, Boxes: 2}, {Approved: false}} {
		task := must(ordering.Enqueue(ctx, pool, Order{"pen", 500}))
		if err := ponos.Signal(ctx, task, "approval", approval); err != nil {
			log.Fatal(err)
		}
		if outcome := must(task.Result(ctx)); len(outcome.Labels) > 0 {
			fmt.Printf("%s: %s\n", outcome.Status, strings.Join(outcome.Labels, ", "))
		} else {
			fmt.Println(outcome.Status)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
