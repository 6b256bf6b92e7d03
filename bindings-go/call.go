package ponos

/*
#cgo noescape ponos_submit
#cgo nocallback ponos_submit
#cgo nocallback ponos_cancel
#include <unistd.h>
#include "ponos.h"

void ponosDeliver(uint8_t *batch, size_t len);
*/
import "C"

import (
	"cmp"
	"context"
	"log/slog"
	"runtime"
	"runtime/cgo"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

// start has the core deliver to this package; everything that makes a first object calls it.
var start = sync.OnceFunc(func() {
	watchBell(int(C.ponos_start(C.PonosDeliver(C.ponosDeliver))))
	if library := local(&nothing, "schema", (*answer).text); library != schema {
		panic("ponos: the library is another than the package's: " + library + ", not " + schema + "; build it again")
	}
	listen(slog.Default, slog.LevelWarn)
})

// call is one in flight: where its answer arrives. The core knows it by number only.
type call struct {
	number uint64
	done   chan struct{} // of capacity 1, so that delivering never waits; nil if it was only used in bubbles
	come   atomic.Bool   // the signal if there is no done
	then   func()        // if no goroutine waits: started when the answer is there
	order  *handOver     // if it returns in order
	args   *packed
	answer answer
	room   [256]byte // for the answer, if it fits
}

// idle are the calls that nobody uses: as many as there ever were in flight.
var idle struct {
	sync.Mutex
	calls []*call
	all   int // with those in use
}

// buffers hold the arguments of calls. They may be large, and an idle call stays for ever: here the collector can free them.
var buffers = sync.Pool{New: func() any { return new(packed) }}

func takeCall() *call {
	c := idleCall()
	c.args = buffers.Get().(*packed)
	// A channel that is made in a bubble may not be used outside of it, and answers come from there.
	if c.done == nil && !bubbled() {
		c.done = make(chan struct{}, 1)
	}
	c.come.Store(false)
	return c
}

func idleCall() *call {
	idle.Lock()
	defer idle.Unlock()
	last := len(idle.calls) - 1
	if last < 0 {
		c := new(call)
		idle.all++
		// It is never given back, so a late delivery finds it.
		c.number = uint64(cgo.NewHandle(c))
		return c
	}
	c := idle.calls[last]
	idle.calls = idle.calls[:last]
	return c
}

func (c *call) put() {
	buffers.Put(c.args)
	c.order, c.args, c.answer = nil, nil, answer{}
	idle.Lock()
	idle.calls = append(idle.calls, c)
	idle.Unlock()
}

// do runs an operation on an object, and reads its answer.
//
// A call that has to wait is delivered exactly once, and do waits for that even if ctx is done: the core then drops
// the call at once, so no call outlives its caller and none is delivered to another.
func do[T any](ctx context.Context, on *handle, op string, read func(*answer) T, args ...any) (result T, _ error) {
	on = cmp.Or(on, &nothing)
	if ctx == nil {
		panic("ponos: nil Context")
	}
	if ctx.Err() != nil {
		on.skipCall(op, args)
		return result, interrupted(ctx, on, op, false)
	}
	c := takeCall()
	defer c.put()
	*c.args = (*c.args)[:0].add(args...)
	c.order, _ = ctx.(*handOver)
	c.run(ctx, on, op)
	if c.answer.byte() == 0 {
		return read(&c.answer), nil
	}
	e := readError(&c.answer)
	if ctx.Err() != nil && e.Kind == ErrClosed {
		return result, interrupted(ctx, on, op, e.MaybeApplied)
	}
	if e.Is(ErrTaskCancelled) {
		on.ofJob.isCompensating.Store(true)
	}
	return result, e
}

// cleanupContext is the context of a graceful end. A deferred call gets the context that a signal has canceled, and has to
// run anyway. A context that is not done yet still limits the call.
func cleanupContext(ctx context.Context) context.Context {
	if ctx != nil && ctx.Err() != nil {
		return context.WithoutCancel(ctx)
	}
	return ctx
}

// tell runs an operation that answers nothing.
func tell(ctx context.Context, on *handle, op string, args ...any) error {
	_, err := do(ctx, on, op, readNothing, args...)
	return err
}

// local does a read that never waits; it gives nothing if an argument is no UTF-8, as nothing has such a key.
func local[T any](on *handle, op string, read func(*answer) T, args ...any) T {
	found, _ := do(context.Background(), on, op, read, args...)
	return found
}

// run gets the packed answer. What waits is delivered at once if the context is done.
func (c *call) run(ctx context.Context, on *handle, op string) {
	reply := c.submitInOrder(on, op, ctx.Done() != nil)
	canceled := false
	if reply.held != 0 {
		defer func() { freeCall(reply.held, canceled) }()
	}
	switch {
	case bool(reply.waits) && bubbled():
		c.poll(ctx, reply.held)
	case bool(reply.waits):
		canceled = c.wait(ctx, func() { cancelCall(reply.held) })
	}
}

// submitInOrder is submit. A call of a job that has its answer at once enters the queue of that job.
func (c *call) submitInOrder(on *handle, op string, cancelable bool) C.PonosReply {
	if c.order == nil {
		return c.submit(on, op, cancelable)
	}
	c.order.queue.submitting.Lock()
	defer c.order.queue.submitting.Unlock()
	reply := c.submit(on, op, cancelable)
	if !reply.waits {
		c.order.enter()
	}
	return reply
}

// submit begins a call. If it need not wait, it has its answer.
func (c *call) submit(on *handle, op string, cancelable bool) C.PonosReply {
	entry := on.enter(c.number)
	reply := C.ponos_submit(on.id, (*C.uint8_t)(unsafe.StringData(op)), C.size_t(len(op)),
		(*C.uint8_t)(unsafe.SliceData(*c.args)), C.size_t(len(*c.args)), C.uint64_t(c.number), C.bool(cancelable),
		C.bool(c.then != nil), (*C.uint8_t)(&c.room[0]), C.size_t(len(c.room)))
	entry.Unlock()
	runtime.KeepAlive(on)
	switch {
	case bool(reply.waits):
	case reply.held == 0:
		c.answer = answer{c.room[:reply.len]}
	default:
		c.answer = answer{clone(unsafe.Slice((*byte)(reply.data), int(reply.len)))}
	}
	return reply
}

// whenAnswered begins an operation without arguments. If that succeeds, a new goroutine reads its answer.
func whenAnswered(on *handle, op string, read func(*answer)) {
	c := &call{args: new(packed)}
	c.then = func() {
		cgo.Handle(c.number).Delete()
		if c.answer.byte() == 0 {
			read(&c.answer)
		}
	}
	c.number = uint64(cgo.NewHandle(c))
	reply := c.submit(on, op, false)
	if reply.held != 0 {
		freeCall(reply.held, false)
	}
	if !reply.waits {
		go c.then()
	}
}

// canceling lets one canceled call at a time into the core. One context may cancel thousands at once, and each
// goroutine that waited there for another would take a thread with it.
var canceling sync.Mutex

func cancelCall(held C.size_t) {
	canceling.Lock()
	defer canceling.Unlock()
	C.ponos_cancel(held)
}

func freeCall(held C.size_t, canceled bool) {
	if canceled {
		canceling.Lock()
		defer canceling.Unlock()
	}
	C.ponos_free(held)
}

// bubbled is whether this goroutine is in a bubble of testing/synctest, which has a clock of its own, decades behind.
func bubbled() bool {
	var now syscall.Timeval
	syscall.Gettimeofday(&now) // not by C: that takes a thread when many ask
	return time.Since(time.Unix(now.Unix())).Abs() > time.Hour
}

// poll gets the answer in a bubble. Its clock stands still while a goroutine of it waits for something outside, so this
// one sleeps by that clock, and as long by the real one: what others do later comes, and so does the context's deadline.
func (c *call) poll(ctx context.Context, cancel C.size_t) {
	const moment = 100 * time.Microsecond
	for canceled := false; len(c.done) == 0 && !c.come.Load(); {
		if !canceled && ctx.Err() != nil {
			cancelCall(cancel)
			canceled = true
		}
		takeIfFree()
		C.usleep(C.useconds_t(moment / time.Microsecond))
		time.Sleep(moment)
	}
	if !c.come.Load() {
		<-c.done
	}
}

// ponosDeliver is called by one thread of the core, a batch at a time.
//
//export ponosDeliver
func ponosDeliver(batch *C.uint8_t, length C.size_t) {
	dispatch(unsafe.Slice((*byte)(batch), int(length)))
}
