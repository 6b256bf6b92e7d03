package ponos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/big"
	"math/rand/v2"
	"os"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

type drawnPage[T any] struct {
	Items []T
	Next  *T
}

type drawn struct {
	Signed   int64
	Unsigned uint64
	Float    float64
	Large    *big.Int
	Text     string
	Bytes    []byte
	Month    time.Month
	At       time.Time
	Open     any
	Page     drawnPage[drawn]
	ByNumber map[int64]drawn
}

func draw(random *rand.Rand, depth int) drawn {
	texts := []string{"", "null", "<\"\x00>", "\u2028é😀", "\ufffd", `\ufffd`}
	value := drawn{
		Signed:   int64(random.Uint64()),
		Unsigned: random.Uint64(),
		Float:    math.Ldexp(random.NormFloat64(), random.IntN(600)-300),
		Large:    new(big.Int).Lsh(big.NewInt(random.Int64()|1), 40),
		Text:     texts[random.IntN(len(texts))],
		Bytes:    []byte{byte(random.Uint32()), 0xff},
		Month:    time.Month(1 + random.IntN(12)),
		At:       time.Unix(0, random.Int64()).UTC(),
		Open:     []any{json.Number(fmt.Sprint(random.Uint64())), nil},
		Page:     drawnPage[drawn]{Items: []drawn{}},
		ByNumber: map[int64]drawn{},
	}
	for range random.IntN(depth + 1) {
		next := draw(random, depth-1)
		value.Page.Next = &next
		value.Page.Items = append(value.Page.Items, draw(random, depth-1))
		value.ByNumber[int64(random.Uint64())] = draw(random, depth-1)
	}
	return value
}

func TestDrawnValuesArriveAsTheyWereGiven(t *testing.T) {
	seed := ok(strconv.ParseUint(orDefault(os.Getenv("PONOS_SEED"), "1"), 10, 64))
	random := rand.New(rand.NewPCG(seed, 0))
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", ExactJSON[any]())).With(Middleware[any]{})
	echo := TaskKind[drawn, drawn]{"echo"}
	follow := TaskKind[struct{}, *drawn]{"follow"}
	worker := ok(pool.Work(ctx, map[string]TaskHandler[any]{
		echo.Name: echo.Handler(func(_ context.Context, given drawn, _ *Job[any]) (drawn, error) { return given, nil }),
		follow.Name: follow.Handler(func(ctx context.Context, _ struct{}, job *Job[any]) (*drawn, error) {
			return ok(JobAs[drawn](job).Results(ctx))[0], nil
		}),
	}))
	defer worker.Close()
	for range 100 {
		given := draw(random, 2)
		first := ok(echo.Enqueue(ctx, pool, given))
		second := ok(follow.Enqueue(ctx, pool, struct{}{}, After(first.ID())))
		if arrived := ok(second.Result(ctx)); !reflect.DeepEqual(*arrived, given) {
			t.Fatalf("PONOS_SEED=%d: %+v arrived as %+v", seed, given, arrived)
		}
	}
	for _, changed := range []drawn{{Text: "\xff"}, {Float: math.NaN()}} {
		_, err := echo.Enqueue(ctx, pool, changed)
		fails(t, err, ErrInvalid, false)
	}
}

func TestJSONWarnsOnlyOfWhatItChanges(t *testing.T) {
	type mixed struct {
		ID   int64
		Open any
	}
	for text, warns := range map[string]bool{
		`{"ID":9007199254740993,"Open":1}`:  false,
		`{"Open":[1000000000000000000]}`:    false,
		`{"Open":"a 9007199254740993"}`:     false,
		`{"Open":{"a":[9007199254740993]}}`: true,
	} {
		roundedNumber.logged.Store(false)
		ok(JSON[mixed]().Decode([]byte(text)))
		equal(t, roundedNumber.logged.Load(), warns)
	}
	for text, warns := range map[string]bool{"\ufffd": false, `\ufffd`: false, "\\\xff": true} {
		replacedBytes.logged.Store(false)
		ok(JSON[string]().Encode(text))
		equal(t, replacedBytes.logged.Load(), warns)
	}
}

// declines counts the log records of declined tasks.
type declines struct{ atomic.Int64 }

func (d *declines) Write(line []byte) (int, error) {
	d.Add(int64(strings.Count(string(line), "declines")))
	return len(line), nil
}

func TestAWorkerDeclinesWhatItCannotRead(t *testing.T) {
	var logged declines
	SetLogger(slog.New(slog.NewTextHandler(&logged, nil)), slog.LevelWarn)
	defer SetLogger(slog.Default(), slog.LevelWarn)
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	double := TaskKind[int, int]{"double"}
	handler := double.Handler(func(_ context.Context, number int, _ *Job[any]) (int, error) { return 2 * number, nil })
	defer ok(pool.Work(ctx, map[string]TaskHandler[any]{double.Name: handler})).Close()
	task := ok(pool.Enqueue(ctx, double.Name, "seven", Retries(1), RetryAfter(time.Millisecond)))
	_, err := task.Result(ctx)
	contains(t, err.Error(), "cannot read")
	becomes(t, "both attempts are declined", func() bool { return logged.Load() >= 2 })
}

func TestAWaitMayBeEndless(t *testing.T) {
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", Text()))
	echo := func(_ context.Context, job *Job[string]) (string, error) { return job.Payload() }
	defer ok(pool.Work(ctx, map[string]TaskHandler[string]{"echo": echo})).Close()
	task := ok(pool.Enqueue(ctx, "echo", "a"))
	equal(t, ok(task.ResultWithin(ctx, math.MaxInt64)), "a")
}

func TestATaskValueThatWouldChangeIsRefusedOrWarnedOf(t *testing.T) {
	type money struct{ cents int }
	type stamped struct {
		time.Time
		Name string
	}
	type sound struct {
		At    time.Time
		Count *big.Int
		Empty []money `json:",omitempty"`
		Cache string  `json:"-"`
	}
	ctx := background(t, 5*time.Minute)
	client := open(t)
	exact := ok(PoolOf(ctx, client, "p", ExactJSON[any]()))
	lenient := ok(PoolOf(ctx, client, "p", JSON[any]()))
	for cause, value := range map[string]any{
		"[][].cents is lost": map[string][]money{"a": {{1999}}},
		".Name is lost":      stamped{time.Now(), "ann"},
		"cannot read":        struct{ Failure error }{os.ErrClosed},
		"its own JSON":       struct{ Count big.Int }{*big.NewInt(7)},
	} {
		_, err := exact.Enqueue(ctx, "k", value)
		contains(t, fmt.Sprint(err), cause)
		ok(lenient.Enqueue(ctx, "k", value))
		_, isWarned := changedTypes.Load(reflect.TypeOf(value))
		equal(t, isWarned, true)
	}
	ok(exact.Enqueue(ctx, "k", sound{time.Now(), big.NewInt(7), []money{}, "local"}))
	_, err := ExactJSON[sound]().Decode([]byte(`{"Currency":"EUR"}`))
	contains(t, fmt.Sprint(err), "unknown field")
}

func TestWhatAnAnyHoldsIsReadBackToo(t *testing.T) {
	type money struct{ cents int }
	type envelope struct {
		Open   any
		hidden any
	}
	ctx := background(t, 5*time.Minute)
	client := open(t)
	exact := ok(PoolOf(ctx, client, "p", ExactJSON[any]()))
	lenient := ok(PoolOf(ctx, client, "p", JSON[any]()))
	for cause, value := range map[string]any{
		"[].(ponos.money).cents is lost":     map[string]any{"a": money{1999}},
		"[][].(*ponos.money).cents is lost":  map[string]any{"a": []any{1, &money{1999}}},
		".Open.(ponos.money).cents is lost":  envelope{Open: money{1999}},
		".hidden is lost":                    envelope{hidden: 1},
		"[].(*errors.errorString).s is lost": []any{os.ErrClosed},
	} {
		_, err := exact.Enqueue(ctx, "k", value)
		contains(t, fmt.Sprint(err), cause)
		ok(lenient.Enqueue(ctx, "k", value))
		_, isWarned := warnedLosses.Load(errors.Unwrap(err).Error())
		equal(t, isWarned, true)
	}
	sound := []any{nil, 1, time.Now(), big.NewInt(7), (*money)(nil), onlyWritten{1}, envelope{Open: []string{"a"}}}
	ok(exact.Enqueue(ctx, "k", envelope{Open: sound}))
}

type onlyWritten struct{ level int }

func (o onlyWritten) MarshalText() ([]byte, error) { return []byte(strconv.Itoa(o.level)), nil }

func TestExactJSONWritesNilSlicesAndMapsAsEmpty(t *testing.T) {
	type base struct{ Tags []string }
	type order struct {
		base
		Bytes   []byte
		Prices  map[string][]int
		Open    any
		Next    *base
		Rows    [][1]map[int]int
		Absent  *[]int
		Raw     json.RawMessage
		Omitted []int `json:",omitzero"`
	}
	build := func() order {
		return order{Prices: map[string][]int{"a": nil}, Open: []any{base{}, nil}, Next: &base{}, Rows: [][1]map[int]int{{}}}
	}
	given := build()
	want := `{"Tags":[],"Bytes":"","Prices":{"a":[]},"Open":[{"Tags":[]},null],"Next":{"Tags":[]},"Rows":[[{}]],"Absent":null,"Raw":null}`
	equal(t, string(ok(ExactJSON[order]().Encode(given))), want)
	equal(t, reflect.DeepEqual(given, build()), true)
	equal(t, string(ok(ExactJSON[any]().Encode(nil))), "null")
}

func TestJSONKeepsNilAndWarnsOfItInATask(t *testing.T) {
	type listed struct{ Tags []string }
	type optional struct {
		Next *int
		Tags []string `json:",omitempty"`
	}
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	for _, row := range []struct {
		value any
		warns bool
	}{{optional{}, false}, {listed{[]string{"null"}}, false}, {listed{}, true}} {
		ok(pool.Enqueue(ctx, "k", row.value))
		_, isWarned := nilTypes.Load(reflect.TypeOf(row.value))
		equal(t, isWarned, row.warns)
	}
	equal(t, string(ok(JSON[listed]().Encode(listed{}))), `{"Tags":null}`)
}

func TestAFollowerGoesToTheWorkerThatReadsItsPredecessor(t *testing.T) {
	ctx := background(t, 5*time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[any]()))
	first := func(context.Context, *Job[any]) (any, error) { return "text", nil }
	older := func(ctx context.Context, job *Job[any]) (any, error) { return JobAs[int](job).Results(ctx) }
	defer ok(pool.Work(ctx, map[string]TaskHandler[any]{"first": first, "then": older})).Close()
	defer ok(pool.Work(ctx, map[string]TaskHandler[any]{"first": first, "then": first})).Close()
	before := ok(pool.Enqueue(ctx, "first", 0))
	for range 8 {
		ok(ok(pool.Enqueue(ctx, "then", 0, After(before.ID()), Retries(0))).Result(ctx))
	}
}
