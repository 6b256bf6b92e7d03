package ponos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// sealed is a codec of a program: another one, with a transformation of its bytes.
type sealed[T any] struct {
	name       string
	inner      Codec[T]
	seal, open func([]byte) ([]byte, error)
}

func (s sealed[T]) Name() string { return s.name }

func (s sealed[T]) Encode(value T) ([]byte, error) { return s.seal(ok(s.inner.Encode(value))) }

func (s sealed[T]) Decode(data []byte) (T, error) {
	opened, err := s.open(data)
	if err != nil {
		return *new(T), err
	}
	return s.inner.Decode(opened)
}

// cipher has no checksum, so it opens any bytes.
func cipher[T any](inner Codec[T]) sealed[T] {
	flip := func(data []byte) ([]byte, error) {
		flipped := bytes.Clone(data)
		for at := range flipped {
			flipped[at] ^= 0xa5
		}
		return flipped, nil
	}
	return sealed[T]{"cipher", inner, flip, flip}
}

// envelope writes JSON, and calls itself so.
func envelope[T any](inner Codec[T]) sealed[T] {
	type box struct{ Sealed []byte }
	seal := func(data []byte) ([]byte, error) { return json.Marshal(box{data}) }
	open := func(data []byte) ([]byte, error) {
		opened, err := JSON[box]().Decode(data)
		return opened.Sealed, err
	}
	return sealed[T]{"json", inner, seal, open}
}

type card struct {
	Holder string
	Number int64
}

var secretCard = card{"a secret holder", 1970670598291982290}

func stepCoder[V, T any](pool Codec[T]) coder[V] {
	return coder[V]{codec: codedAs[V](coded[T]{codec: pool}).codec, operation: "job.recall"}
}

func TestNoValuePassesByTheCodecOfItsPool(t *testing.T) {
	for _, row := range []struct {
		codec   Codec[any]
		isClear bool
	}{{JSON[any](), true}, {cipher(ExactJSON[any]()), false}, {envelope(ExactJSON[any]()), false}} {
		folder := t.TempDir()
		client := ok(Open(t.Context(), "sqlite://"+filepath.Join(folder, "p.db")+"?timeout=10m"))
		passThroughPool(t, client, row.codec, secretCard)
		var stored []byte
		for _, file := range ok(filepath.Glob(filepath.Join(folder, "p.db*"))) {
			content, _ := os.ReadFile(file)
			stored = append(stored, content...)
		}
		client.Close()
		equal(t, bytes.Contains(stored, []byte(secretCard.Holder)), row.isClear)
	}
}

func checkStepsOf[T any](t *testing.T, pool Codec[T]) {
	cards := stepCoder[card](pool)
	stored := ok(cards.Encode(secretCard))
	equal(t, ok(cards.Decode(stored)), secretCard)
	equal(t, bytes.Contains(stored, []byte(secretCard.Holder)), false)
	// 0.3.0 would read any JSON object as a card without fields.
	equal(t, json.Valid(stored), false)
	for _, value := range awkwardValues() {
		ofRelease := ok(marshal(value))
		same(t, ok(stepCoder[json.RawMessage](pool).Decode(ofRelease)), string(ofRelease))
	}
}

func TestStepsAreExactAndThoseOfEarlierReleasesAreRead(t *testing.T) {
	checkStepsOf(t, cipher(JSON[any]()))
	checkStepsOf(t, envelope(JSON[any]()))
	checkStepsOf(t, cipher(Text()))
	checkStepsOf(t, envelope(Text()))
	checkStepsOf(t, cipher[[]byte](bytesCodec("bytes")))
}

func TestANumberThatTheCodecHasRoundedIsNoInteger(t *testing.T) {
	pool := cipher(JSON[any]())
	_, err := stepCoder[card](pool).Decode(ok(pool.Encode(secretCard)))
	fails(t, err, ErrInvalid, false)
}

func TestAFailingCipherIsNotPassedBy(t *testing.T) {
	pool := cipher(JSON[any]())
	ok(stepCoder[card](pool).Encode(secretCard))
	pool.seal = func([]byte) ([]byte, error) { return nil, errors.New("no key") }
	_, err := stepCoder[card](pool).Encode(secretCard)
	fails(t, err, ErrInvalid, false)
}

func TestACodecOfOneTypeIsPassedByWithAWarning(t *testing.T) {
	unchanged := func(data []byte) ([]byte, error) { return data, nil }
	for _, pool := range []sealed[card]{cipher(JSON[card]()), {"json", JSON[card](), unchanged, unchanged}} {
		same(t, ok(stepCoder[int](pool).Encode(7)), "7")
		_, isWarned := bypassedCodecs.Load(pool.name)
		equal(t, isWarned, pool.name == "cipher")
	}
}

func TestAStrictCodecIsPassedBy(t *testing.T) {
	onlyOrders := func(data []byte) ([]byte, error) {
		if !bytes.HasPrefix(data, []byte("ord_")) {
			return nil, errors.New("it is no id of an order")
		}
		return data, nil
	}
	client := ok(Open(t.Context(), "memory://"))
	defer client.Close()
	pool := ok(PoolOf[string](t.Context(), client, "orders", sealed[string]{"order-id", Text(), onlyOrders, onlyOrders}))
	task := ok(pool.Enqueue(t.Context(), "order", "ord_7", Retries(0)))
	equal(t, Signal(t.Context(), task, "card", secretCard), nil)
	ok(pool.Work(t.Context(), map[string]TaskHandler[string]{
		"order": func(ctx context.Context, job *Job[string]) (string, error) {
			cents, err := Once(ctx, job, "charge", func(context.Context) (int, error) { return 1990, nil })
			if err != nil {
				return "", err
			}
			paid, _, err := Wait[card](ctx, job, "card", time.Hour)
			return fmt.Sprint("ord_", cents, " ", paid.Holder), err
		},
	}))
	equal(t, ok(task.Result(t.Context())), "ord_1990 "+secretCard.Holder)
}
