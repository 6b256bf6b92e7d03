// The Go driver of the scenarios: does what requests say with the installed module, and asserts nothing.
//
// Requests and answers are JSON lines, as tests/programs/conductor/src/driver/session.rs describes them. Methods are found by their names, and
// options in options.go, so a new one needs nothing here.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"os"
	"reflect"
	"sync"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

type request struct {
	call
	ID     uint64
	As     string
	Within time.Duration `json:"within_ms"`
}

type record map[string]any

var ctx = context.Background()

// objects are what requests have made, and what handlers were given, by name.
var objects sync.Map

func main() {
	in := json.NewDecoder(os.Stdin)
	for r := new(request); in.Decode(r) == nil; r = new(request) {
		go r.answer()
	}
}

func (r *request) answer() {
	made, err := r.run()
	say(record{"id": r.ID, "ok": made, "error": err})
}

// say writes a line at once, so lines never mix.
func say(what record) { _ = json.NewEncoder(os.Stdout).Encode(what) }

func (r *request) run() (any, error) {
	if r.Within > 0 {
		return r.next()
	}
	made, err := result(r.call.run())
	if r.As != "" && err == nil {
		objects.Store(r.As, made)
	}
	return made, err
}

// next is the next item, which requests name by its number; none at the end.
func (r *request) next() (any, error) {
	late, stop := context.WithTimeout(ctx, r.Within*time.Millisecond)
	defer stop()
	for item, err := range r.on().MethodByName("Events").Call([]reflect.Value{reflect.ValueOf(late)})[0].Seq2() {
		if late.Err() != nil {
			return nil, &ponos.Error{Kind: ponos.ErrTimeout, Message: "nothing came in time"}
		}
		if event, is := item.Interface().(ponos.Delivery[[]byte]); is {
			objects.Store(fmt.Sprintf("%s/%d", r.As, event.ID.Seq()), event)
		}
		failure, _ := err.Interface().(error)
		return []any{item.Interface()}, failure
	}
	return nil, nil
}

// watching is a watch that has begun: it is for one loop, which goes on with each request.
type watching struct {
	pull func() (ponos.Event, error, bool)
	stop context.CancelFunc
}

func watch(m *ponos.Map, filters []ponos.Filter, from ponos.Start) *watching {
	watched, stop := context.WithCancel(ctx)
	pull, _ := iter.Pull2(m.Watch(watched, filters[0], &ponos.WatchOptions{From: from, Or: filters[1:]}))
	return &watching{pull, stop}
}

func (w *watching) Close() { w.stop() }

// Events gives one event; the watch is over if the context ends before.
func (w *watching) Events(late context.Context) iter.Seq2[ponos.Event, error] {
	return func(yield func(ponos.Event, error) bool) {
		defer context.AfterFunc(late, w.stop)()
		if event, err, more := w.pull(); more {
			yield(event, err)
		}
	}
}
