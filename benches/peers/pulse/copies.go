package main

import (
	"errors"
	"strconv"
	"time"

	"ponos-bench/measure"
)

// benchCopies measures the sets of 1 and 32 callers, how soon many copies show a set, the publishes of 32 callers, and local reads.
func benchCopies(s *session) error {
	return errors.Join(setPoint(s, 1, 0), setPoint(s, 32, 0), copiesPoint(s, 8), copiesPoint(s, 32), publishPoint(s, 32, 0),
		getPoints(s, fewKeys))
}

// copiesPoint sets a key as soon as all copies, each with a client of its own, have shown the set before.
func copiesPoint(s *session, copies int) error {
	name := mapPrefix + "copies" + strconv.Itoa(copies)
	writer, err := s.join(name, 0)
	if err != nil {
		return err
	}
	defer writer.close()
	seen := make(chan string, copies)
	for range copies {
		reader, err := s.join(name, 0)
		if err != nil {
			return err
		}
		defer reader.close()
		events := reader.m.Subscribe()
		go func() {
			for range events {
				value, _ := reader.m.Get("key")
				seen <- value
			}
		}()
	}
	measured, err := measure.Run(1, s.duration, func(int) func() error {
		return func() error {
			value := valueOf(int(time.Now().UnixMicro()))
			_, err := writer.m.Set(s.ctx, "key", value)
			for left := copies; left > 0 && err == nil; left-- {
				if <-seen != value {
					err = errors.New("a copy shows another value")
				}
			}
			return err
		}
	})
	if err != nil {
		return err
	}
	return s.Report(measure.Sample{Bench: "copies", Params: map[string]any{"copies": copies}, P50: measure.Percentile(measured.Latencies, 0.50)})
}
