//go:build cgo

package ponos

// Typed values on a pool with a codec of the program. The core decides their stored form, and this file answers its questions:
// see bindings-core/src/own_codec.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"slices"
	"strconv"
	"sync"
)

// codedJSONMark is in front of a value that the codec has got as JSON text.
var codedJSONMark = sync.OnceValue(func() []byte {
	start()
	return local(&nothing, "own_codec_mark", readReply)
})

var errNotCarried = errors.New("it does not carry a value of this type")

// bypassedCodecs has the names of the codecs that were warned of.
var bypassedCodecs sync.Map

// ownCodec is a codec of the program without its type parameter. It gets values that it was not written for, so a panic is an error.
type ownCodec struct {
	name   string
	takes  reflect.Type
	encode func(any) ([]byte, error)
	decode func([]byte) (any, error)
}

// ownCodecOf is nil for the codecs of this package.
func ownCodecOf[T any](codec Codec[T]) *ownCodec {
	switch known := any(codec).(type) {
	case nil, jsonCodec[T], textCodec, bytesCodec:
		return nil
	case *withMiddleware[T]:
		return ownCodecOf(known.Codec)
	case throughOwn[T]:
		return known.own
	}
	encode := func(value any) (_ []byte, err error) {
		defer recoverInto(&err)
		typed, fits := value.(T)
		if !fits && value != nil {
			return nil, errNotCarried
		}
		return codec.Encode(typed)
	}
	decode := func(data []byte) (_ any, err error) {
		defer recoverInto(&err)
		return codec.Decode(bytes.Clone(data)) // a cipher may work in place
	}
	return &ownCodec{codec.Name(), reflect.TypeFor[T](), encode, decode}
}

func recoverInto(err *error) {
	if panicked := recover(); panicked != nil {
		*err = fmt.Errorf("panic: %v", panicked)
	}
}

func isTextType(of reflect.Type) bool {
	return of != nil && (of.Kind() == reflect.String || of.Kind() == reflect.Slice && of.Elem() == reflect.TypeFor[byte]())
}

func (o *ownCodec) encodeText(text []byte) ([]byte, error) {
	if isTextType(o.takes) {
		return o.encode(reflect.ValueOf(string(text)).Convert(o.takes).Interface())
	}
	return o.encode(string(text))
}

func textOf(decoded any) ([]byte, error) {
	if !isTextType(reflect.TypeOf(decoded)) {
		return nil, errNotCarried
	}
	return reflect.ValueOf(decoded).Convert(reflect.TypeFor[[]byte]()).Bytes(), nil
}

// sample is a small value of the codec's type.
func (o *ownCodec) sample() any {
	if o.takes == reflect.TypeFor[any]() {
		return map[string]any{"name": "value"}
	}
	return reflect.Zero(o.takes).Interface()
}

// throughOwn is the codec for values of another type than a codec of the program has.
type throughOwn[V any] struct {
	own   *ownCodec
	plain jsonCodec[V]
	// object is the job, task or pool that the value is for.
	object *handle
}

// dialogue is the writing or reading of one value.
type dialogue[V any] struct {
	throughOwn[V]
	value V
	// decoded is what the codec has decoded last, and failure is its first error.
	decoded any
	failure error
}

// follow answers the questions of the core, and returns its verdict.
func (d *dialogue[V]) follow(goal string, input []byte) (string, []byte, error) {
	start()
	var outcomes, answers []any
	for {
		step, err := do(context.Background(), &nothing, "own_codec_step", readReply, goal, d.own.name, input, outcomes, answers)
		if err != nil {
			return "", nil, err
		}
		word, data, _ := bytes.Cut(step, []byte(" "))
		switch string(word) {
		case "fail":
			return "", nil, cmp.Or(d.failure, errNotCarried)
		case "store", "store_plain", "read_json", "read_decoded":
			return string(word), data, nil
		}
		answer, err := d.answer(string(word), data)
		outcomes = append(outcomes, d.outcome(string(word), err))
		answers = append(answers, answer)
	}
}

func (d *dialogue[V]) outcome(question string, err error) string {
	switch {
	case err == nil && (question == "decode_text" || question == "decode" && isTextType(d.own.takes)):
		return "text"
	case err == nil:
		return "done"
	case errors.Is(err, errNotCarried) || question == "rewrite":
		return "refused"
	}
	d.failure = cmp.Or(d.failure, err)
	return "failed"
}

func (d *dialogue[V]) answer(question string, data []byte) ([]byte, error) {
	switch question {
	case "encode_value":
		if isTextType(d.own.takes) {
			return nil, errNotCarried
		}
		return d.own.encode(d.value)
	case "encode_text":
		return d.own.encodeText(data)
	case "decode":
		return d.decodeAsJSON(data)
	case "decode_text", "reencode":
		decoded, err := d.own.decode(data)
		if err != nil {
			return nil, err
		}
		if question == "reencode" {
			return d.own.encode(decoded)
		}
		return textOf(decoded)
	case "rewrite":
		value, err := d.plain.decodeOfTask(data)
		if err != nil {
			return nil, err
		}
		return marshal(value)
	case "encode_sample":
		return d.own.encode(d.own.sample())
	case "sample_json":
		return marshal(d.own.sample())
	case "payload":
		return d.payload()
	}
	return nil, errNotCarried
}

func (d *dialogue[V]) decodeAsJSON(data []byte) (_ []byte, err error) {
	if !isTextType(d.own.takes) && d.own.takes.Kind() != reflect.Interface {
		return nil, errNotCarried
	}
	if d.decoded, err = d.own.decode(data); err != nil {
		return nil, err
	}
	if isTextType(d.own.takes) {
		return textOf(d.decoded)
	}
	return d.decodedJSON()
}

// decodedJSON is the JSON of the maps, slices and scalars that a codec of any gives.
func (d *dialogue[V]) decodedJSON() ([]byte, error) {
	if _, fits := d.decoded.(V); fits {
		return marshal(d.decoded)
	}
	// The codec may have rounded a large float64. With an exponent, no integer type accepts it.
	return marshal(replaceScalars(d.decoded, func(number float64) any {
		if math.Abs(number) < 1<<53 {
			return number
		}
		return json.Number(strconv.FormatFloat(number, 'e', -1, 64))
	}))
}

// payload is that of the job or task, as it is stored.
func (d *dialogue[V]) payload() ([]byte, error) {
	for _, operation := range []string{"job.payload", "task.payload"} {
		if payload, err := do(context.Background(), d.object, operation, readReply); err == nil && len(payload) > 0 {
			return payload, nil
		}
	}
	if d.own.takes == reflect.TypeFor[string]() || d.own.takes == reflect.TypeFor[[]byte]() {
		return nil, errors.New("the task has no payload to try it with")
	}
	return nil, errNotCarried
}

// Name is that of the program's codec.
func (c throughOwn[V]) Name() string { return c.own.name }

// Encode passes the value through the program's codec, or stores plain JSON if that cannot take it.
func (c throughOwn[V]) Encode(value V) ([]byte, error) {
	text, err := c.plain.Encode(value)
	if err != nil {
		return nil, err
	}
	checkArrival(c.plain, value, text, true)
	writing := dialogue[V]{throughOwn: c, value: value}
	verdict, data, err := writing.follow("write", text)
	if verdict != "store_plain" {
		return data, err
	}
	if _, isWarned := bypassedCodecs.LoadOrStore(c.own.name, true); !isWarned {
		const warning = "ponos: a value is stored as plain JSON, without the codec of its pool: use the pool's type, or a codec that takes any string or []byte"
		slog.Default().Warn(warning, "codec", c.own.name, "type", reflect.TypeFor[V]().String())
	}
	return data, nil
}

// Decode reads both forms.
func (c throughOwn[V]) Decode(data []byte) (V, error) { return c.read("read_coded", data) }

func (c throughOwn[V]) read(goal string, data []byte) (V, error) {
	reading := dialogue[V]{throughOwn: c}
	verdict, text, err := reading.follow(goal, data)
	if verdict == "read_decoded" {
		if value, fits := reading.decoded.(V); fits {
			return value, nil
		}
		text, err = reading.decodedJSON()
	}
	if err != nil {
		return *new(V), err
	}
	return c.plain.decodeOfTask(text)
}

// alwaysCoded are the operations that read what has gone through the pool's codec in every release.
var alwaysCoded = []string{"job.payload", "job.message", "job.results", "job.join", "task.payload", "task.result"}

func (c throughOwn[V]) decodeFor(operation string, data []byte) (V, error) {
	if slices.Contains(alwaysCoded, operation) {
		return c.Decode(data)
	}
	return c.read("read", data)
}
