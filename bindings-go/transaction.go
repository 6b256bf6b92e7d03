//go:build cgo

package ponos

import (
	"context"
	"database/sql"
	"database/sql/driver"
)

// SQLTx is a Postgres transaction of your own. A [*sql.Tx] is one, and [Pgx] makes one of a pgx.Tx.
type SQLTx interface {
	// ExecContext runs SQL in which $1 stands for the first argument.
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// Pgx makes an [SQLTx] of a pgx.Tx. R is inferred, so this package does not depend on pgx.
func Pgx[R any](tx interface {
	Exec(ctx context.Context, query string, args ...any) (R, error)
}) SQLTx {
	if tx == nil {
		return nil
	}
	return pgxTx[R](tx.Exec)
}

type pgxTx[R any] func(ctx context.Context, query string, args ...any) (R, error)

func (exec pgxTx[R]) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	_, err := exec(ctx, query, args...)
	return driver.ResultNoRows, err
}

// Submit runs a statement in a transaction. Nothing happens until that commits. The statement is that of
// [Pool.EnqueueStatement], [Stream.PublishStatement] or [Task.SignalStatement].
//
// Errors: [ErrInvalid] for a nil transaction or an empty statement; those of the driver, as they are.
// Cost: one round trip in that transaction.
func Submit(ctx context.Context, tx SQLTx, statement Statement) error {
	if tx == nil {
		return &Error{Kind: ErrInvalid, Operation: "submit", Message: "the transaction is nil"}
	}
	// Postgres would run an empty one without an error.
	if statement.SQL == "" {
		return &Error{Kind: ErrInvalid, Operation: "submit", Message: "the statement is empty: check the error of the call that made it"}
	}
	_, err := tx.ExecContext(ctx, statement.SQL, statement.Parameter)
	return err
}

// EnqueueIn is [TaskKind.Enqueue] in a Postgres transaction of your own: the task exists when that commits. See
// [Pool.EnqueueStatement] for what differs.
//
// Errors: those of [Pool.EnqueueStatement] and [Submit].
func (k TaskKind[P, R]) EnqueueIn(ctx context.Context, tx SQLTx, pool *Pool[any], payload P, options ...TaskOption) (*Task[R], error) {
	statement, err := pool.EnqueueStatement(ctx, k.Name, payload, options...)
	if err != nil {
		return nil, err
	}
	task, err := pool.Task(statement.TaskID)
	if err != nil {
		return nil, err
	}
	if err := Submit(ctx, tx, statement); err != nil {
		return nil, err
	}
	return &Task[R]{codedAsJSON[R](task)}, nil
}

// SignalStatement is [Task.SignalStatement] for a value with a type of its own. If S is not the type of the task, it is sent
// as JSON.
func SignalStatement[S, T any](task *Task[T], name string, value S) (Statement, error) {
	typed := Task[S]{codedAs[S](task.coded)}
	return typed.SignalStatement(name, value)
}
