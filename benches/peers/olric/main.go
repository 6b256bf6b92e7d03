// Ponos-bench-olric measures the distributed maps of github.com/olric-data/olric, embedded, so that the figures of rings can be put
// beside those of a peer measured on the same machine, in the same sitting.
//
// It prints one JSON object a measurement to stdout; everything else goes to stderr. See ../README.md.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/olric-data/olric"
	"github.com/olric-data/olric/config"
	"ponos-bench/measure"
)

const (
	members  = 4
	keys     = 10_000
	duration = 2 * time.Second
)

var value = make([]byte, 100)

// memberFlag makes this program a member of the cluster of another process.
const memberFlag = "--member"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "ponos-bench-olric:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) > 1 && args[0] == memberFlag {
		return serve(args[1], args[2:])
	}
	report := measure.NewReporter(os.Stdout)
	for _, processes := range []int{members, 1} {
		for _, copies := range []int{1, 3} {
			if err := bench(report, copies, processes); err != nil {
				return err
			}
		}
	}
	return nil
}

// bench has a cluster of its own, in which each key has so many copies, and most of them have to answer.
func bench(report *measure.Reporter, copies, processes int) error {
	ctx, first, peers, others := context.Background(), (*olric.Olric)(nil), []string(nil), []*process(nil)
	for range members - processes + 1 {
		member, address, err := start(copies, peers)
		if err != nil {
			return err
		}
		defer member.Shutdown(ctx)
		if peers = append(peers, address); first == nil {
			first = member
		}
	}
	for range processes - 1 {
		other, address, err := spawn(copies, peers)
		if err != nil {
			return err
		}
		defer other.stop()
		others, peers = append(others, other), append(peers, address)
	}
	time.Sleep(3 * time.Second) // until all have what they own
	store, err := first.NewEmbeddedClient().NewDMap("bench")
	if err != nil {
		return err
	}
	set := func(key string) error { return store.Put(ctx, key, value) }
	get := func(key string) error { _, err := store.Get(ctx, key); return err }
	for number := range keys {
		if err := set(strconv.Itoa(number)); err != nil {
			return err
		}
	}
	for _, callers := range []int{1, 16, 64, 256} {
		if processes > 1 && callers != 1 && callers != 64 {
			continue
		}
		if err := calls(report, copies, callers, others, set, get); err != nil {
			return err
		}
	}
	return nil
}

// calls measures set and get by so many callers.
func calls(report *measure.Reporter, copies, callers int, others []*process, set, get func(string) error) error {
	for _, call := range []struct {
		name string
		do   func(key string) error
	}{{"set", set}, {"get", get}} {
		before, err := spentByAll(others)
		if err != nil {
			return err
		}
		load, err := measure.Run(callers, duration, func(caller int) func() error {
			number := caller * 7_919
			return func() error {
				number += 31
				return call.do(strconv.Itoa(number % keys))
			}
		})
		if err != nil {
			return err
		}
		after, err := spentByAll(others)
		if err != nil {
			return err
		}
		params := map[string]any{"callers": callers, "copies": copies, "processes": 1 + len(others)}
		err = report.Report(measure.Sample{
			Bench: call.name, Params: params, Ops: load.PerSecond(),
			NsOp: float64((after - before).Nanoseconds()) / float64(load.Ops),
			P50:  measure.Percentile(load.Latencies, .5), P99: measure.Percentile(load.Latencies, .99),
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// start runs a member that knows these others, and says where they find it.
func start(copies int, peers []string) (*olric.Olric, string, error) {
	ready := make(chan struct{})
	c := config.New("local")
	c.BindAddr, c.BindPort = "127.0.0.1", port()
	c.MemberlistConfig.BindAddr, c.MemberlistConfig.BindPort = "127.0.0.1", port()
	c.MemberlistConfig.AdvertisePort = c.MemberlistConfig.BindPort
	c.Peers, c.ReplicaCount, c.ReadQuorum, c.WriteQuorum = peers, copies, copies/2+1, copies/2+1
	c.LogOutput = io.Discard
	c.Started = func() { close(ready) }
	member, err := olric.New(c)
	if err != nil {
		return nil, "", err
	}
	ended := make(chan error, 1)
	go func() { ended <- member.Start() }()
	select {
	case err := <-ended:
		return nil, "", err
	case <-ready:
		return member, fmt.Sprint("127.0.0.1:", c.MemberlistConfig.BindPort), nil
	}
}

// port is one that nobody uses, as far as one can know.
func port() int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}
