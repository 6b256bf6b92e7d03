package ponos

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"testing"
	"time"
)

func lonePeer(t *testing.T) (context.Context, *Ring) {
	ctx := background(t, time.Minute)
	ring := ok(JoinRing(ctx, "ring://127.0.0.1:0?partitions=16&timeout=30s"))
	t.Cleanup(func() { ring.Close() })
	return ctx, ring
}

func TestCommandsOfAKeyRunOneAtATime(t *testing.T) {
	ctx, ring := lonePeer(t)
	store := ok(StoreOf(ctx, ring, "sums", JSON[int]()))
	add := func(_ context.Context, command *Command[int]) (int, error) {
		total, found, err := command.State()
		if err != nil || found != (total > 0) || time.Since(command.Now()).Abs() > 10*time.Minute {
			return 0, fmt.Errorf("state %d, %t at %v: %v", total, found, command.Now(), err)
		}
		time.Sleep(time.Millisecond)
		return total, command.Keep(total+ok(command.Payload()), KeepOptions{TTL: time.Hour})
	}
	ok(store.Define(ctx, map[string]CommandHandler[int]{"add": add}, DefineOptions{Mode: ModeExact}))
	var callers sync.WaitGroup
	for range 40 {
		callers.Go(func() {
			ok(store.Apply(ctx, "add", "k", 1, ApplyOptions{}))
		})
	}
	callers.Wait()
	equal(t, ok(store.Apply(ctx, "add", "k", 0, ApplyOptions{})), 40)
}

func TestARegisteredHandlerCanTakeAnInvocation(t *testing.T) {
	ctx, ring := lonePeer(t)
	store := ok(StoreOf(ctx, ring, "users", Text()))
	greet := func(_ context.Context, call Invocation[string]) (string, error) {
		return call.Name() + " " + call.Key() + ok(call.Payload()), nil
	}
	ok(store.Register(ctx, map[string]TaskHandler[string]{"greet": InvocationHandler(greet)}))
	equal(t, ok(store.Execute(ctx, "greet", "ann", "!"))[0], "greet ann!")
}

func TestTimesToWaitAreRoundedUp(t *testing.T) {
	ctx, ring := lonePeer(t)
	thirds := ok(ring.Limiter(ctx, "thirds", 3, 1000*time.Second, LimiterOptions{Burst: 1}))
	equal(t, ok(thirds.Take(ctx, "k", TakeOptions{})).ResetAfter, 333_334*time.Millisecond)
	refusal := ok(thirds.Take(ctx, "k", TakeOptions{}))
	equal(t, refusal.RetryAfter > 200*time.Second, true)
	equal(t, refusal.RetryAfterSeconds, int(math.Ceil(refusal.RetryAfter.Seconds())))
	quick := ok(ring.Limiter(ctx, "quick", 300, time.Second, LimiterOptions{Burst: 1}))
	for range 30 {
		decision := ok(quick.Take(ctx, "k", TakeOptions{}))
		time.Sleep(decision.RetryAfter)
		equal(t, decision.Allowed || ok(quick.Take(ctx, "k", TakeOptions{})).Allowed, true)
	}
}

func TestAPartWithoutALimiterIsInvalid(t *testing.T) {
	ctx, ring := lonePeer(t)
	_, err := ring.TakeAll(ctx, Take{Key: "ann"})
	equal(t, errors.Is(err, ErrInvalid), true)
}

func TestASubscriptionLosesNothingToACanceledLoopOrAnUndecodableMessage(t *testing.T) {
	ctx, ring := lonePeer(t)
	raw, news := ok(ring.PubSub(ctx, "news")), ok(PubSubOf(ctx, ring, "news", JSON[int]()))
	subscription := ok(news.Subscribe(ctx, "t", SubscribeOptions{}))
	defer subscription.Close()
	for _, err := range subscription.Events(background(t, 10*time.Millisecond)) {
		equal(t, errors.Is(err, context.DeadlineExceeded), true)
	}
	for _, payload := range []string{"1", "{", "3", "4"} {
		ok(raw.Publish(ctx, "t", []byte(payload)))
	}
	seen := ""
	for event, err := range subscription.Events(ctx) {
		if seen += fmt.Sprint(event.Payload, errors.Is(err, ErrInvalid), ";"); event.Payload == 3 {
			break
		}
	}
	for events, err := range subscription.Batches(ctx, 8) {
		seen += fmt.Sprint(ok(events, err)[0].Payload)
		break
	}
	equal(t, seen, "1 false;0 true;3 false;4")
}
