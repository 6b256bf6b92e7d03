package ponos_test

import (
	"context"
	_ "embed"
	"os"
	"strings"
	"testing"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

//go:embed coming_from_test.go
var comingFrom string

// The lines of docs/coming-from.md for users of asynq and Pulse are those of the tests below, which run them.
func TestTheLinesForUsersOfGoAreTested(t *testing.T) {
	page, err := os.ReadFile(ponos.InRepository("docs/coming-from.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, section := range []string{"asynq", "Pulse"} {
		_, table, _ := strings.Cut(string(page), "\n## "+section+"\n")
		table, _, _ = strings.Cut(table, "\n## ")
		lines := 0
		for row := range strings.Lines(table) {
			columns := strings.Split(row, " | `")
			if len(columns) < 2 {
				continue
			}
			line, _, _ := strings.Cut(columns[len(columns)-1], "`")
			if !strings.Contains(comingFrom, "\t"+line+"\n") {
				t.Errorf("%s: no test runs %s", section, line)
			}
			lines++
		}
		if lines < 10 {
			t.Errorf("%s has %d lines", section, lines)
		}
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestTheLinesForUsersOfAsynq(t *testing.T) {
	ctx, ann := t.Context(), []byte("ann")
	client, err := ponos.Open(ctx, "memory://asynq")
	must(t, err)
	defer client.Close()
	handlers := map[string]ponos.TaskHandler[[]byte]{
		"send": func(_ context.Context, job *ponos.Job[[]byte]) ([]byte, error) { return job.Payload() },
	}

	jobs, err := client.Pool(ctx, "jobs")
	must(t, err)
	worker, err := jobs.Work(ctx, handlers, ponos.Concurrency(8))
	must(t, err)
	task, err := jobs.Enqueue(ctx, "send", ann)
	must(t, err)
	result, err := task.Result(ctx)
	if must(t, err); string(result) != "ann" {
		t.Errorf("the result is %q", result)
	}
	_, err = jobs.Enqueue(ctx, "send", ann, ponos.Delay(time.Minute))
	must(t, err)
	_, err = jobs.Enqueue(ctx, "send", ann, ponos.Retries(3))
	must(t, err)
	_, err = jobs.Enqueue(ctx, "send", ann, ponos.TaskID("7"))
	must(t, err)
	_, err = jobs.Enqueue(ctx, "send", ann, ponos.Unique("ann"), ponos.UniqueFor(time.Hour))
	must(t, err)
	_, err = jobs.Enqueue(ctx, "send", ann, ponos.Expires(time.Hour), ponos.TimeLimit(time.Minute))
	must(t, err)
	err = jobs.Schedule(ctx, "nightly", "send", ann, ponos.Cron("30 3 * * *"), ponos.Zone("Europe/Berlin"))
	must(t, err)
	err = task.Cancel(ctx)
	must(t, err)
	dead, err := jobs.Find(ctx, ponos.FindOptions{State: "dead"})
	if must(t, err); len(dead.Tasks) > 0 {
		t.Errorf("given up: %v", dead)
	}
	err = jobs.Pause(ctx, ponos.PauseOptions{Kind: "send"})
	must(t, err, worker.Close())
}

func TestTheLinesForUsersOfPulse(t *testing.T) {
	ctx, one := t.Context(), []byte("1")
	client, err := ponos.Open(ctx, "memory://pulse")
	must(t, err)
	defer client.Close()
	feed := func(ctx context.Context, job *ponos.Job[[]byte]) ([]byte, error) {
		for {
			if more, err := job.Receive(ctx); !more {
				return nil, err
			}
		}
	}
	handlers := map[string]ponos.TaskHandler[[]byte]{"feed": feed, "tick": feed}

	prices, err := client.Map(ctx, "prices")
	must(t, err)
	changes := prices.Watch(ctx, "*", nil)
	_, err = prices.Set(ctx, "btc", one)
	must(t, err)
	btc, known := prices.Get("btc")
	if string(btc) != "1" || !known || changes == nil {
		t.Errorf("btc is %q", btc)
	}
	orders, err := client.Stream(ctx, "orders")
	must(t, err)
	sink, err := orders.Sink(ctx, "billing")
	must(t, err)
	reader, err := orders.Reader(ctx)
	must(t, err)
	_, err = orders.Publish(ctx, "created", one)
	must(t, err, sink.Close(), reader.Close())
	feeds, err := client.Pool(ctx, "feeds")
	must(t, err)
	worker, err := feeds.Work(ctx, handlers)
	must(t, err)
	_, err = feeds.Dispatch(ctx, "feed", "btc", one)
	must(t, err)
	err = feeds.Notify(ctx, "btc", one)
	must(t, err)
	err = feeds.Stop(ctx, "btc")
	must(t, err)
	_, err = feeds.Reconcile(ctx, "feed", []string{"eth"}, one)
	must(t, err)
	err = feeds.LimitQueue(ctx, ponos.Waiting(1000))
	must(t, err)
	err = feeds.Schedule(ctx, "each", "tick", one, ponos.Every(time.Minute))
	must(t, err, worker.Close())
}
