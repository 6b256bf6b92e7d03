package ponos

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// waits has calls that wait: for another goroutine, and for nobody.
func waits(t *testing.T) {
	client := ok(Open(t.Context(), "memory://?timeout=30s"))
	defer client.Close()
	m := ok(client.Map(t.Context(), "m"))
	later := make(chan error)
	go func() {
		time.Sleep(50 * time.Millisecond)
		_, err := m.Set(t.Context(), "k", []byte("v"))
		later <- err
	}()
	for event, err := range m.Watch(t.Context(), "k", nil) {
		check(t, err)
		if event.Kind == EventSet {
			break
		}
	}
	check(t, <-later)
	begin := time.Now()
	short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := m.WaitFor(short, 1<<40)
	if !errors.Is(err, context.DeadlineExceeded) || time.Since(begin) < 50*time.Millisecond {
		t.Fatalf("%v after %v", err, time.Since(begin))
	}
}

func TestCallsWaitInABubbleAndOutsideAfterwards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// Nothing waits here, but calls are made and kept.
		check(t, ok(Open(t.Context(), "memory://")).Close())
	})
	for range 3 {
		waits(t)
		synctest.Test(t, waits)
	}
}

// Calls are used again by whoever comes next: outside of a bubble, then in one, then outside.
func TestCallsInABubbleGetTheirOwnAnswersWhileOthersWait(t *testing.T) {
	client := ok(Open(t.Context(), "memory://"))
	defer client.Close()
	m := ok(client.Map(t.Context(), "m"))
	ctx, stop := context.WithCancel(t.Context())
	var others sync.WaitGroup
	for range 8 {
		others.Go(func() {
			for ctx.Err() == nil {
				short, cancel := context.WithTimeout(ctx, 20*time.Microsecond)
				_, err := m.WaitFor(short, 1<<40)
				cancel()
				if err == nil {
					t.Error("a call that waits for nothing was answered")
				}
			}
		})
	}
	for range 60 {
		synctest.Test(t, func(t *testing.T) {
			client := ok(Open(t.Context(), "memory://"))
			defer client.Close()
			m := ok(client.Map(t.Context(), "m"))
			for range 5 {
				short, cancel := context.WithTimeout(t.Context(), time.Millisecond)
				if _, err := m.WaitFor(short, 1<<40); !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("got %v", err)
				}
				cancel()
			}
		})
	}
	stop()
	others.Wait()
}

func TestAServerAnswersInABubble(t *testing.T) {
	server := redis(t)
	synctest.Test(t, func(t *testing.T) {
		client := ok(Open(t.Context(), server.url))
		defer client.Close()
		m := ok(client.Map(t.Context(), "m"))
		for range 20 {
			ok(m.Incr(t.Context(), "n", 1))
		}
		value, _ := m.Get("n")
		same(t, value, "20")
	})
}
