// Ponos-bench-asynq measures the task queue of github.com/hibiken/asynq, so that the figures of Ponos can be put beside
// those of a peer measured on the same machine, in the same sitting and against the same server.
//
// It prints one JSON object a measurement to stdout; everything else goes to stderr. See ../README.md.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
	"ponos-bench/measure"
)

const (
	callers  = 64
	backlog  = callers * 600
	pickedUp = 200
	pause    = 23 * time.Millisecond
)

var payload = make([]byte, 100)

type session struct {
	ctx    context.Context
	redis  asynq.RedisClientOpt
	direct *redis.Client
	client *asynq.Client
	*measure.Reporter
}

func main() {
	addr := flag.String("redis", "127.0.0.1:6379", "`host:port` of the Redis server")
	seconds := flag.Float64("seconds", 2, "how long to measure each point")
	flag.Parse()
	to := asynq.RedisClientOpt{Addr: *addr}
	s := &session{context.Background(), to, redis.NewClient(&redis.Options{Addr: *addr}), asynq.NewClient(to), measure.NewReporter(os.Stdout)}
	defer s.client.Close()
	for _, bench := range []func() error{
		s.hold,
		func() error { return s.enqueue(1, *seconds) },
		func() error { return s.enqueue(callers, *seconds) },
		s.process,
		s.pickUp,
	} {
		if err := bench(); err != nil {
			fmt.Fprintln(os.Stderr, "ponos-bench-asynq:", err)
			os.Exit(1)
		}
	}
}

func (s *session) add(queue string) error {
	_, err := s.client.EnqueueContext(s.ctx, asynq.NewTask("work", payload), asynq.Queue(queue))
	return err
}

func (s *session) enqueue(callers int, seconds float64) error {
	load, err := measure.Run(callers, time.Duration(seconds*float64(time.Second)), func(int) func() error {
		return func() error { return s.add("enqueue") }
	})
	if err != nil {
		return err
	}
	return s.Report(measure.Sample{Bench: "enqueue", Params: map[string]any{"callers": callers}, Ops: load.PerSecond(),
		P50: measure.Percentile(load.Latencies, .5), P99: measure.Percentile(load.Latencies, .99)})
}

// work runs what is in a queue.
func (s *session) work(queue string, handler asynq.HandlerFunc) (*asynq.Server, error) {
	server := asynq.NewServer(s.redis, asynq.Config{Concurrency: callers, Queues: map[string]int{queue: 1}, LogLevel: asynq.FatalLevel})
	return server, server.Start(handler)
}

// hold is a worker that never ends its task, until it is killed. Without PONOS_HOLD it does nothing.
func (s *session) hold() error {
	role := os.Getenv("PONOS_HOLD")
	if role == "" {
		return nil
	}
	_, err := s.work("hold", func(context.Context, *asynq.Task) error {
		fmt.Println("started")
		select {}
	})
	if err == nil && role == "first" {
		err = s.add("hold")
	}
	if err != nil {
		return err
	}
	select {}
}

func (s *session) process() error {
	before, memory := s.spent(), s.info("memory", "used_memory")
	var all sync.WaitGroup
	errs := make([]error, callers)
	for caller := range callers {
		all.Go(func() {
			for range backlog / callers {
				if errs[caller] = s.add("process"); errs[caller] != nil {
					return
				}
			}
		})
	}
	all.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	waiting := (s.info("memory", "used_memory") - memory) / backlog
	var done atomic.Int64
	finished := make(chan bool)
	start := time.Now()
	server, err := s.work("process", func(context.Context, *asynq.Task) error {
		if done.Add(1) == backlog {
			close(finished)
		}
		return nil
	})
	if err != nil {
		return err
	}
	<-finished
	rate := backlog / time.Since(start).Seconds()
	server.Shutdown()
	after := s.spent()
	for _, sample := range []measure.Sample{
		{Bench: "process", Params: map[string]any{"concurrency": callers}, Ops: rate},
		{Bench: "commands", Count: (after.commands - before.commands) / backlog},
		{Bench: "server_cpu", NsOp: (after.cpu - before.cpu) * 1e9 / backlog},
		{Bench: "bytes_waiting", Count: waiting},
	} {
		if err := s.Report(sample); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) pickUp() error {
	started := make(chan time.Time, 1)
	server, err := s.work("pick-up", func(context.Context, *asynq.Task) error {
		started <- time.Now()
		return nil
	})
	if err != nil {
		return err
	}
	defer server.Shutdown()
	var latencies []time.Duration
	// It looks once a second when there was nothing to do: fewer tell as much.
	for range pickedUp / 10 {
		time.Sleep(pause)
		asked := time.Now()
		if err := s.add("pick-up"); err != nil {
			return err
		}
		latencies = append(latencies, (<-started).Sub(asked))
	}
	return s.Report(measure.Sample{Bench: "pick_up", P50: measure.Percentile(latencies, .5), P99: measure.Percentile(latencies, .99)})
}

// spent is what the server has done so far.
type spent struct {
	commands float64
	cpu      float64
}

func (s *session) spent() spent {
	var commands float64
	for line := range strings.SplitSeq(s.direct.Info(s.ctx, "commandstats").Val(), "\r\n") {
		name, rest, _ := strings.Cut(line, ":calls=")
		calls, _, _ := strings.Cut(rest, ",")
		if number, err := strconv.ParseFloat(calls, 64); err == nil && name != "cmdstat_info" {
			commands += number
		}
	}
	return spent{commands, s.info("cpu", "used_cpu_user") + s.info("cpu", "used_cpu_sys")}
}

// info is a number that the server tells of itself.
func (s *session) info(section, name string) float64 {
	for line := range strings.SplitSeq(s.direct.Info(s.ctx, section).Val(), "\r\n") {
		if value, ok := strings.CutPrefix(line, name+":"); ok {
			number, _ := strconv.ParseFloat(value, 64)
			return number
		}
	}
	return 0
}
