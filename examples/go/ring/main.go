// Ring has departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
// of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
// repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.
//
//	ring --peer 0|1|2|3 [--after FLIGHT] [--data DIR]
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

// pause is the time between two writes: so there is time to kill peers while flights are written.
const pause = 3 * time.Millisecond

func main() {
	number := flag.Int("peer", 0, "which of the four it is")
	after := flag.Int("after", 0, "the last flight that it has written before it was killed")
	data := flag.String("data", "examples/data", "where the flights are")
	flag.Parse()
	origins, err := readOrigins(*data)
	if err == nil {
		err = run(context.Background(), *number, *after, origins)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "ring:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, number, after int, origins []string) (err error) {
	ring, err := ponos.JoinRing(ctx, fmt.Sprintf("ring://%s/departures?peers=%s", peers[number], strings.Join(peers, ",")))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, ring.Close()) }()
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
	for flight := after + 1; flight <= len(origins); flight++ {
		if flight%len(peers) != number {
			continue
		}
		if _, err := flights.Set(ctx, strconv.Itoa(flight), origins[flight-1]); err != nil {
			return err
		}
		fmt.Println("wrote", flight)
		time.Sleep(pause)
	}
	if err := waitForOthers(ctx, ring, number); err != nil {
		return err
	}
	if err := compare(ctx, flights, origins); err != nil {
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

// compare checks that the ring has as many flights of each airport as the file.
func compare(ctx context.Context, flights *ponos.Store[string], origins []string) error {
	wanted, kept, sum := map[string]int{}, map[string]int{}, 0
	for _, origin := range origins {
		wanted[origin]++
	}
	for entry, err := range flights.All(ctx) {
		if err != nil {
			return err
		}
		kept[string(entry.Value)]++
		sum++
	}
	if !maps.Equal(kept, wanted) {
		return fmt.Errorf("the totals differ from the file; the ring has %d of %d flights", sum, len(origins))
	}
	fmt.Printf("Exact: %d flights from %d airports\n", sum, len(kept))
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

// readOrigins returns the airport that each flight has left.
func readOrigins(folder string) ([]string, error) {
	file, err := os.Open(filepath.Join(folder, "flights-2001q1.csv"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, err
	}
	var origins []string
	for _, row := range rows[1:] {
		origins = append(origins, row[3])
	}
	return origins, nil
}
