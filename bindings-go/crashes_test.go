package ponos

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"testing"
	"time"
)

const pagesToCopy = 3

// crashTwin has handlers with a planted mistake, or their mended forms, and fakes a service that takes idempotency keys.
type crashTwin struct {
	isMended bool
	mutex    sync.Mutex
	keys     map[string]bool
}

type twinHandler func(*crashTwin, context.Context, *Job[int]) (int, error)

func (c *crashTwin) request(key string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.keys[key] = true
}

func (c *crashTwin) keyIfMended(key string) string {
	if c.isMended {
		return key
	}
	return rand.Text()
}

func nextPageToCopy(job *Job[int]) int {
	if job.Remembers("next") {
		return ok(job.Recall("next"))
	}
	return 0
}

func (c *crashTwin) debit(_ context.Context, job *Job[int]) (int, error) {
	c.request(c.keyIfMended(job.ID()))
	return 0, nil
}

func (c *crashTwin) payOnce(ctx context.Context, job *Job[int]) (int, error) {
	return job.Once(ctx, "pay", func() (int, error) {
		c.request(c.keyIfMended(job.TokenOf("pay")))
		return 0, nil
	})
}

func (c *crashTwin) copyPages(ctx context.Context, job *Job[int]) (int, error) {
	for page := nextPageToCopy(job); page < pagesToCopy; page++ {
		c.request(c.keyIfMended(fmt.Sprint(page)))
		if err := job.Remember(ctx, "next", page+1); err != nil {
			return 0, err
		}
	}
	return 0, nil
}

func (c *crashTwin) moveCursor(ctx context.Context, job *Job[int]) (int, error) {
	for page := nextPageToCopy(job); page < pagesToCopy; page++ {
		if c.isMended {
			c.request(fmt.Sprint(page))
		}
		if err := job.Remember(ctx, "next", page+1); err != nil {
			return 0, err
		}
		if !c.isMended {
			c.request(fmt.Sprint(page))
		}
	}
	return 0, nil
}

func countEffects(t *testing.T, parameters string, handler twinHandler, isMended bool) int {
	t.Helper()
	ctx := background(t, time.Minute)
	client := ok(Open(ctx, "memory://"+rand.Text()+parameters))
	defer client.Close()
	twin := &crashTwin{isMended: isMended, keys: map[string]bool{}}
	order := func(ctx context.Context, job *Job[int]) (int, error) { return handler(twin, ctx, job) }
	pool := ok(PoolOf(ctx, client, "p", JSON[int]()))
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}))
	task := ok(pool.Enqueue(ctx, "order", 0, Retries(0)))
	ok(task.Result(ctx))
	twin.mutex.Lock()
	defer twin.mutex.Unlock()
	return len(twin.keys)
}

func TestCrashesFindAMistakeAndPassItsMendedTwin(t *testing.T) {
	for name, handler := range map[string]twinHandler{
		"a debit without a key":                   (*crashTwin).debit,
		"once without a token":                    (*crashTwin).payOnce,
		"a page that is copied twice":             (*crashTwin).copyPages,
		"a cursor that is stored before the work": (*crashTwin).moveCursor,
	} {
		t.Run(name, func(t *testing.T) {
			for _, isMended := range []bool{false, true} {
				undisturbed := countEffects(t, "", handler, isMended)
				crashed := countEffects(t, "?crash=always", handler, isMended)
				equal(t, crashed == undisturbed, isMended)
			}
		})
	}
}
