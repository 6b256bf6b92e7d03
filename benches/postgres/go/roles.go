// A worker or a caller of any system: URL ROLE NUMBER. It is built with ponos.go or river.go. See ../README.md.
package main

import (
	"bufio"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// task has 100 bytes of data, the time of its enqueue if its wait is measured, and a serial number if its runs are counted.
type task struct {
	Sent   int64  `json:"sent"`
	Serial int64  `json:"serial,omitempty"`
	Data   string `json:"data"`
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
	case "loop":
		loop(q, time.Duration(number)*time.Second)
	case "flood":
		flood(q, number)
	case "trickle":
		trickle(q, time.Duration(number)*time.Millisecond)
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
			calls.Go(func() { check(q.enqueue(task{Sent: time.Now().UnixMicro(), Data: data})) })
		case <-ended:
			calls.Wait()
			return
		}
	}
}

// loop adds one task after the other, and prints their number.
func loop(q queue, duration time.Duration) {
	count := 0
	for end := time.Now().Add(duration); time.Now().Before(end); count++ {
		check(q.enqueue(task{Data: data}))
	}
	fmt.Println(count)
}

// flood adds one numbered task after the other until it is killed. It reports them in groups of this size.
func flood(q queue, group int) {
	waitForStart()
	for count := 1; ; count++ {
		if q.enqueue(task{Serial: int64(os.Getpid())<<32 + int64(count), Data: data}) != nil {
			fmt.Println("failed 1")
		}
		if count%group == 0 {
			fmt.Println("added", group)
		}
	}
}

// trickle adds tasks at random times, as a web process does, until it is killed. It prints how long each call took.
func trickle(q queue, meanPause time.Duration) {
	waitForStart()
	for next := time.Now(); ; {
		next = next.Add(time.Duration(rand.ExpFloat64() * float64(meanPause)))
		time.Sleep(time.Until(next))
		began := time.Now()
		check(q.enqueue(task{Sent: began.UnixMicro(), Data: data}))
		fmt.Println("took", time.Since(began).Microseconds())
	}
}

func waitForStart() {
	fmt.Println("ready")
	_, err := bufio.NewReader(os.Stdin).ReadByte()
	check(err)
}

func work(q queue, concurrency int) {
	var done atomic.Int64
	serials := make(chan int64, 1<<16)
	waitForStart()
	check(q.work(concurrency, func(one task) {
		if one.Sent > 0 {
			fmt.Println("waited", time.Now().UnixMicro()-one.Sent)
		} else {
			done.Add(1)
		}
		if one.Serial > 0 {
			serials <- one.Serial
		}
	}))
	for range time.Tick(20 * time.Millisecond) {
		if count := done.Swap(0); count > 0 {
			report := fmt.Appendln(nil, "done", count)
			for range len(serials) {
				report = fmt.Appendln(report, "ran", <-serials)
			}
			fmt.Printf("%s", report)
		}
	}
}
