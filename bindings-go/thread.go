//go:build cgo

package ponos

// Waits for a thread that the operating system holds back. On a busy machine, a pause may pass without that thread running.

import (
	"runtime"
	"time"
)

// threadShare is the processor time that a goroutine gets to act on an outcome.
const threadShare = 200 * time.Microsecond

// thread is one of the operating system.
type thread interface {
	// isRunnable is whether it runs, or waits for a processor.
	isRunnable() bool
	processorTime() (_ time.Duration, isKnown bool)
}

// threadMark is a thread, and its processor time when a call returned on it. The zero value has no thread.
type threadMark struct {
	thread thread
	used   time.Duration
}

func markOf(t thread) threadMark {
	if t == nil {
		return threadMark{}
	}
	used, _ := t.processorTime()
	return threadMark{t, used}
}

// isHeldBack is whether the thread wants to run, and has not had its share since the mark.
func (m threadMark) isHeldBack() bool {
	if m.thread == nil {
		return false
	}
	used, isKnown := m.thread.processorTime()
	return isKnown && used-m.used < threadShare && m.thread.isRunnable()
}

// untilRun waits while the thread is held back, for at most maxTurnWait.
func (m threadMark) untilRun() {
	// The clock of a bubble of testing/synctest gives a thread no time.
	if !m.isHeldBack() || bubbled() {
		return
	}
	for began := time.Now(); m.isHeldBack() && time.Since(began) < maxTurnWait; {
		time.Sleep(threadShare)
	}
	// Go takes a goroutine off a thread that has stood still for long. This queues the caller behind it.
	runtime.Gosched()
}
