// A worker or a caller of any system: URL ROLE NUMBER. It is built with ponos.go or river.go. See ../README.md.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// task has 100 bytes of data, and the time of its enqueue if its wait is measured.
type task struct {
	Sent int64  `json:"sent"`
	Data string `json:"data"`
}

// queue is what each system offers.
type queue struct {
	enqueue     func(one task) error
	enqueueMany func(many []task) error
	work        func(concurrency int, handler func(task)) error
	close       func()
}

var data = strings.Repeat("x", 100)

func main() {
	q, err := connect(os.Args[1])
	check(err)
	number, err := strconv.Atoi(os.Args[3])
	check(err)
	switch os.Args[2] {
	case "fill":
		fill(q, number)
	case "send":
		send(q, number)
	default:
		work(q, number)
	}
	q.close()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func fill(q queue, count int) {
	many := make([]task, 500)
	for at := range many {
		many[at].Data = data
	}
	for range count / len(many) {
		check(q.enqueueMany(many))
	}
}

// send adds tasks at a rate, until its input is closed.
func send(q queue, perSecond int) {
	ended := make(chan error)
	go func() {
		_, err := bufio.NewReader(os.Stdin).ReadByte()
		ended <- err
	}()
	var calls sync.WaitGroup
	for ticks := time.Tick(time.Second / time.Duration(perSecond)); ; {
		select {
		case <-ticks:
			calls.Go(func() { check(q.enqueue(task{time.Now().UnixMicro(), data})) })
		case <-ended:
			calls.Wait()
			return
		}
	}
}

func work(q queue, concurrency int) {
	var done atomic.Int64
	fmt.Println("ready")
	_, err := bufio.NewReader(os.Stdin).ReadByte()
	check(err)
	check(q.work(concurrency, func(one task) {
		if one.Sent > 0 {
			fmt.Println("waited", time.Now().UnixMicro()-one.Sent)
		} else {
			done.Add(1)
		}
	}))
	for range time.Tick(20 * time.Millisecond) {
		if count := done.Swap(0); count > 0 {
			fmt.Println("done", count)
		}
	}
}
