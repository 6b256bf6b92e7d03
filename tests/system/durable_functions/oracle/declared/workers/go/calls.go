package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	ponos "github.com/ponos-dev/ponos-go"
)

var childKinds = map[string]string{"": "child", "failing": "failing child", "endless": "endless child"}

type ending struct {
	value string
	err   error
}

func (r *run) call(ctx context.Context, n node) (string, error) {
	if n.DeclaresRename {
		if err := r.job.Rename(n.Effect, n.Label); err != nil {
			return "", err
		}
		if n.Shape == "step" {
			r.report("token", n.Effect, r.job.TokenOf(n.Label))
		}
	}
	value, err := r.valueOf(ctx, n)
	text, _ := value.(string)
	return cmp.Or(text, "nothing"), err
}

func (r *run) valueOf(ctx context.Context, n node) (any, error) {
	wait := ponos.SignalOptions{Timeout: n.timeout()}
	child := payload{r.Case, r.Round, n.Effect}
	switch n.Shape {
	case "step":
		return r.step(ctx, n)
	case "sleep":
		return nil, r.job.Sleep(ctx, n.Label, n.duration())
	case "signal":
		return received(r.job.Wait(ctx, r.askFor(n.Label), wait))
	case "wait":
		return received(r.job.Wait(ctx, n.Label, wait))
	case "message":
		return received(r.job.NextMessage(ctx, r.askFor(n.Label), wait))
	case "call":
		return r.job.CallWithin(ctx, n.Label, childKinds[n.Variant], child, wait)
	case "join":
		return r.job.Join(ctx, n.Label)
	case "first":
		return r.job.First(ctx, n.Label, []string{n.Effect, r.askFor(n.Value)}, wait)
	case "start":
		_, err := r.job.Start(ctx, n.Label, "child", child, r.optionsOf(n)...)
		return "added", err
	case "enqueue":
		_, err := r.job.Enqueue(ctx, "mail", child, r.optionsOf(n)...)
		return "added", err
	case "now":
		now, err := r.job.Now(ctx, n.Label)
		return r.fixed("time", n, fmt.Sprint(now.UnixMilli()), err)
	case "uuid":
		id, err := r.job.Uuid(ctx, n.Label)
		return r.fixed("token", n, id, err)
	case "race":
		return r.race(ctx, n)
	case "collect":
		return r.collect(ctx, n)
	case "deadline":
		return r.deadline(ctx, n)
	}
	return nil, fmt.Errorf("unknown shape %q", n.Shape)
}

func received(value any, _ bool, err error) (any, error) { return value, err }

func (r *run) fixed(what string, n node, value string, err error) (string, error) {
	if err == nil {
		r.report(what, n.Label, value)
	}
	return "fixed", err
}

func (r *run) step(ctx context.Context, n node) (string, error) {
	function := func(ctx context.Context) (string, error) { return r.act(ctx, n) }
	if n.Retries == nil && n.TimeoutMs == 0 {
		return ponos.Once(ctx, r.job, n.Label, function)
	}
	options := ponos.OnceOptions{Timeout: n.timeout(), Retries: n.Retries}
	if n.Retries != nil && *n.Retries == 9 {
		options.RetryIf = func(err error) bool { return describe(err) == "" }
	}
	return ponos.OnceWithin(ctx, r.job, n.Label, options, function)
}

// begin makes each call in a goroutine of its own.
func (r *run) begin(ctx context.Context, calls []node) <-chan ending {
	endings := make(chan ending, len(calls))
	for _, call := range calls {
		go func() {
			value, err := r.call(ctx, call)
			endings <- ending{value, err}
		}()
	}
	return endings
}

func (r *run) race(ctx context.Context, n node) (string, error) {
	if n.Variant == "cancelling" {
		var cancelLosers context.CancelFunc
		ctx, cancelLosers = context.WithCancel(ctx)
		defer cancelLosers()
	}
	first := <-r.begin(ctx, n.Calls)
	return first.value, first.err
}

// collect returns the values in the order of their arrival.
func (r *run) collect(ctx context.Context, n node) (string, error) {
	endings := r.begin(ctx, n.Calls)
	var values []string
	var failures []error
	for range n.Calls {
		next := <-endings
		values, failures = append(values, next.value), append(failures, next.err)
	}
	return strings.Join(values, ","), errors.Join(failures...)
}

func (r *run) deadline(ctx context.Context, n node) (string, error) {
	limited, cancel := context.WithTimeout(ctx, n.duration())
	defer cancel()
	value, err := r.call(limited, n.Calls[0])
	if errors.Is(err, context.DeadlineExceeded) {
		return "late", nil
	}
	return value, err
}

func (r *run) optionsOf(n node) []ponos.TaskOption {
	name := r.unique(n.Effect)
	return map[string][]ponos.TaskOption{
		"id":       {ponos.TaskID(name)},
		"unique":   {ponos.Unique(name)},
		"limit":    {ponos.Tenant(name)},
		"detached": {ponos.Detached()},
	}[n.Variant]
}
