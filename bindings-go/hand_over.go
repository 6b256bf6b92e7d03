//go:build cgo

package ponos

// Returns the calls of a job in the order in which the core has answered them, so that a race has one winner in all runs.
//
// The core leaves a millisecond between two outcomes. A goroutine may need longer to wake up, or to decode its value.

import (
	"cmp"
	"context"
	"sync"
	"time"
)

// outcomePause is how long a handler has to act on a call's result before it gets an outcome. The core has the same.
const outcomePause = time.Millisecond

// handOverQueue has the calls of one job that have their answers, and have not returned yet.
type handOverQueue struct {
	// submitting lets one call at a time into the core, so that those with an answer at once enter in the core's order.
	submitting sync.Mutex

	sync.Mutex
	calls []*handOver
}

// handOver is the context of a call that returns in order. It serves one call at a time.
type handOver struct {
	context.Context
	queue *handOverQueue

	isQueued bool
	isBehind bool          // an earlier call had not returned when it got its answer
	turn     chan struct{} // closed when it is the first; nil unless it waits for that
}

// inOrder gives the context for a call of this job. End that when the answer is read.
func (h *handle) inOrder(ctx context.Context) *handOver {
	if ctx == nil {
		panic("ponos: nil Context")
	}
	return &handOver{Context: ctx, queue: &cmp.Or(h, &nothing).ofJob.handOvers}
}

// enter notes that the call has its answer. It waits for no other call, so the goroutine that takes all answers can do it.
func (o *handOver) enter() {
	o.queue.Lock()
	defer o.queue.Unlock()
	o.isQueued = true
	o.isBehind = len(o.queue.calls) > 0
	o.queue.calls = append(o.queue.calls, o)
}

// end waits for the calls that were answered earlier, and then lets later ones return.
func (o *handOver) end() { o.endAfter(0) }

// endOutcome is end for the outcome of a step or a wait. Other answers may come by the thousand, so they get no pause.
func (o *handOver) endOutcome() { o.endAfter(outcomePause) }

func (o *handOver) endAfter(pause time.Duration) {
	if !o.isQueued {
		return
	}
	if o.isBehind {
		o.awaitTurn()
		time.Sleep(pause)
	}
	o.leave()
}

func (o *handOver) awaitTurn() {
	o.queue.Lock()
	if o.queue.calls[0] == o {
		o.queue.Unlock()
		return
	}
	// It is not made in enter, because a channel belongs to the bubble of testing/synctest that makes it.
	o.turn = make(chan struct{})
	o.queue.Unlock()
	<-o.turn
}

func (o *handOver) leave() {
	o.queue.Lock()
	defer o.queue.Unlock()
	o.isQueued = false
	o.turn = nil
	o.queue.calls = o.queue.calls[1:]
	if len(o.queue.calls) > 0 && o.queue.calls[0].turn != nil {
		close(o.queue.calls[0].turn)
	}
}
