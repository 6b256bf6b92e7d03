package ponos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"
)

const hangLimit = 5 * time.Minute

// awkwardValues is the table that the tests of all languages share.
func awkwardValues() (table map[string]any) {
	ok(0, unmarshalExact(ok(os.ReadFile(InRepository("tests/spec/vectors/values.json"))), &table, false))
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
			ok(echo.Start(ctx, job, "started", value))
			arrives("join", ok(echo.Join(ctx, job, "started")))
			arrives("job.enqueue", ok(ok(pool.Task(ok(job.Enqueue(ctx, "unserved", value)))).Payload(ctx)))
			for range 3 {
				arrives("message", present(NextMessage[V](ctx, job, "box", Forever)))
			}
			return payload, AnswerTo(job, "box", value)
		}),
		resident.Name: resident.Handler(func(ctx context.Context, payload V, job *Job[any]) (V, error) {
			arrives("dispatch", payload)
			typed := JobAs[V](job)
			for ok(typed.Receive(ctx)) {
				if typed.Asks() {
					arrives("kept", ok(typed.Kept()))
					ok(0, typed.Answer(ok(typed.Message())))
				} else {
					ok(0, typed.Keep(ok(typed.Message())))
				}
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
	check(t, pool.Notify(ctx, "key", value))
	arrives("resident", ok(pool.Ask(ctx, "key", value, hangLimit)))

	for _, batch := range []Batch{
		ok(pool.EnqueueBatch(ctx, echo.Name, []any{value}, echo.Name, value)),
		ok(pool.EnqueueBatchWith(ctx, echo.Name, []any{value}, echo.Name, value)),
	} {
		arrives("batch", ok(ok(pool.Task(batch.Tasks[0])).Result(ctx)))
		arrives("then", ok(ok(pool.Task(batch.Last)).Result(ctx)))
	}

	ok(pool.Reconcile(ctx, "alike", []string{"all"}, value))
	arrives("reconcile all", ok(ok(pool.Resident(ctx, "all")).Payload(ctx)))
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

// forEachAwkwardValue runs a subtest for each value with each codec that keeps large numbers.
func forEachAwkwardValue(t *testing.T, run func(t *testing.T, codec Codec[any], value any)) {
	codecs := map[string]Codec[any]{"exact": ExactJSON[any](), "cipher": cipher(ExactJSON[any]()), "envelope": envelope(ExactJSON[any]())}
	for codecName, codec := range codecs {
		for name, value := range awkwardValues() {
			t.Run(fmt.Sprint(codecName, "/", name), func(t *testing.T) { run(t, codec, value) })
		}
	}
}

func TestAwkwardValuesPassThroughAPool(t *testing.T) {
	forEachAwkwardValue(t, func(t *testing.T, codec Codec[any], value any) {
		passThroughPool(t, open(t), codec, json.RawMessage(ok(marshal(value))))
	})
	// Only a pool keeps large numbers with this codec. Elsewhere it rounds them, and warns.
	for name, value := range awkwardValues() {
		t.Run("json/"+name, func(t *testing.T) { passThroughPool(t, open(t), JSON[any](), json.RawMessage(ok(marshal(value)))) })
	}
}

func TestAwkwardValuesPassThroughAMap(t *testing.T) {
	forEachAwkwardValue(t, func(t *testing.T, codec Codec[any], value any) {
		ctx, arrives := background(t, hangLimit), arrivalCheck(t, value)
		values := ok(MapOf(ctx, open(t), "m", codec))
		changes := values.Watch(ctx, Prefix("k"), nil)
		ok(values.Set(ctx, "k", value))
		arrives("get", present(values.Get("k")))
		arrives("get latest", present(values.GetLatest(ctx, "k")))
		arrives("watch", take(t, changes, 2)[1].Value)

		// Conditions and transactions take bytes.
		encoded := ok(values.Encode(value))
		equal(t, ok(values.Txn().When("k", IfValue(encoded)).ListAppend("txn", encoded).Commit(ctx)).Matched, true)
		arrives("txn", present(values.ItemsOf("txn"))[0])
		ok(values.Set(ctx, "k", "other", IfValue(encoded)))
		equal(t, ok(values.TryDelete(ctx, "k", IfValue(encoded))).Changed, false)
		ok(values.TrySet(ctx, "k", value))
		arrives("previous", ok(values.Decode(ok(values.Delete(ctx, "k", IfValue(encoded))).Previous)))

		type edit func(context.Context, string, ...any) (Edited, error)
		for call, edits := range map[string]struct{ add, remove edit }{
			"list":   {values.ListAppend, values.ListRemove},
			"unique": {values.ListAppendUnique, values.ListRemove},
			"set":    {values.SetAdd, values.SetRemove},
		} {
			ok(edits.add(ctx, call, value))
			arrives(call, present(values.ItemsOf(call))[0])
			ok(edits.remove(ctx, call, value))
			equal(t, values.Contains(call), false)
		}
	})
}

func TestAwkwardValuesPassThroughAStreamAndSteps(t *testing.T) {
	forEachAwkwardValue(t, func(t *testing.T, codec Codec[any], value any) {
		ctx, arrives, scope := background(t, hangLimit), arrivalCheck(t, value), open(t).Scope("scope")
		values, stream, pool := ok(MapOf(ctx, scope, "m", codec)), ok(StreamOf(ctx, scope, "s", codec)), ok(PoolOf(ctx, scope, "p", codec))
		step := func(call string) *Step {
			return NewStep(values.Txn().Set(call, ok(values.Encode(value))), stream.Messages(Message[any]{Topic: call, Payload: value}))
		}
		reader := ok(stream.Reader(ctx))
		defer ok(stream.Serve(ctx, "g", func(ctx context.Context, event Delivery[any]) error {
			ok(stream.Reply(ctx, event.Item, event.Payload))
			return event.AckWith(ctx, step("ack_with"))
		}, Topics("request"), AckWait(hangLimit))).Close()
		defer ok(pool.Work(ctx, map[string]TaskHandler[any]{"finish": func(ctx context.Context, job *Job[any]) (any, error) {
			ok(0, job.OnceWith(ctx, "once", step("once_with")))
			return nil, job.DoneWith(ctx, value, step("done_with"))
		}})).Close()

		arrives("reply", ok(stream.Request(ctx, "request", value, hangLimit)))
		ok(stream.Publish(ctx, "publish", value))
		ok(stream.PublishBatch(ctx, []Message[any]{{Topic: "batch", Payload: value}}))
		check(t, step("commit").Commit(ctx))
		arrives("result", ok(ok(pool.Enqueue(ctx, "finish", "other", Retries(0))).Result(ctx)))
		published, steps := []string{"request", "publish", "batch"}, []string{"commit", "ack_with", "once_with", "done_with"}
		for _, event := range take(t, reader.Events(ctx), len(published)+len(steps)) {
			arrives(event.Topic, event.Payload)
		}
		for _, call := range steps {
			arrives("map of "+call, present(values.GetLatest(ctx, call)))
		}
	})
}

func TestAwkwardValuesPassThroughARing(t *testing.T) {
	ring := ok(JoinRing(background(t, hangLimit), "ring://127.0.0.1:0?timeout=150s"))
	defer ring.Close()
	forEachAwkwardValue(t, func(t *testing.T, codec Codec[any], value any) {
		ctx, arrives, name := background(t, hangLimit), arrivalCheck(t, value), fmt.Sprint("values-", names.Add(1))
		store, condition := ok(StoreOf(ctx, ring, name, codec)), IfValue(ok(codec.Encode(value)))
		ok(store.Set(ctx, "k", value))
		arrives("get", present(store.Get(ctx, "k")))
		ok(store.SetMany(ctx, []string{"many"}, []any{value}))
		arrives("many", ok(store.Decode(ok(store.GetMany(ctx, []string{"many"}))[0])))
		ok(store.Set(ctx, "k", "other", condition))
		_, err := store.Delete(ctx, "k", condition)
		equal(t, errors.Is(err, ErrConflict), true)

		keep := func(_ context.Context, command *Command[any]) (any, error) {
			ok(0, command.Keep(ok(command.Payload()), KeepOptions{}))
			return present(command.State()), nil
		}
		echo := func(_ context.Context, job *Job[any]) (any, error) { return job.Payload() }
		defer ok(store.Define(ctx, map[string]CommandHandler[any]{"keep": keep}, DefineOptions{})).Close()
		defer ok(store.Register(ctx, map[string]TaskHandler[any]{"echo": echo})).Close()
		arrives("apply", ok(store.Apply(ctx, "keep", "state", value, ApplyOptions{})))
		arrives("keep", present(store.Get(ctx, "state")))
		arrives("execute", ok(store.Execute(ctx, "echo", "k", value))[0])

		multistore := ok(MultistoreOf(ctx, ring, "multi-"+name, codec))
		ok(multistore.Set(ctx, "set", value))
		arrives("set", ok(multistore.Get(ctx, "set"))[0])
		ok(multistore.Add(ctx, "add", value))
		arrives("add", ok(multistore.Get(ctx, "add"))[0])
		ok(multistore.Remove(ctx, "add", value))
		equal(t, len(ok(multistore.Get(ctx, "add"))), 0)

		channel := ok(ChannelOf(ctx, ring, name, codec))
		check(t, channel.Announce(ctx, "a", value))
		announcement := ok(channel.Announcements(ctx))[0]
		arrives("announce", ok(announcement.Value, announcement.Err))
		check(t, channel.Send(ctx, announcement.Peer, value))
		var messages []ChannelEvent[any]
		for len(messages) == 0 {
			messages = slices.DeleteFunc(ok(channel.Receive(ctx)), func(event ChannelEvent[any]) bool { return event.Kind != ChannelMessage })
		}
		arrives("send", ok(messages[0].Payload, messages[0].Err))

		topics := ok(PubSubOf(ctx, ring, name, codec))
		subscription := ok(topics.Subscribe(ctx, "t", SubscribeOptions{}))
		ok(topics.Publish(ctx, "t", value))
		arrives("publish", take(t, subscription.Events(ctx), 1)[0].Payload)
	})
}

func TestAPoolOfAnyKeepsFloat64ForNumbersThatItDoesNotChange(t *testing.T) {
	ctx := background(t, hangLimit)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	task := ok(pool.Enqueue(ctx, "k", []any{7, 1.2345e20, 1<<53 + 1}))
	equal(t, [3]any(ok(task.Payload(ctx)).([]any)), [3]any{7.0, 1.2345e20, json.Number("9007199254740993")})
}
