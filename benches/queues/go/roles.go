// A worker or a caller of any system: PORT QUEUE ROLE [NUMBER]. It is built with one of the other files. See ../README.md.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"sync"
	"time"
)

// queue is what each system offers.
type queue struct {
	enqueue func(payload []byte) error
	work    func(concurrency int, handler func(payload []byte) error) error
}

func main() {
	q, err := connect("127.0.0.1:"+os.Args[1], os.Args[2])
	check(err)
	if os.Args[3] == "send" {
		send(q)
		return
	}
	concurrency, err := strconv.Atoi(os.Args[4])
	check(err)
	check(q.work(concurrency, handle))
	fmt.Println("ready")
	io.Copy(io.Discard, os.Stdin)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func handle(payload []byte) error {
	start := time.Now()
	var task [2]int64 // its number, and the milliseconds that it takes
	if err := json.Unmarshal(payload, &task); err != nil {
		return err
	}
	time.Sleep(time.Duration(task[1]) * time.Millisecond)
	_, err := fmt.Println(task[0], start.UnixMicro(), time.Now().UnixMicro())
	return err
}

func send(q queue) {
	var plan struct {
		Takes    []int64
		Arrivals []float64
	}
	check(json.NewDecoder(os.Stdin).Decode(&plan))
	begin, sent := time.Now(), make([]int64, len(plan.Takes))
	var calls sync.WaitGroup
	for task, takes := range plan.Takes {
		enqueue := func() {
			sent[task] = time.Now().UnixMicro()
			check(q.enqueue(fmt.Appendf(nil, "[%d,%d]", task, takes)))
		}
		if plan.Arrivals == nil {
			enqueue()
			continue
		}
		time.Sleep(time.Duration(plan.Arrivals[task]*float64(time.Millisecond)) - time.Since(begin))
		calls.Go(enqueue)
	}
	calls.Wait()
	check(json.NewEncoder(os.Stdout).Encode(sent))
}
