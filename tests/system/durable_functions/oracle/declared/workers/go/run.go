package main

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	ponos "github.com/ponos-dev/ponos-go"
)

// node is described in code.py of the oracle.
type node struct {
	Shape, Name, Label, Effect, Variant, Value string

	Ms             int
	TimeoutMs      int `json:"timeout_ms"`
	Retries        *int
	DeclaresRename bool `json:"declares_rename"`
	Calls          []node
	Blocks         [][]node
}

func (n node) duration() time.Duration { return time.Duration(n.Ms) * time.Millisecond }

func (n node) timeout() *time.Duration {
	if n.TimeoutMs == 0 {
		return nil
	}
	timeout := time.Duration(n.TimeoutMs) * time.Millisecond
	return &timeout
}

// run is one run of a program.
type run struct {
	*world
	contests sync.Map
}

func (r *run) block(ctx context.Context, block []node) error {
	for _, each := range block {
		if err := r.statement(ctx, each); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) statement(ctx context.Context, n node) error {
	switch n.Shape {
	case "pause":
		time.Sleep(n.duration())
	case "compute":
		for began := time.Now(); time.Since(began) < n.duration(); {
		}
	case "ask":
		r.askFor(n.Label)
	case "again":
		if r.Round == 0 {
			return r.job.Again(payload{Case: r.Case, Round: 1})
		}
	case "if":
		first, _, _ := strings.Cut(r.sight(n.Name), ",")
		return r.either(ctx, n, first == n.Value)
	case "is new":
		return r.change(ctx, n)
	case "parallel":
		return r.parallel(ctx, n)
	case "offer":
		return r.offer(ctx, n)
	case "saga", "compensate":
		return r.undo(ctx, n)
	default:
		value, err := r.outcome(ctx, n)
		if err != nil {
			return err
		}
		return r.see(ctx, n.Name, value)
	}
	return nil
}

func (r *run) either(ctx context.Context, n node, isFirst bool) error {
	if isFirst {
		return r.block(ctx, n.Blocks[0])
	}
	return r.block(ctx, n.Blocks[1])
}

func (r *run) change(ctx context.Context, n node) error {
	isNew, err := r.job.IsNew(ctx, n.Label)
	if err != nil {
		return err
	}
	if err := r.see(ctx, n.Name, map[bool]string{true: "new", false: "old"}[isNew]); err != nil {
		return err
	}
	return r.either(ctx, n, isNew)
}

// parallel waits for all its branches, as a WaitGroup does.
func (r *run) parallel(ctx context.Context, n node) error {
	ends := make(chan error, len(n.Blocks))
	for _, block := range n.Blocks {
		go func() { ends <- r.block(ctx, block) }()
	}
	var failures []error
	for range n.Blocks {
		failures = append(failures, <-ends)
	}
	return errors.Join(failures...)
}

func (r *run) offer(ctx context.Context, n node) error {
	offer, err := r.call(ctx, n.Calls[0])
	if err != nil {
		return err
	}
	time.Sleep(n.duration())
	if !isFirst(&r.contests, n.Name) {
		return nil
	}
	if err := r.see(ctx, n.Name, offer); err != nil {
		return err
	}
	return r.block(ctx, n.Blocks[0])
}

func (r *run) undo(ctx context.Context, n node) error {
	_, failure := r.collect(ctx, n)
	cause := describe(failure)
	if n.Shape == "compensate" && errors.Is(failure, ponos.ErrTaskCancelled) {
		cause = r.job.CancelCause()
	}
	if cause == "" || errors.Is(failure, ponos.ErrSuspended) {
		return failure
	}
	if err := r.see(ctx, n.Name, cause); err != nil {
		return err
	}
	return cmp.Or(r.block(ctx, n.Blocks[0]), failure)
}

func (r *run) outcome(ctx context.Context, n node) (string, error) {
	value, err := r.call(ctx, n)
	if described := describe(err); described != "" {
		return described, nil
	}
	for _, kind := range []ponos.ErrorKind{ponos.ErrConflict, ponos.ErrLimited, ponos.ErrTimeout} {
		if errors.Is(err, kind) {
			return string(kind), nil
		}
	}
	return value, err
}
