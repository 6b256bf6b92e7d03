//go:build cgo

package ponos

// Typed values on a pool with a codec of the program, which may encrypt. Such a value has one of three stored forms:
//
//   - the codec's bytes, as any other value of the pool;
//   - codedJSONMark and the codec's bytes for the value's JSON text, if the first form would change the value, or if 0.3.0
//     would read it as JSON of another value;
//   - plain JSON, which 0.3.0 has written. It is still written, with a warning, if the codec takes neither of the others.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"sync"
)

// codedJSONMark is the same in Kotlin. No JSON begins with it.
const codedJSONMark = "\x00ponos-json\x00"

var errNotCarried = errors.New("it does not carry a value of this type")

// By the name of a codec: those that have carried text, and those that were warned of.
var textCarriers, bypassedCodecs sync.Map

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
	var given any = string(text)
	if isTextType(o.takes) {
		given = reflect.ValueOf(given).Convert(o.takes).Interface()
	}
	data, err := o.encode(given)
	if err != nil {
		return nil, err
	}
	arrived, err := o.decodeText(data)
	if err == nil && !bytes.Equal(arrived, text) {
		return nil, errNotCarried
	}
	return data, err
}

func (o *ownCodec) decodeText(data []byte) ([]byte, error) {
	decoded, err := o.decode(data)
	if err != nil {
		return nil, err
	}
	return textOf(decoded)
}

func textOf(decoded any) ([]byte, error) {
	if !isTextType(reflect.TypeOf(decoded)) {
		return nil, errNotCarried
	}
	return reflect.ValueOf(decoded).Convert(reflect.TypeFor[[]byte]()).Bytes(), nil
}

// isJSONLibrary is whether the codec only writes JSON, so that nothing is lost by passing it by.
func (o *ownCodec) isJSONLibrary() bool {
	if o.name != "json" {
		return false
	}
	var sample any = map[string]any{"name": "value"}
	if o.takes != reflect.TypeFor[any]() {
		sample = reflect.Zero(o.takes).Interface()
	}
	data, err := o.encode(sample)
	return err == nil && isJSONOf(sample, data)
}

// hasWrapped is whether JSON is the codec's envelope around a value. A lenient codec also decodes JSON that it has not written.
func (o *ownCodec) hasWrapped(decoded any, data []byte) bool {
	if isJSONOf(decoded, data) {
		return false
	}
	again, err := o.encode(decoded)
	return err == nil && json.Valid(again) && outline(again) == outline(data)
}

func isJSONOf(value any, data []byte) bool {
	var written, stored any
	text, err := marshal(value)
	return err == nil && json.Unmarshal(text, &written) == nil && json.Unmarshal(data, &stored) == nil && reflect.DeepEqual(written, stored)
}

// outline is the part of an envelope that a new nonce does not change.
func outline(data []byte) string {
	var plain any
	json.Unmarshal(data, &plain)
	if fields, isObject := plain.(map[string]any); isObject {
		return fmt.Sprint(slices.Sorted(maps.Keys(fields)))
	}
	return fmt.Sprintf("%T", plain)
}

// throughOwn is the codec for values of another type than a codec of the program has.
type throughOwn[V any] struct {
	own   *ownCodec
	plain jsonCodec[V]
}

func (c throughOwn[V]) Name() string { return c.own.name }

func (c throughOwn[V]) Encode(value V) ([]byte, error) {
	text, err := c.plain.Encode(value)
	if err != nil {
		return nil, err
	}
	checkArrival(c.plain, value, text, true)
	if c.own.isJSONLibrary() {
		return text, nil
	}
	codedText, textErr := c.own.encodeText(text)
	if textErr == nil {
		textCarriers.Store(c.own.name, true)
	}
	data, err := codedText, textErr
	if !isTextType(c.own.takes) {
		data, err = c.own.encode(value)
	}
	if err == nil && c.readsAs(data, text) {
		return data, nil
	}
	if textErr == nil {
		return append([]byte(codedJSONMark), codedText...), nil
	}
	// A codec that takes text has failed for another reason than the type: its key may be out of reach.
	_, hasCarried := textCarriers.Load(c.own.name)
	if textErr != errNotCarried && (hasCarried || isTextType(c.own.takes)) {
		return nil, textErr
	}
	if _, isWarned := bypassedCodecs.LoadOrStore(c.own.name, true); !isWarned {
		const warning = "ponos: a value is stored as plain JSON, without the codec of its pool: use the pool's type, or a codec that takes a string or []byte"
		slog.Default().Warn(warning, "codec", c.own.name, "type", reflect.TypeFor[V]().String())
	}
	return text, nil
}

// readsAs is whether each release that can read data gets the value of this JSON.
func (c throughOwn[V]) readsAs(data, text []byte) bool {
	read := c.Decode
	if json.Valid(data) {
		read = c.plain.decodeOfTask
	}
	arrived, err := read(data)
	if err != nil || len(data) == 0 {
		return false
	}
	again, err := marshal(arrived)
	return err == nil && bytes.Equal(again, text)
}

func (c throughOwn[V]) Decode(data []byte) (V, error) {
	if codedText, isMarked := bytes.CutPrefix(data, []byte(codedJSONMark)); isMarked {
		text, err := c.own.decodeText(codedText)
		if err != nil {
			return *new(V), err
		}
		return c.plain.decodeOfTask(text)
	}
	if !isTextType(c.own.takes) && c.own.takes.Kind() != reflect.Interface {
		return c.plain.decodeOfTask(data)
	}
	decoded, err := c.own.decode(data)
	if json.Valid(data) && (err != nil || !c.own.hasWrapped(decoded, data)) {
		return c.plain.decodeOfTask(data)
	}
	if err != nil {
		return *new(V), err
	}
	if isTextType(c.own.takes) {
		text, _ := textOf(decoded)
		// A cipher without a checksum makes noise of plain JSON.
		if !json.Valid(text) {
			text = data
		}
		return c.plain.decodeOfTask(text)
	}
	return c.restore(decoded)
}

// alwaysCoded are the operations that read what has gone through the pool's codec in every release.
var alwaysCoded = []string{"job.payload", "job.message", "job.results", "job.join", "task.payload", "task.result"}

// decodeFor lets the operation decide what bytes cannot show: the JSON of 7 is also MessagePack for 55.
func (c throughOwn[V]) decodeFor(operation string, data []byte) (V, error) {
	if !slices.Contains(alwaysCoded, operation) && json.Unmarshal(data, new(float64)) == nil {
		return c.plain.decodeOfTask(data)
	}
	return c.Decode(data)
}

// restore makes a V of the maps, slices and scalars that a codec of any gives.
func (c throughOwn[V]) restore(decoded any) (V, error) {
	if value, fits := decoded.(V); fits {
		return value, nil
	}
	// The codec may have rounded a large float64. With an exponent, no integer type accepts it.
	text, err := marshal(replaceScalars(decoded, func(number float64) any {
		if math.Abs(number) < 1<<53 {
			return number
		}
		return json.Number(strconv.FormatFloat(number, 'e', -1, 64))
	}))
	if err != nil {
		return *new(V), err
	}
	return c.plain.decodeOfTask(text)
}
