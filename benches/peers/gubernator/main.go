// Three processes of gubernator. The callers are in the first, and call it without a socket, as those of Ponos do.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/gubernator-io/gubernator/v2"

	"ponos-bench/measure"
)

const callers = 64

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

// run is a member if it gets its own address and those of all; else it measures.
func run(addresses []string) error {
	if len(addresses) > 0 {
		if _, err := start(addresses[0], addresses[1:]); err != nil {
			return err
		}
		return measure.Serve()
	}
	addresses = []string{freeAddress(), freeAddress(), freeAddress()}
	for _, address := range addresses[1:] {
		stop, err := measure.Spawn(append([]string{address}, addresses...)...)
		if err != nil {
			return err
		}
		defer stop()
	}
	member, err := start(addresses[0], addresses)
	if err != nil {
		return err
	}
	var many, hot []string
	for number := range 10_000 {
		key := strconv.Itoa(number)
		many = append(many, key)
		if owner, err := member.GetPeer(context.Background(), "bench_"+key); err == nil && !owner.Info().IsOwner {
			hot = []string{key}
		}
	}
	for _, bench := range []string{"warm_up", "many_keys"} {
		if err := check(member, bench, many); err != nil {
			return err
		}
	}
	return check(member, "hot_key", hot)
}

func freeAddress() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

func start(own string, all []string) (*gubernator.V1Instance, error) {
	config := gubernator.DaemonConfig{GRPCListenAddress: own, AdvertiseAddress: own, HTTPListenAddress: freeAddress()}
	daemon, err := gubernator.SpawnDaemon(context.Background(), config)
	if err != nil {
		return nil, err
	}
	var peers []gubernator.PeerInfo
	for _, address := range all {
		peers = append(peers, gubernator.PeerInfo{GRPCAddress: address})
	}
	daemon.SetPeers(peers)
	return daemon.V1Server, nil
}

func check(member *gubernator.V1Instance, bench string, keys []string) error {
	load, err := measure.Run(callers, 2*time.Second, func(caller int) func() error {
		at := caller * 7_919
		return func() error {
			at += 31
			request := &gubernator.RateLimitReq{Name: "bench", UniqueKey: keys[at%len(keys)], Hits: 1, Limit: 1e9, Duration: 3_600_000}
			reply, err := member.GetRateLimits(context.Background(), &gubernator.GetRateLimitsReq{Requests: []*gubernator.RateLimitReq{request}})
			if err == nil && (reply.Responses[0].Error != "" || reply.Responses[0].Status != gubernator.Status_UNDER_LIMIT) {
				return fmt.Errorf("a check was not allowed: %v", reply)
			}
			return err
		}
	})
	if err != nil {
		return err
	}
	return measure.NewReporter(os.Stdout).Report(measure.Sample{
		Bench: bench, Params: map[string]any{"callers": callers}, Ops: load.PerSecond(),
		P50: measure.Percentile(load.Latencies, 0.5), P99: measure.Percentile(load.Latencies, 0.99),
	})
}
