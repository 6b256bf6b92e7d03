package main

import (
	"fmt"
	"sync/atomic"

	"goa.design/pulse/pool"
	"ponos-bench/measure"
)

// dispatchers is how many callers dispatch jobs at once.
const dispatchers = 16

// idleJob does nothing until it is stopped.
type idleJob struct{ started atomic.Int64 }

func (j *idleJob) Start(*pool.Job) error { j.started.Add(1); return nil }

func (j *idleJob) Stop(string) error { return nil }

// benchDispatch measures the dispatch of jobs, each under a key of its own, to one worker.
func benchDispatch(s *session) error {
	rdb := s.client(bigPool)
	defer rdb.Close()
	node, err := pool.AddNode(s.ctx, "dispatch", rdb, pool.WithMaxQueuedJobs(1_000_000))
	if err != nil {
		return err
	}
	jobs := new(idleJob)
	if _, err := node.AddWorker(s.ctx, jobs); err != nil {
		return err
	}
	dispatch := func(caller int) func() error {
		number := 0
		return func() error {
			number++
			return node.DispatchJob(s.ctx, fmt.Sprintf("%d-%d", caller, number), make([]byte, measure.PayloadBytes))
		}
	}
	load, err := measure.Run(dispatchers, s.duration, dispatch)
	if err != nil {
		return err
	}
	if started := jobs.started.Load(); started != int64(load.Ops) {
		return fmt.Errorf("%d jobs were dispatched, and %d started", load.Ops, started)
	}
	return s.Report(measure.Sample{
		Bench:  "dispatch",
		Params: map[string]any{"callers": dispatchers},
		Ops:    load.PerSecond(),
		P50:    measure.Percentile(load.Latencies, 0.50),
		P99:    measure.Percentile(load.Latencies, 0.99),
	})
}

// heldJob says that it has started.
type heldJob struct{}

func (heldJob) Start(*pool.Job) error { fmt.Println("started"); return nil }

func (heldJob) Stop(string) error { return nil }

// hold is a worker that keeps its job until it is killed.
func hold(s *session, role string) error {
	node, err := pool.AddNode(s.ctx, "hold", s.client(bigPool))
	if err == nil {
		_, err = node.AddWorker(s.ctx, heldJob{})
	}
	if err == nil && role == "first" {
		err = node.DispatchJob(s.ctx, "key", nil)
	}
	if err != nil {
		return err
	}
	select {}
}
