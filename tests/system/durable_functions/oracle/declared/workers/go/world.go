package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

const pollPause = 100 * time.Millisecond

var (
	runs atomic.Int64
	// releases counts how often the test has let the standing runs go on.
	releases atomic.Int64
	// flaked has the flaky steps that have failed: each does once in a process.
	flaked sync.Map
	// reached has the points at which a run of this process has stood.
	reached sync.Map
)

type payload struct {
	Case   int    `json:"case"`
	Round  int    `json:"round"`
	Effect string `json:"effect"`
}

// world is what is outside a program. It writes what each run sees and does to the journal.
type world struct {
	payload
	job  *ponos.Job[any]
	id   string
	lock sync.Mutex
	seen map[string]string
}

func newWorld(job *ponos.Job[any]) *world {
	own, err := ponos.JobAs[payload](job).Payload()
	check(err)
	id := fmt.Sprintf("%d.%d", os.Getpid(), runs.Add(1))
	return &world{payload: own, job: job, id: id, seen: map[string]string{}}
}

func (w *world) report(what, name, value string) { w.write(what, w.key(name), value) }

func (w *world) write(what, key, value string) {
	check(json.NewEncoder(os.Stdout).Encode([]any{w.Case, w.id, what, key, value}))
}

func (w *world) key(name string) string { return fmt.Sprintf("%d/%s", w.Round, name) }

func (w *world) unique(name string) string { return fmt.Sprintf("%d-%d-%s", w.Case, w.Round, name) }

// askFor has the test send this signal, the messages of this mailbox, or a cancel.
func (w *world) askFor(name string) string {
	w.report("ask", name, "before "+w.key(name))
	return name
}

// act is the function of a step.
func (w *world) act(ctx context.Context, step node) (string, error) {
	token := w.job.TokenOf(step.Label)
	if step.Variant == "flaky" && isFirst(&flaked, w.unique(step.Effect)) {
		w.report("flake", step.Effect, token)
		return "", errors.New("try again")
	}
	w.report("begin", step.Effect, token)
	if err := w.reach(ctx, "in "+w.key(step.Effect)); err != nil {
		return "", err
	}
	time.Sleep(step.duration())
	if step.Value != "" {
		return "", errorOf(step.Variant, step.Value)
	}
	return step.Effect, nil
}

func (w *world) see(ctx context.Context, name, value string) error {
	w.lock.Lock()
	w.seen[name] = value
	w.lock.Unlock()
	w.report("see", name, value)
	return w.reach(ctx, "after "+w.key(name))
}

func (w *world) sight(name string) string {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.seen[name]
}

// reach waits for the disturbance, if one is planned here.
func (w *world) reach(ctx context.Context, point string) error {
	at := slices.Index(plan.Points[w.Case], point)
	if at < 0 {
		return nil
	}
	if plan.Suspends {
		name := fmt.Sprintf("pause-%d", at)
		w.report("ask", name, point)
		_, _, err := w.job.Wait(ctx, name, ponos.SignalOptions{})
		return err
	}
	if !isFirst(&reached, w.unique(point)) {
		return nil
	}
	before := releases.Load()
	w.write("stand", point, "")
	for ctx.Err() == nil && w.job.StopReason() == "" && releases.Load() == before {
		time.Sleep(pollPause)
	}
	return nil
}

func isFirst(known *sync.Map, key string) bool {
	_, isKnown := known.LoadOrStore(key, true)
	return !isKnown
}
