//go:build cgo

package ponos

// Finds the goroutines of waiting handlers that a suspension would stop at other work.
//
// Goroutines inherit the profiler's labels, so a goroutine profile shows whose they are. One profile serves all handlers of
// the process, and none is taken for a wait that ends soon. What is not recognised as work counts as waiting, because
// goroutines that only collect the results of others must cause no warning.

import (
	"context"
	"runtime/pprof"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// runLabel is the profiler's label with the number of a run.
const runLabel = "ponos.run"

// inspectionInterval lets two inspections pass well within the 5 s after which the core suspends a handler.
const inspectionInterval = 1500 * time.Millisecond

var lastRunNumber atomic.Uint64

// waitingRuns has the jobs with open waits.
var waitingRuns = runInspector{jobs: make(map[*handle]*inspectedRun)}

type runInspector struct {
	sync.Mutex
	jobs        map[*handle]*inspectedRun
	isScheduled bool
}

type inspectedRun struct {
	waits int
	// quietIntervals counts those since a wait has begun or ended.
	quietIntervals int
	hasOtherWork   bool
}

// withRunLabel marks the goroutine of a handler, and so all that it starts. The context has the label too, for tracers that
// set the labels of a goroutine from it.
func withRunLabel[T any](handler TaskHandler[T]) TaskHandler[T] {
	return func(ctx context.Context, job *Job[T]) (result T, err error) {
		job.handle.ofJob.label = strconv.FormatUint(lastRunNumber.Add(1), 10)
		pprof.Do(ctx, pprof.Labels(runLabel, job.handle.ofJob.label), func(ctx context.Context) {
			result, err = handler(ctx, job)
		})
		return result, err
	}
}

// countWaits takes in that a wait has begun or ended. What was seen of the handler's goroutines is then out of date.
func (i *runInspector) countWaits(job *handle, change int) {
	i.Lock()
	defer i.Unlock()
	run := i.jobs[job]
	if run == nil {
		run = new(inspectedRun)
		i.jobs[job] = run
	}
	run.waits += change
	run.quietIntervals = 0
	if run.waits == 0 {
		run.setOtherWork(job, false)
		delete(i.jobs, job)
	}
	// A timer of a bubble of testing/synctest would never fire for the rest of the process.
	if !i.isScheduled && !bubbled() {
		i.isScheduled = true
		time.AfterFunc(inspectionInterval, i.inspect)
	}
}

func (r *inspectedRun) setOtherWork(job *handle, hasOtherWork bool) {
	if r.hasOtherWork == hasOtherWork {
		return
	}
	r.hasOtherWork = hasOtherWork
	if !hasOtherWork {
		job.countTimedWaits(-1)
		return
	}
	job.countTimedWaits(1)
	// A task that holds a limit is suspended before any inspection. This wakes it, and its next run stays.
	tell(context.Background(), job, "job.note_late_end")
}

func (i *runInspector) inspect() {
	due := i.dueRuns()
	var goroutines map[string][]stack
	if len(due) > 0 {
		goroutines = stacksByLabel(runLabel)
	}
	for _, job := range due {
		i.conclude(job, hasOtherWork(goroutines[job.ofJob.label]))
	}
	i.Lock()
	defer i.Unlock()
	i.isScheduled = len(i.jobs) > 0
	if i.isScheduled {
		time.AfterFunc(inspectionInterval, i.inspect)
	}
}

// dueRuns are those that have been quiet for a whole interval, and those whose other work may have ended.
func (i *runInspector) dueRuns() (due []*handle) {
	i.Lock()
	defer i.Unlock()
	for job, run := range i.jobs {
		run.quietIntervals++
		if run.quietIntervals >= 2 || run.hasOtherWork {
			due = append(due, job)
		}
	}
	return due
}

func (i *runInspector) conclude(job *handle, hasOtherWork bool) {
	i.Lock()
	defer i.Unlock()
	if run := i.jobs[job]; run != nil {
		run.setOtherWork(job, hasOtherWork)
	}
}

// hasOtherWork judges the goroutines of one run. Those that a library has left behind, such as the keep-alive of a
// connection, run no code of the handler, and do not count.
func hasOtherWork(goroutines []stack) bool {
	var ofHandler []*function
	for _, goroutine := range goroutines {
		if slices.ContainsFunc(goroutine, (*function).isOfPonos) {
			ofHandler = append(ofHandler, goroutine...)
		}
	}
	isOwn := func(f *function) bool {
		isNeighbor := func(other *function) bool { return other.pkg == f.pkg }
		return !f.isOfPonos() && !f.isOfGo() && (f.isOfProgram() || slices.ContainsFunc(ofHandler, isNeighbor))
	}
	// A closure may wait for a timer that the function around it has made.
	hasTimer := func(f *function) bool {
		isSource := func(outer *function) bool { return outer.encloses(f) && outer.makesTimer() }
		return isOwn(f) && (f.makesTimer() || slices.ContainsFunc(ofHandler, isSource))
	}
	return slices.ContainsFunc(goroutines, func(goroutine stack) bool {
		innermost := slices.IndexFunc(goroutine, isOwn)
		if innermost < 0 {
			return false
		}
		called := goroutine[:innermost]
		if slices.ContainsFunc(called, (*function).isOfPonos) {
			return false
		}
		isOnChannel := len(called) > 0 && called[len(called)-1].waitsForChannel()
		return slices.ContainsFunc(called, (*function).waitsForOutside) || isOnChannel && slices.ContainsFunc(goroutine, hasTimer)
	})
}
