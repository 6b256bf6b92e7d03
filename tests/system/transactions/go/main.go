// The producer of story.py on pgx and on database/sql: producer pgx|sql|guide. The test adds the guide's order.go.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"
	ponos "github.com/ponos-dev/ponos-go"
	"github.com/ponos-dev/ponos-go/otelponos"
	"go.opentelemetry.io/otel/propagation"
)

type dated struct {
	Item string    `json:"item"`
	Day  time.Time `json:"day"`
}

type named struct {
	Item string `json:"item"`
}

// begin runs a body in a transaction, which it commits if the body returns nil. The body gets the same for a savepoint.
type begin func(body func(tx ponos.SQLTx, savepoint begin) error) error

func onPgx(ctx context.Context, db interface {
	Begin(context.Context) (pgx.Tx, error)
}) begin {
	return func(body func(ponos.SQLTx, begin) error) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { return body(ponos.Pgx(tx), onPgx(ctx, tx)) })
	}
}

func onSQL(db *sql.DB) begin {
	return func(body func(ponos.SQLTx, begin) error) error {
		tx := must(db.Begin())
		savepoint := func(body func(ponos.SQLTx, begin) error) error {
			must(tx.Exec("SAVEPOINT part"))
			err := body(tx, nil)
			if err != nil {
				must(tx.Exec("ROLLBACK TO part"))
			}
			return err
		}
		if err := body(tx, savepoint); err != nil {
			return errors.Join(err, tx.Rollback())
		}
		return tx.Commit()
	}
}

var (
	datedInvoice = ponos.TaskKind[dated, dated]{Name: "invoice"}
	day          = time.Date(2030, 1, 2, 0, 0, 0, 0, time.UTC)
	errUndo      = errors.New("undo")
)

type producer struct {
	shop   *ponos.Pool[any]
	orders *ponos.Stream[named]
}

func (p producer) place(ctx context.Context, tx ponos.SQLTx, item string) *ponos.Task[dated] {
	must(tx.ExecContext(ctx, "INSERT INTO orders (item) VALUES ($1)", item))
	must(tx.ExecContext(ctx, "SELECT ponos.enqueue('shop', 'receipt', jsonb_build_object('item', $1::text))", item))
	expect(otelponos.SendIn(ctx, tx, p.orders, "placed", named{item}), nil)
	signal := must(ponos.SignalStatement(must(p.shop.Task("t.cart")), item, named{item}))
	expect(ponos.Submit(ctx, tx, signal), nil)
	return must(datedInvoice.EnqueueIn(ctx, tx, p.shop, dated{item, day}, ponos.Priority(7)))
}

func (p producer) refuseWrongArguments(ctx context.Context, tx ponos.SQLTx) {
	_, err := datedInvoice.EnqueueIn(ctx, nil, p.shop, dated{})
	expect(err, ponos.ErrInvalid)
	_, err = datedInvoice.EnqueueIn(ctx, ponos.Pgx(pgx.Tx(nil)), p.shop, dated{})
	expect(err, ponos.ErrInvalid)
	_, err = ponos.TaskKind[dated, dated]{}.EnqueueIn(ctx, tx, p.shop, dated{})
	expect(err, ponos.ErrInvalid)
	expect(otelponos.SendIn(ctx, tx, p.orders, "", named{}), ponos.ErrInvalid)
	expect(ponos.Submit(ctx, tx, ponos.Statement{}), ponos.ErrInvalid)
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	_, err = datedInvoice.EnqueueIn(canceled, tx, p.shop, dated{})
	expect(err, context.Canceled)
}

func (p producer) run(ctx context.Context, transaction begin) {
	placing := func(item string, end error) func(ponos.SQLTx, begin) error {
		return func(tx ponos.SQLTx, _ begin) error {
			p.place(ctx, tx, item)
			return end
		}
	}
	var task *ponos.Task[dated]
	expect(transaction(func(tx ponos.SQLTx, _ begin) error {
		p.refuseWrongArguments(ctx, tx)
		task = p.place(ctx, tx, "committed")
		return nil
	}), nil)
	if result := must(task.Result(ctx)); !result.Day.Equal(day) {
		log.Panicf("the result is %v", result)
	}
	expect(transaction(placing("rolled back", errUndo)), errUndo)
	expect(transaction(func(tx ponos.SQLTx, savepoint begin) error {
		p.place(ctx, tx, "before")
		expect(savepoint(placing("undone", errUndo)), errUndo)
		return savepoint(placing("released", nil))
	}), nil)
	expect(transaction(func(tx ponos.SQLTx, _ begin) error {
		p.place(ctx, tx, "slow")
		fmt.Println("paused")
		_, err := io.ReadAll(os.Stdin)
		return err
	}), nil)
}

func main() {
	url := os.Getenv("DATABASE_URL")
	parent := propagation.MapCarrier{"traceparent": os.Getenv("TRACEPARENT")}
	ctx := propagation.TraceContext{}.Extract(context.Background(), parent)
	client := must(ponos.Open(ctx, url))
	defer client.Close()
	shop := otelponos.Instrument(must(ponos.PoolOf(ctx, client, "shop", ponos.JSON[any]())))
	p := producer{shop, must(ponos.StreamOf(ctx, client, "orders", ponos.JSON[named]()))}
	switch os.Args[1] {
	case "pgx":
		p.run(ctx, onPgx(ctx, must(pgx.Connect(ctx, url))))
	case "sql":
		p.run(ctx, onSQL(must(sql.Open("pgx", url))))
	case "guide":
		expect(placeOrder(ctx, must(pgx.Connect(ctx, url)), shop), nil)
	}
}

func expect(err, wanted error) {
	if !errors.Is(err, wanted) {
		log.Panicf("the error is %v, not %v", err, wanted)
	}
}

func must[T any](value T, err error) T {
	expect(err, nil)
	return value
}
