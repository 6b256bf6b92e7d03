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
