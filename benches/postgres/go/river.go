//go:build river

package main

import (
	"context"
	"log/slog"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

func (task) Kind() string { return "work" }

// connect opens River. Its FetchCooldown is 1 ms, the least that it takes, and not 100 ms.
func connect(url string) (queue, error) {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, url)
	check(err)
	driver := riverpgxv5.New(pool)
	logger := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: logger})
	check(err)
	_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	check(err)
	config := river.Config{FetchCooldown: time.Millisecond, Logger: logger}
	caller, err := river.NewClient(driver, &config)
	enqueue := func(one task) error {
		_, err := caller.Insert(ctx, one, nil)
		return err
	}
	enqueueMany := func(many []task) error {
		var jobs []river.InsertManyParams
		for _, one := range many {
			jobs = append(jobs, river.InsertManyParams{Args: one})
		}
		_, err := caller.InsertMany(ctx, jobs)
		return err
	}
	work := func(concurrency int, handler func(task)) error {
		config.Queues = map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: concurrency}}
		config.Workers = river.NewWorkers()
		river.AddWorker(config.Workers, river.WorkFunc(func(_ context.Context, job *river.Job[task]) error {
			handler(job.Args)
			return nil
		}))
		worker, err := river.NewClient(driver, &config)
		check(err)
		return worker.Start(ctx)
	}
	return queue{enqueue, enqueueMany, work, pool.Close}, err
}
