package ponos

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"testing"
	"time"
)

const hangLimit = 5 * time.Minute

// awkwardValues is the table that the tests of all languages share.
func awkwardValues() (table map[string]any) {
	ok(0, unmarshalExact(ok(os.ReadFile(InRepository("tests/vectors/values.json"))), &table, false))
	return table
}

// arrivalCheck compares JSON, because a number may be a float64 or a json.Number.
func arrivalCheck(t *testing.T, given any) func(call string, arrived any) {
	normal := func(value any) any { return ok(unmarshalUnrounded(ok(marshal(value)))) }
	return func(call string, arrived any) {
		if !reflect.DeepEqual(normal(arrived), normal(given)) {
			t.Errorf("%s: %s arrived as %s", call, ok(marshal(given)), ok(marshal(arrived)))
		}
	}
}

func present[V any](value V, isThere bool, err error) V {
	if !ok(isThere, err) {
		panic("there is no value")
	}
	return value
}

// passThroughPool gives a value to each call of a pool that carries one.
func passThroughPool[V any](t *testing.T, client *Client, codec Codec[any], value V) {
	ctx := background(t, hangLimit)
	arrives := arrivalCheck(t, value)
	pool := ok(PoolOf(ctx, client, "p", codec)).With(Middleware[any]{})
	echo, flow, resident := TaskKind[V, V]{"echo"}, TaskKind[V, V]{"flow"}, TaskKind[V, V]{"resident"}
	signal := SignalKind[V]{"signal"}
	tokens := make(chan string, 1)
	worker := ok(pool.Work(ctx, map[string]TaskHandler[any]{
		echo.Name: echo.Handler(func(_ context.Context, payload V, _ *Job[any]) (V, error) { return payload, nil }),
		flow.Name: flow.Handler(func(ctx context.Context, payload V, job *Job[any]) (V, error) {
			arrives("results", ok(job.Results(ctx))[0])
			arrives("typed results", ok(JobAs[V](job).Results(ctx))[0])
			arrives("once", ok(Once(ctx, job, "once", func(context.Context) (V, error) { return value, nil })))
			ok(0, job.Remember(ctx, "cursor", value))
			arrives("recall", ok(job.Recall("cursor")))
			arrives("signal", present(signal.Wait(ctx, job, Forever)))
			arrives("typed sender", present(job.Wait(ctx, "typed", SignalOptions{})))
			arrives("untyped sender", present(Wait[V](ctx, job, "untyped", Forever)))
			arrives("call", ok(echo.Call(ctx, job, "child", value)))
			for range 3 {
				arrives("message", present(NextMessage[V](ctx, job, "box", Forever)))
			}
			return payload, AnswerTo(job, "box", value)
		}),
		resident.Name: resident.Handler(func(ctx context.Context, payload V, job *Job[any]) (V, error) {
			arrives("dispatch", payload)
			typed := JobAs[V](job)
			for ok(typed.Receive(ctx)) {
				ok(0, typed.Keep(ok(typed.Message())))
				ok(0, typed.Answer(ok(typed.Kept())))
			}
			return payload, nil
		}),
		"again": func(_ context.Context, job *Job[any]) (any, error) {
			if ok(job.Payload()) == "other" {
				return nil, job.Again(value)
			}
			return job.Payload()
		},
		"open": func(_ context.Context, job *Job[any]) (any, error) {
			tokens <- job.LeaveOpen(time.Hour)
			return nil, nil
		},
	}))
	defer worker.Close()

	batch := ok(pool.EnqueueMany(ctx, echo.Name, []any{value}))
	ok(flow.Enqueue(ctx, pool, value, TaskID("flow"), After(batch.Tasks[0]), Retries(0)))
	task := ok(flow.EnqueueAndNotify(ctx, pool, value, "box", value, TaskID("flow")))
	untyped := ok(pool.Task(task.ID()))
	arrives("payload", ok(untyped.Payload(ctx)))
	check(t, signal.Send(ctx, task, value))
	check(t, Signal(ctx, untyped, "typed", value))
	check(t, untyped.Signal(ctx, "untyped", value))
	check(t, Notify(ctx, task, "box", value))
	arrives("ask", ok(Ask[V](ctx, task, "box", value, hangLimit)))
	arrives("result", ok(task.Result(ctx)))

	check(t, echo.Schedule(ctx, pool, "yearly", value, Cron("0 0 1 1 *")))
	arrives("schedule", ok(pool.SchedulePayload(ctx, "yearly")))
	arrives("trigger", ok(ok(pool.Trigger(ctx, "yearly")).Result(ctx)))

	ok(resident.Dispatch(ctx, pool, "key", value))
	arrives("resident", ok(pool.Ask(ctx, "key", value, hangLimit)))

	ok(pool.ReconcileEach(ctx, "idle", map[string]any{"each": value}, ReconcileOptions{}))
	arrives("reconcile", ok(ok(pool.Resident(ctx, "each")).Payload(ctx)))
	arrives("again", ok(ok(pool.Enqueue(ctx, "again", "other")).Result(ctx)))

	open := ok(pool.Enqueue(ctx, "open", value))
	check(t, pool.Complete(ctx, <-tokens, value))
	arrives("complete", ok(open.Result(ctx)))

	cancelled := ok(pool.Enqueue(ctx, "unserved", "other"))
	check(t, cancelled.Cancel(ctx))
	check(t, cancelled.ResumeWith(ctx, value))
	arrives("resume", ok(cancelled.Payload(ctx)))
}

func TestAwkwardValuesPassThroughAPool(t *testing.T) {
	codecs := map[string]Codec[any]{"json": JSON[any](), "exact": ExactJSON[any](), "cipher": cipher(ExactJSON[any]()), "envelope": envelope(ExactJSON[any]())}
	for codecName, codec := range codecs {
		for name, value := range awkwardValues() {
			t.Run(fmt.Sprint(codecName, "/", name), func(t *testing.T) {
				passThroughPool(t, open(t), codec, json.RawMessage(ok(marshal(value))))
			})
		}
	}
}

func TestAwkwardValuesPassThroughMapsStreamsAndRings(t *testing.T) {
	ctx := background(t, hangLimit)
	client, codec := open(t), ExactJSON[any]()
	values := ok(MapOf(ctx, client, "m", codec))
	stream := ok(StreamOf(ctx, client, "s", codec))
	ring := ok(JoinRing(ctx, "ring://127.0.0.1:0?timeout=60s"))
	defer ring.Close()
	store := ok(StoreOf(ctx, ring, "s", codec))
	for name, value := range awkwardValues() {
		arrives := arrivalCheck(t, value)
		ok(values.Set(ctx, name, value))
		arrives("map", present(values.Get(name)))
		reader := ok(stream.Reader(ctx))
		ok(stream.Publish(ctx, "t", value))
		arrives("stream", take(t, reader.Events(ctx), 1)[0].Payload)
		ok(store.Set(ctx, name, value))
		arrives("store", present(store.Get(ctx, name)))
	}
}

func TestAPoolOfAnyKeepsFloat64ForNumbersThatItDoesNotChange(t *testing.T) {
	ctx := background(t, hangLimit)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	task := ok(pool.Enqueue(ctx, "k", []any{7, 1.2345e20, 1<<53 + 1}))
	equal(t, [3]any(ok(task.Payload(ctx)).([]any)), [3]any{7.0, 1.2345e20, json.Number("9007199254740993")})
}
