// Ring has departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
// of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
// repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//
// A rate limiter paces all peers together. A command with state counts the long delays of each airport, and each new count is published.
// Every peer keeps a board of them from its subscription, and that has to agree with the file too.
//
//	ring --peer 0|1|2|3 [--after FLIGHT] [--data DIR] [--disk DIR]
package main

import (
	"context"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

var peers = []string{"127.0.0.1:7411", "127.0.0.1:7412", "127.0.0.1:7413", "127.0.0.1:7414"}

// Flights a second, of all peers together: so there is time to kill peers while flights are written.
const rate, burst = 1200, 20

type flight struct {
	origin string
	delay  int
}

func main() {
	number := flag.Int("peer", 0, "which of the four it is")
	after := flag.Int("after", 0, "the last flight that it has written before it was killed")
	data := flag.String("data", "examples/data", "where the flights are")
	disk := flag.String("disk", "", "where this peer keeps its keys")
	flag.Parse()
	rows, err := readFlights(*data)
	if err == nil {
		err = run(context.Background(), *number, *after, *disk, rows)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "ring:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, number, after int, disk string, rows []flight) (err error) {
	url := fmt.Sprintf("ring://%s/departures?peers=%s", peers[number], strings.Join(peers, ","))
	ring, err := ponos.JoinRingWith(ctx, url, ponos.JoinOptions{DataDir: disk})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, ring.Close()) }()
	delays, err := openDelays(ctx, ring)
	if err != nil {
		return err
	}
	err = until(func() (bool, error) {
		status, err := ring.Status(ctx)
		return status.Ready, err
	})
	if err != nil {
		return err
	}
	fmt.Println("a peer joins")
	flights, err := ponos.StoreOf(ctx, ring, "flights", ponos.Text())
	if err != nil {
		return err
	}
	pace, err := ring.Limiter(ctx, "pace", rate, time.Second, ponos.LimiterOptions{Burst: burst})
	if err != nil {
		return err
	}
	board := make(chan error, 1)
	go func() { board <- delays.follow(ctx, longDelays(rows)) }()
	for at := after + 1; at <= len(rows); at++ {
		if at%len(peers) != number {
			continue
		}
		if at/len(peers)%burst == 0 { // one call pays for a burst of flights
			if _, err := pace.Wait(ctx, "flights", ponos.WaitOptions{Cost: burst}); err != nil {
				return err
			}
		}
		if _, err := flights.Set(ctx, strconv.Itoa(at), rows[at-1].origin); err != nil {
			return err
		}
		if err := delays.report(ctx, at, rows[at-1]); err != nil {
			return err
		}
		fmt.Println("wrote", at)
	}
	if err := <-board; err != nil {
		return err
	}
	if err := waitForOthers(ctx, ring, number); err != nil {
		return err
	}
	if err := compare(ctx, flights, delays, rows); err != nil {
		return err
	}
	return ring.Leave(ctx)
}

// waitForOthers says that this peer has written its flights, and waits until all have.
func waitForOthers(ctx context.Context, ring *ponos.Ring, number int) error {
	done, err := ponos.StoreOf(ctx, ring, "done", ponos.Text())
	if err != nil {
		return err
	}
	if _, err := done.Set(ctx, strconv.Itoa(number), "yes"); err != nil {
		return err
	}
	return until(func() (bool, error) {
		count, err := done.Count(ctx)
		return count == len(peers), err
	})
}

// compare checks that the ring has as many flights and long delays of each airport as the file.
func compare(ctx context.Context, flights *ponos.Store[string], delays delays, rows []flight) error {
	wanted, kept, sum := map[string]int{}, map[string]int{}, 0
	for _, row := range rows {
		wanted[row.origin]++
	}
	for entry, err := range flights.All(ctx) {
		if err != nil {
			return err
		}
		kept[string(entry.Value)]++
		sum++
	}
	counted, err := delays.stored(ctx)
	if err != nil {
		return err
	}
	long := 0
	for _, count := range counted {
		long += count
	}
	found := fmt.Sprintf("%d flights from %d airports, %d long delays", sum, len(kept), long)
	if !maps.Equal(kept, wanted) || !maps.Equal(counted, longDelays(rows)) {
		return fmt.Errorf("the totals differ from the file; the ring has %s", found)
	}
	fmt.Println("Exact:", found)
	return nil
}

func until(holds func() (bool, error)) error {
	for {
		if is, err := holds(); is || err != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func readFlights(folder string) ([]flight, error) {
	file, err := os.Open(filepath.Join(folder, "flights-2001q1.csv"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, err
	}
	var flights []flight
	for _, row := range rows[1:] {
		delay, err := strconv.Atoi(row[1])
		if err != nil {
			return nil, err
		}
		flights = append(flights, flight{row[3], delay})
	}
	return flights, nil
}
