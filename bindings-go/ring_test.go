package ponos

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"
)

func TestAStoreYieldsAllItsEntries(t *testing.T) {
	ctx := background(t, time.Minute)
	ring := ok(JoinRing(ctx, "ring://127.0.0.1:0?timeout=60s"))
	store := ok(StoreOf(ctx, ring, "numbers", JSON[int]()))
	for first := range 3 {
		keys, numbers := make([]string, 700), make([]int, 700)
		for i := range keys {
			numbers[i] = first*700 + i
			keys[i] = fmt.Sprint("key-", numbers[i])
		}
		ok(store.SetMany(ctx, keys, numbers))
	}
	found, sum := 0, 0
	for entry, err := range store.All(ctx) {
		if err != nil {
			t.Fatal(err)
		}
		found++
		sum += ok(store.Decode(entry))
	}
	equal(t, found, 2100)
	equal(t, sum, 2099*2100/2)
	for range store.All(ctx) {
		break
	}
	if err := ring.Leave(ctx); err != nil {
		t.Fatal(err)
	}
	for _, err := range store.All(ctx) {
		if err == nil {
			t.Fatal("the ring is left")
		}
		found--
	}
	equal(t, found, 2099)
}

func TestTheResultsOfACommandAreReconciledByAFunction(t *testing.T) {
	ctx := background(t, time.Minute)
	ring := ok(JoinRing(ctx, "ring://127.0.0.1:0?timeout=60s"))
	defer ring.Close()
	store := ok(StoreOf(ctx, ring, "numbers", JSON[int]()))
	double := func(_ context.Context, job *Job[int]) (int, error) { return 2 * ok(job.Payload()), nil }
	ok(store.Register(ctx, map[string]TaskHandler[int]{"double": double}))
	negated := func(results []int) (int, error) { return -results[0], nil }
	equal(t, ok(store.ExecuteReconciled(ctx, "double", "k", 21, negated)), -42)
	_, err := store.ExecuteReconciled(ctx, "double", "k", 21, negated, Answers(2))
	equal(t, errors.Is(err, ErrQuorum), true)
}

func TestADeferredQuitLeavesAfterASignal(t *testing.T) {
	ctx, signal := context.WithCancel(background(t, time.Minute))
	ring := ok(JoinRing(ctx, "ring://127.0.0.1:0?timeout=60s"))
	defer ring.Close()
	signal()
	check(t, ring.Quit(ctx))
	equal(t, errors.Is(ring.Leave(t.Context()), ErrClosed), true)
}
