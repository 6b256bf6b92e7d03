package ponos

/*
#cgo noescape ponos_take
#cgo nocallback ponos_take
#include "ponos.h"
*/
import "C"

import (
	"context"
	"os"
	"runtime/cgo"
	"syscall"
	"unsafe"
)

// One of the goroutines that wait takes the answers of all, when Go's poller wakes it. So an answer wakes one thread.
// No goroutine is there for that alone: leak checks and testing/synctest would fail on it.
var (
	// turn is full while a goroutine takes answers. That one owns batchBuffer.
	turn        = make(chan struct{}, 1)
	batchBuffer [32 << 10]byte
	// bell is readable when there are answers. It is nil if the core has none, and then no call waits.
	bell syscall.RawConn
)

func watchBell(descriptor int) {
	bell, _ = os.NewFile(uintptr(descriptor), "ponos").SyscallConn()
}

// wait returns when the call has its answer, and whether it was canceled.
func (c *call) wait(ctx context.Context, cancel func()) (canceled bool) {
	for stop := ctx.Done(); ; stop = nil {
		select {
		case <-c.done:
			return canceled
		case turn <- struct{}{}:
			if stop == nil {
				c.takeUntilAnswered()
				return canceled
			}
			return canceledDuring(ctx, cancel, c.takeUntilAnswered)
		case <-stop:
			canceled = true
			cancel()
		}
	}
}

// canceledDuring calls cancel if ctx ends before work has returned, and never later.
func canceledDuring(ctx context.Context, cancel, work func()) bool {
	canceled := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		cancel()
		close(canceled)
	})
	work()
	if stop() {
		return false
	}
	<-canceled
	return true
}

// takeUntilAnswered is for the goroutine that has the turn, and gives that up.
func (c *call) takeUntilAnswered() {
	err := bell.Read(func(uintptr) bool {
		if len(c.done) == 0 {
			takeAnswers()
		}
		return len(c.done) > 0
	})
	if err != nil {
		panic("ponos: answers cannot be waited for: " + err.Error())
	}
	<-turn
	<-c.done
}

// takeIfFree is for a goroutine that must not wait for the bell.
func takeIfFree() {
	select {
	case turn <- struct{}{}:
		takeAnswers()
		<-turn
	default:
	}
}

func takeAnswers() {
	reply := C.ponos_take((*C.uint8_t)(&batchBuffer[0]), C.size_t(len(batchBuffer)))
	if reply.held == 0 {
		dispatch(batchBuffer[:reply.len])
		return
	}
	dispatch(unsafe.Slice((*byte)(reply.data), int(reply.len)))
	C.ponos_free(reply.held)
}

// dispatch gives each answer of a batch to its call.
func dispatch(batch []byte) {
	for a := (answer{batch}); len(a.rest) > 0; {
		c := cgo.Handle(a.rawU64()).Value().(*call)
		c.answer = answer{append(c.room[:0], a.take(int(a.rawU64()))...)}
		if c.order != nil {
			c.order.enterLate()
		}
		// One signal, and nothing after it: from then on the call may be another's.
		if c.then != nil {
			go c.then()
		} else if c.done != nil {
			c.done <- struct{}{}
		} else {
			c.come.Store(true)
		}
	}
}
