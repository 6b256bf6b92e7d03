//go:build cgo

package ponos

import (
	"context"
	"errors"
)

// handlerContext asks the core whether the work is lost: after a pause of the process, a handler runs before any news arrives.
type handlerContext struct {
	context.Context
	ask    func() error
	cancel context.CancelCauseFunc
	job    *handle // nil for an event
}

// jobKey finds the job in the context of its handler, and in all that are derived from it.
type jobKey struct{}

func (c handlerContext) Value(key any) any {
	if key == (jobKey{}) && c.job != nil {
		return c.job
	}
	return c.Context.Value(key)
}

// adopt makes a handler lend its room while it waits for this task. Such handlers could otherwise fill their worker.
func (t *Task[T]) adopt(ctx context.Context) {
	if ctx == nil { // the call says so
		return
	}
	if job, ok := ctx.Value(jobKey{}).(*handle); ok {
		tell(context.Background(), job, "job.adopt", t.ID())
	}
}

func (c handlerContext) check() {
	if c.Context.Err() != nil {
		return
	}
	if err := c.ask(); err != nil {
		c.cancel(err)
	}
}

func (c handlerContext) Done() <-chan struct{} {
	c.check()
	return c.Context.Done()
}

func (c handlerContext) Err() error {
	c.check()
	err := c.Context.Err()
	if err != nil && errors.Is(context.Cause(c.Context), ErrTimeout) {
		return context.DeadlineExceeded // also if the timer of the core was the first
	}
	return err
}
