// Flights through a worker pool: a task counts the late flights of one airport in one month.
//
// The airport is the key, so its months run in order. Its state is the tenant, so large states do not hold small ones up.
// One task fails and is retried. At the end the results are compared with the file.
//
//	pool URL DATA_DIR
package main

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

// late is the minutes from which a flight counts as late.
const late = 15

// Report is the payload of a task.
type Report struct {
	Airport string `json:"airport"`
	Month   string `json:"month"`
	Delays  []int  `json:"delays"`
}

// Counts is the result of a task.
type Counts struct {
	Flights int `json:"flights"`
	Late    int `json:"late"`
}

func (c *Counts) add(delay int) {
	if c.Flights++; delay >= late {
		c.Late++
	}
}

var counting = ponos.TaskKind[Report, Counts]{Name: "count"}

func count(_ context.Context, report Report, job *ponos.Job[any]) (counts Counts, _ error) {
	if report.Airport == "ORD" && report.Month == "2001-02" && job.Attempt() == 1 {
		return counts, errors.New("snow in Chicago")
	}
	for _, delay := range report.Delays {
		counts.add(delay)
	}
	return counts, nil
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: pool URL DATA_DIR")
	}
	ctx, url, folder := context.Background(), os.Args[1], os.Args[2]
	reports, expected := readReports(folder)
	states := make(map[string]string)
	for _, row := range rows(folder, "airports.csv") {
		states[row[0]] = row[3]
	}

	client := must(ponos.Open(ctx, url))
	defer client.Close()
	pool := must(ponos.PoolOf(ctx, client, "flights", ponos.JSON[any]()))
	// On SQLite or Redis, any number of other processes could do this.
	must(pool.Work(ctx, map[string]ponos.TaskHandler[any]{counting.Name: counting.Handler(count)}, ponos.Concurrency(8)))

	var tasks []*ponos.Task[Counts]
	for _, report := range reports {
		tasks = append(tasks, must(counting.Enqueue(ctx, pool, *report,
			ponos.Key(report.Airport), ponos.Tenant(states[report.Airport]), ponos.Retries(3), ponos.RetryAfter(50*time.Millisecond))))
	}
	var total Counts
	for _, task := range tasks {
		counts := must(task.Result(ctx))
		total = Counts{total.Flights + counts.Flights, total.Late + counts.Late}
	}
	if total != expected {
		log.Fatalf("Wrong: the totals are %+v, and the file has %+v", total, expected)
	}
	fmt.Printf("%d tasks counted %d flights, %d of them late, as in the file\n", len(tasks), total.Flights, total.Late)
}

// readReports returns the reports in the order of the file, which is by time, and the totals of the file.
func readReports(folder string) (reports []*Report, total Counts) {
	known := make(map[string]*Report)
	for _, row := range rows(folder, "flights-2001q1.csv") {
		month, delay, airport := row[0][:7], must(strconv.Atoi(row[1])), row[3]
		report := known[airport+month]
		if report == nil {
			report = &Report{Airport: airport, Month: month}
			known[airport+month], reports = report, append(reports, report)
		}
		report.Delays = append(report.Delays, delay)
		total.add(delay)
	}
	return reports, total
}

func rows(folder, name string) [][]string {
	file := must(os.Open(filepath.Join(folder, name)))
	defer file.Close()
	return must(csv.NewReader(file).ReadAll())[1:]
}

// must ends the example at the first error.
func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
