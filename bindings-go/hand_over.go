//go:build cgo

package ponos

// Returns the calls of a job in the order in which the core has answered them, so that a race has one winner in all runs.
//
// The core leaves a millisecond between two outcomes. A goroutine may need longer to wake up, to decode its value, or to get a
// processor for acting on it.

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"
)

// outcomePause is how long a handler has to act on a call's result before it gets an outcome. The core has the same.
const outcomePause = time.Millisecond

// maxTurnWait bounds the wait for earlier calls. Their codec may need the goroutine that waits, or a lock that it holds.
const maxTurnWait = 3 * time.Second

// handOverQueue has the calls of one job that have their answers, and have not returned yet.
type handOverQueue struct {
	// submitting lets one call at a time into the core, so that those with an answer at once enter in the core's order.
	submitting sync.Mutex

	sync.Mutex
	calls  []*handOver
	acting threadMark // where the last outcome has returned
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
	queue := &cmp.Or(h, &nothing).ofJob.handOvers
	queue.actingElsewhere() // so a goroutine never waits for its own last outcome
	return &handOver{Context: ctx, queue: queue}
}

// enterLate is enter for the goroutine that takes all answers. A call that is in the core may have an earlier answer already.
func (o *handOver) enterLate() {
	o.queue.submitting.Lock()
	defer o.queue.submitting.Unlock()
	o.enter()
}

// enter notes that the call has its answer. Its caller holds submitting.
func (o *handOver) enter() {
	o.queue.Lock()
	defer o.queue.Unlock()
	o.isQueued = true
	o.isBehind = len(o.queue.calls) > 0
	o.queue.calls = append(o.queue.calls, o)
}

// end waits for the calls that were answered earlier, and then lets later ones return.
func (o *handOver) end() {
	if o.isQueued {
		o.untilTurn(0)
		o.leave(false)
	}
}

// endOutcome is end for the outcome of a step or a wait. Other answers may come by the thousand, so they get no pause.
func (o *handOver) endOutcome() {
	if o.isQueued {
		o.untilTurn(outcomePause)
		o.queue.actingElsewhere().untilRun()
		o.leave(true)
	}
}

func (o *handOver) untilTurn(pause time.Duration) {
	if !o.isBehind {
		return
	}
	select {
	case <-o.nextTurn():
		time.Sleep(pause)
	case <-o.Done():
	case <-time.After(maxTurnWait):
	}
}

// nextTurn returns a channel that is closed when all earlier calls have returned.
func (o *handOver) nextTurn() <-chan struct{} {
	o.queue.Lock()
	defer o.queue.Unlock()
	// It is not made in enter, because a channel belongs to the bubble of testing/synctest that makes it.
	turn := make(chan struct{})
	o.turn = turn
	o.queue.wakeFirst()
	return turn
}

func (o *handOver) leave(isOutcome bool) {
	o.queue.Lock()
	defer o.queue.Unlock()
	// The goroutine may have changed its thread while it waited for the lock.
	if isOutcome {
		o.queue.acting = markOf(currentThread())
	}
	o.isQueued = false
	o.turn = nil
	at := slices.Index(o.queue.calls, o)
	o.queue.calls = slices.Delete(o.queue.calls, at, at+1)
	o.queue.wakeFirst()
}

// actingElsewhere returns the mark of the last outcome. It forgets one of the caller's thread, whose goroutine has acted.
func (q *handOverQueue) actingElsewhere() threadMark {
	q.Lock()
	defer q.Unlock()
	if q.acting.thread != nil && q.acting.thread == currentThread() {
		q.acting = threadMark{}
	}
	return q.acting
}

func (q *handOverQueue) wakeFirst() {
	if len(q.calls) > 0 && q.calls[0].turn != nil {
		close(q.calls[0].turn)
		q.calls[0].turn = nil
	}
}
