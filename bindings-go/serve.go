//go:build cgo

package ponos

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

// Handler works on an event: if it returns nil, the event is acknowledged.
type Handler[T any] func(ctx context.Context, event Delivery[T]) error

// Serve calls handler for each event of a group, each in a goroutine of its own: nil acknowledges the event; after an error or
// a panic, which are told to [slog.Default], it is delivered again after the group's next pause.
//
// An event stays with its handler for as long as that runs. If another consumer gets it all the same, the handler's context is
// canceled: [context.Cause] is an error of kind [ErrFenced] then. A handler may answer the event itself, as with
// [Delivery.AckWith], if that is the last that it does. When ctx is done the group is closed, as by [Serving.Close]: so a
// program that ends with [Serving.Wait] finishes what it has begun. The contexts of handlers have the values of ctx.
//
// Check event.Err first. If it is set, the codec could not read the payload, and Payload is incomplete.
//
// With [ShareWith], several streams have one limit on their handlers.
//
// Errors: as [Stream.Sink]. Consistency: at least once; what the handler of a killed process had in hand is delivered to
// others. Cost: as [Stream.Sink], and a round trip for each answer, which all answers that meet share.
func (s *Stream[T]) Serve(ctx context.Context, group string, handler Handler[T], options ...ServeOption) (*Serving, error) {
	if handler == nil {
		panic("ponos: nil Handler")
	}
	handle := func(ctx context.Context, cancel context.CancelCauseFunc, event Delivery[T]) ([]byte, error) {
		err := handler(handlerContext{ctx, event.check, cancel, nil}, event)
		// It stays a success: a handler may skip such events on purpose.
		if err == nil && event.Err != nil {
			slog.Default().WarnContext(ctx, "ponos: a handler has accepted an event whose payload cannot be read: check event.Err", "given", event.String())
		}
		return nil, err
	}
	read := func(a *answer) *Serving {
		sink := Sink[T]{coded[T]{newHandle(a.handle(), group), s.codec}}
		return &Serving{attend(ctx, sink.handle, "serving", sink.item, handle)}
	}
	defer runtime.KeepAlive(options) // the core knows the consumer of ShareWith by number only
	return do(ctx, s.handle, "stream.serve", read, group, named(options))
}

// argument is what the core gets for it. Nil is no option, so that a loop over streams needs no case for the first.
func (s *Serving) argument() any {
	if s == nil {
		return nil
	}
	return s.handle
}

func (d Delivery[T]) check() error { return tell(context.Background(), d.from, "sink.check", d.ticket) }

// handling fetches what there is for handlers, and hands in how they have ended.
type handling struct {
	*handle
	kind string        // in the core: "serving" or "worker"
	over chan struct{} // closed when no handler is called any more
	news chan struct{} // of capacity 1: ends wait, or the core has something

	sync.Mutex
	running map[uint64]context.CancelCauseFunc // what cancels each call, by its number
	begun   []func()                           // calls that no goroutine has taken yet
	taking  bool                               // one is about to
	ended   list
}

var errGone = errors.New("the handler has ended its goroutine")

// attend calls a handler for whatever item reads, each in a goroutine of its own, until it is closed; also when ctx is done.
func attend[G fmt.Stringer](ctx context.Context, on *handle, kind string, item func(*answer) G, handler func(context.Context, context.CancelCauseFunc, G) ([]byte, error)) *handling {
	h := &handling{handle: on, kind: kind, over: make(chan struct{}), news: make(chan struct{}, 1),
		running: make(map[uint64]context.CancelCauseFunc)}
	values := context.WithoutCancel(ctx)
	stop := context.AfterFunc(ctx, func() { h.Close() })
	go func() {
		defer stop()
		h.run(func(number uint64, a *answer) {
			given := item(a)
			ctx, cancel := context.WithCancelCause(values)
			h.running[number] = cancel
			h.begun = append(h.begun, func() {
				if job, isJob := any(given).(interface{ afterBranches(func()) }); isJob {
					defer job.afterBranches(func() { cancel(nil) })
				} else {
					defer cancel(nil)
				}
				h.call(ctx, number, given, func() ([]byte, error) { return handler(ctx, cancel, given) })
			})
		})
	}()
	return h
}

// call runs a handler and reports its end, however that comes.
func (h *handling) call(ctx context.Context, number uint64, given fmt.Stringer, handler func() ([]byte, error)) {
	result, err := []byte(nil), errGone // after runtime.Goexit
	var failure any = "the handler has failed with an error that cannot be shown"
	defer func() {
		recover() // of a method of the error, or of the logger
		h.end(number, result, failure)
	}()
	defer func() {
		if panicked := recover(); panicked != nil {
			err = fmt.Errorf("panic: %v\n%s", panicked, debug.Stack())
		} else if err == errGone {
			err = fmt.Errorf("%w\n%s", err, debug.Stack())
		}
		if err == nil {
			failure = nil
			return
		}
		failure = storable(err)
		job, isJob := given.(interface{ passesCancelOn(error) bool })
		isCanceled := ctx.Err() != nil || isJob && job.passesCancelOn(err)
		if !isCanceled {
			slog.Default().ErrorContext(ctx, "ponos: a handler failed", "given", given.String(), "error", err)
		}
	}()
	if ctx.Err() != nil { // it was stopped before it began
		err = context.Cause(ctx)
		return
	}
	result, err = handler()
}

// storable is a failure as the core takes it: UTF-8, and no longer than what is kept.
func storable(failure any) string {
	return strings.ToValidUTF8(fmt.Sprintf("%.16384v", fmt.Sprint(failure)), "\uFFFD")
}

// take calls handlers one after the other: a goroutine for each would have to grow its stack each time. A handler may take
// long, so another goroutine is there for the rest before it is called.
func (h *handling) take() {
	for first := true; ; first = false {
		h.Lock()
		h.taking = h.taking && !first
		if len(h.begun) == 0 {
			h.Unlock()
			return
		}
		call := h.begun[0]
		h.begun = h.begun[1:]
		if len(h.begun) > 0 && !h.taking {
			h.taking = true
			go h.take()
		}
		h.Unlock()
		call()
	}
}

// Wait waits until the worker or consumer has ended: it was closed, or its pool, stream or client was.
//
// Errors: what ended it otherwise, or what kept it from leaving its pool or group.
func (h *handling) Wait() error { return h.until(".ended") }

// Close drains the worker or consumer: it takes no more tasks or events, lets handlers finish, and leaves. The contexts of
// those that still run after the [Grace] are canceled; two seconds later they are not waited for, and others get their work.
//
// Errors: as [Serving.Wait].
func (h *handling) Close() error { return h.until(".close") }

func (h *handling) until(op string) error {
	err := tell(context.Background(), h.handle, h.kind+op)
	<-h.over
	return err
}

// run hands in how handlers have ended, and begins what is there for them.
func (h *handling) run(begin func(number uint64, given *answer)) {
	defer close(h.over)
	idle := make(chan struct{}, 1)
	defer close(idle)
	go func() { // one for all times: a new goroutine would have to grow its stack each time
		for range idle {
			tell(context.Background(), h.handle, h.kind+".wait")
			signal(h.news)
		}
	}()
	// How many calls have begun; -1 at the end.
	read := func(a *answer) int {
		if a.list() < 0 {
			return -1
		}
		h.Lock()
		defer h.Unlock()
		first, calls := a.u64(), a.int()
		a.list() // events and jobs alike are one behind the other
		for call := range calls {
			begin(first+uint64(call), a)
		}
		for range a.list() {
			a.list()
			number, _, why := a.u64(), a.text(), readError(a)
			if cancel := h.running[number]; cancel != nil && why != nil {
				cancel(why)
			}
		}
		return calls
	}
	for {
		h.Lock()
		ended := h.ended
		h.ended = list{}
		h.Unlock()
		calls, err := do(context.Background(), h.handle, h.kind+".turn", read, batch, ended)
		if err != nil || calls < 0 {
			return
		}
		if calls > 0 {
			go h.take()
			runtime.Gosched() // they begin, and many are done by then
			continue
		}
		signal(idle)
		<-h.news
	}
}

// signal wakes the reader of a channel of capacity 1. If a signal waits there already, that is enough.
func signal(channel chan struct{}) {
	select {
	case channel <- struct{}{}:
	default:
	}
}

func (h *handling) end(number uint64, result []byte, failure any) {
	var end any = number // the number alone says that it succeeded without a result
	if failure != nil || result != nil {
		end = []any{number, result, failure}
	}
	h.Lock()
	delete(h.running, number)
	h.ended.add(end)
	h.Unlock()
	signal(h.news)
}
