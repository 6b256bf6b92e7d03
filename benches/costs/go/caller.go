// The callers in Go: see ../README.md. It is built with ponos.go or with pulse.go.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func heapAllocations() uint64 {
	var statistics runtime.MemStats
	runtime.ReadMemStats(&statistics)
	return statistics.Mallocs
}

func main() {
	call := open(os.Args[1], os.Args[2])
	callers := must(strconv.Atoi(os.Args[3]))
	keys := make([]string, 1_000)
	for number := range keys {
		keys[number] = "key-" + strconv.Itoa(number)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		times := make([]time.Duration, must(strconv.Atoi(lines.Text())))
		before := heapAllocations()
		var all sync.WaitGroup
		for caller := range callers {
			all.Go(func() {
				for number := caller; number < len(times); number += callers {
					start := time.Now()
					call(keys[number%len(keys)])
					times[number] = time.Since(start)
				}
			})
		}
		all.Wait()
		allocations := heapAllocations() - before
		slices.Sort(times)
		fmt.Println(times[len(times)/2].Seconds()*1e6, allocations)
	}
}
