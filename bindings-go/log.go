//go:build cgo

package ponos

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// logging is where records for a logger come from.
var logging struct {
	sync.Mutex
	from *handle // nil for none
}

// LevelTrace is the level of the core's most talkative records.
const LevelTrace = slog.LevelDebug - 4

// levels are the core's, each four less than the one before.
var levels = [...]string{"error", "warn", "info", "debug", "trace"}

// SetLogger gives what the core has to tell to logger, from level on; nil for silence. Until it is called, warnings
// and errors go to [slog.Default].
//
// The logger is called from one goroutine at a time, so one that is slow delays no call. If more than 10,000 records
// wait for it, later ones are dropped, and a record says how many.
func SetLogger(logger *slog.Logger, level slog.Level) {
	start()
	logging.Lock()
	defer logging.Unlock()
	local(logging.from, "log.close", readNothing)
	if logger != nil {
		listen(func() *slog.Logger { return logger }, level)
	}
}

func listen(logger func() *slog.Logger, level slog.Level) {
	// The one of the core's levels that is as talkative.
	name := levels[min(4, max(0, slog.LevelError-level+3)/4)]
	logging.from = newHandle(local(&nothing, "log", (*answer).handle, name), "")
	forward(logging.from, logger)
}

// forward has no goroutine that waits for records: leak checks and testing/synctest would fail on it.
func forward(from *handle, logger func() *slog.Logger) {
	whenAnswered(from, "log.next", func(a *answer) {
		for _, record := range all(readRecord)(a) {
			logRecord(logger().Handler(), record)
		}
		forward(from, logger)
	})
}

func logRecord(handler slog.Handler, record slog.Record) {
	defer func() { recover() }() // on this goroutine, the program could not catch a panic of its logger
	if ctx := context.Background(); handler.Enabled(ctx, record.Level) {
		handler.Handle(ctx, record)
	}
}

func readRecord(a *answer) slog.Record {
	a.list()
	level, target := slices.Index(levels[:], a.text()), slog.String("target", a.text())
	record := slog.NewRecord(time.Now(), slog.LevelError-slog.Level(4*level), a.text(), 0)
	record.AddAttrs(target)
	return record
}
