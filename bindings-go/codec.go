//go:build cgo

package ponos

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode/utf8"
)

// Codec makes bytes of values and values of bytes. Its name is kept with the map or stream, so that two languages cannot
// disagree about what the bytes mean; "json" and "text" mean the same in every language.
//
// On a pool, a codec of your own also gets the values of [Once], [Signal] and the like, if T is any, string or []byte. It may
// get them as JSON text. If it works but takes no JSON, they are stored as plain JSON, with a warning.
type Codec[T any] interface {
	// Name is what the codec is called in all languages.
	Name() string
	// Encode returns the bytes of a value.
	Encode(T) ([]byte, error)
	// Decode returns the value of bytes.
	Decode([]byte) (T, error)
}

// JSON is the codec "json": UTF-8 without spaces or needless escapes, as the other languages write it. NaN and infinities
// are refused. Into an any, numbers decode as float64. It warns once if that rounds a whole number, or if it replaces bytes of
// a string that are not UTF-8: [ExactJSON] does neither. A nil slice or map is null, of which a pool warns: a list or map of
// another language does not read that.
//
// A pool of JSON[any] rounds nothing: a whole number whose digits a float64 would change is a [json.Number].
func JSON[T any]() Codec[T] { return jsonCodec[T]{} }

// ExactJSON is [JSON] that loses nothing. Into an any, numbers decode as [json.Number], so 64-bit numbers stay exact. It refuses
// a string that is not UTF-8, a field that the type lacks, and a value of a task that would arrive changed. It writes a nil
// slice or map as an empty one, which other languages read. Its name is "json" too.
func ExactJSON[T any]() Codec[T] { return jsonCodec[T]{exact: true} }

type jsonCodec[T any] struct{ exact bool }

// asJSON finds the JSON codec of this package behind a pool's middleware.
func asJSON[T any](codec Codec[T]) (jsonCodec[T], bool) {
	if with, ok := codec.(*withMiddleware[T]); ok {
		return asJSON(with.Codec)
	}
	known, ok := codec.(jsonCodec[T])
	return known, ok
}

func (jsonCodec[T]) Name() string { return "json" }

func (c jsonCodec[T]) Encode(value T) ([]byte, error) {
	text, err := marshal(value)
	if err == nil && c.exact && hasNull(text) {
		text, err = marshal(withoutNil(value))
	}
	if err != nil {
		return nil, err
	}
	if hasReplacedBytes(value, text) {
		if c.exact {
			return nil, errors.New("a string is not UTF-8")
		}
		replacedBytes.log()
	}
	return text, nil
}

func hasNull(text []byte) bool { return bytes.Contains(text, []byte("null")) }

func marshal(value any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return nil, err
	}
	text := bytes.TrimSuffix(out.Bytes(), []byte("\n"))
	if bytes.Contains(text, []byte(`\u202`)) {
		text = []byte(separators.Replace(string(text)))
	}
	return text, nil
}

// separators undoes the escapes of U+2028 and U+2029, which Go insists on and no other language writes.
var separators = strings.NewReplacer(`\\`, `\\`, `\u2028`, "\u2028", `\u2029`, "\u2029")

func (c jsonCodec[T]) Decode(data []byte) (value T, err error) {
	if c.exact {
		err = unmarshalExact(data, &value, true)
		return value, err
	}
	err = json.Unmarshal(data, &value)
	if err == nil && !roundedNumber.logged.Load() && hasLongNumber(data) && isRounded[T](data) {
		roundedNumber.log()
	}
	return value, err
}

// decodeOfTask rounds nothing in a bare any. A TaskKind needs a pool of that, so the program has not chosen float64.
func (c jsonCodec[T]) decodeOfTask(data []byte) (T, error) {
	if c.exact || reflect.TypeFor[T]() != reflect.TypeFor[any]() || !hasLongNumber(data) {
		return c.Decode(data)
	}
	plain, err := unmarshalUnrounded(data)
	value, _ := plain.(T)
	return value, err
}

// Text is the codec "text": UTF-8.
func Text() Codec[string] { return textCodec{} }

type textCodec struct{}

func (textCodec) Name() string { return "text" }

func (textCodec) Encode(value string) ([]byte, error) { return []byte(value), valid(value) }

func (textCodec) Decode(data []byte) (string, error) { return string(data), valid(string(data)) }

func valid(text string) error {
	if utf8.ValidString(text) {
		return nil
	}
	return fmt.Errorf("%.40q is not UTF-8", text)
}

// bytesCodec leaves bytes as they are, under some name.
type bytesCodec string

func (c bytesCodec) Name() string                      { return string(c) }
func (bytesCodec) Encode(bytes []byte) ([]byte, error) { return bytes, nil }
func (bytesCodec) Decode(bytes []byte) ([]byte, error) { return bytes, nil }

// coded is an object whose values a codec encodes and decodes.
type coded[T any] struct {
	*handle
	codec Codec[T]
}

// anyCoded is a coded of any type.
type anyCoded interface{ untyped() untypedCoded }

type untypedCoded struct {
	handle *handle
	codec  any
	exact  bool
	own    *ownCodec
}

func (c coded[T]) untyped() untypedCoded {
	known, _ := asJSON(c.codec)
	return untypedCoded{c.handle, c.codec, known.exact, ownCodecOf(c.codec)}
}

// codedAs is the same object for values of any type. Those of its own type keep their codec.
func codedAs[V any](object anyCoded) coded[V] {
	c := object.untyped()
	if same, ok := c.codec.(Codec[V]); ok {
		return coded[V]{c.handle, same}
	}
	return codedAsJSON[V](object)
}

// codedAsJSON is the same object for values that are JSON. That is exact if its codec is, and goes through a codec of the program.
func codedAsJSON[V any](object anyCoded) coded[V] {
	c := object.untyped()
	if c.own != nil {
		return coded[V]{c.handle, throughOwn[V]{own: c.own, object: c.handle}}
	}
	return coded[V]{c.handle, jsonCodec[V]{c.exact}}
}

// of is the codec for one operation, which its errors name.
func (c coded[T]) of(operation string) coder[T] {
	return coder[T]{c.codec, operation, c.name(), c.handle}
}

type coder[T any] struct {
	codec             Codec[T]
	operation, object string
	handle            *handle
}

func (c coder[T]) Encode(value T) ([]byte, error) {
	if c.codec == nil { // nobody has opened the object: the core says so
		return nil, nil
	}
	encoded, err := c.codec.Encode(value)
	if err == nil && isOfTask(c.operation) {
		err = checkArrival(c.codec, value, encoded, isResult(c.operation))
	}
	return encoded, c.fault("write", err)
}

func (c coder[T]) Decode(data []byte) (T, error) {
	value, err := c.decode(data)
	return value, c.fault("read", err)
}

// decodeStored is Decode for the value of the checkpoint or mailbox with this name.
func (c coder[T]) decodeStored(name string, data []byte) (T, error) {
	value, err := c.decode(data)
	// An empty checkpoint has no value, unless the codec knows one that is written so.
	if err != nil && len(data) == 0 && (c.operation == "job.recall" || c.operation == "job.wait") {
		return *new(T), nil
	}
	if err != nil {
		// A workflow stops, because any way on would be another one than before.
		if stopped := tell(context.Background(), c.handle, "job.note_unreadable", storable(err), name); errors.Is(stopped, ErrSuspended) {
			return value, stopped
		}
	}
	return value, c.fault("read", err)
}

func (c coder[T]) decode(data []byte) (T, error) {
	if !isOfTask(c.operation) {
		return c.codec.Decode(data)
	}
	if typed, ok := c.codec.(throughOwn[T]); ok {
		return typed.decodeFor(c.operation, data)
	}
	if codedText, isMarked := bytes.CutPrefix(data, codedJSONMark()); isMarked {
		if own := ownCodecOf(c.codec); own != nil && isTextType(own.takes) {
			return c.codec.Decode(codedText)
		} else if own != nil {
			return throughOwn[T]{own: own}.Decode(data)
		}
	}
	if known, ok := asJSON(c.codec); ok {
		return known.decodeOfTask(data)
	}
	return c.codec.Decode(data)
}

func (c coder[T]) fault(verb string, cause error) error {
	if cause == nil {
		return nil
	}
	message := "the codec " + c.codec.Name() + " cannot " + verb + " the value: " + cause.Error()
	return &Error{Kind: ErrInvalid, Operation: c.operation, Object: c.object, Message: message, cause: cause}
}

// convert encodes or decodes each item.
func convert[A, B any](items []A, one func(A) (B, error)) (converted []B, err error) {
	converted = make([]B, len(items))
	for i := 0; i < len(items) && err == nil; i++ {
		converted[i], err = one(items[i])
	}
	return converted, err
}
