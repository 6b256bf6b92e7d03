//go:build cgo

package ponos

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"io"
	"log/slog"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

// warning is logged once in a process.
type warning struct {
	text   string
	logged atomic.Bool
}

func (w *warning) log() {
	if !w.logged.Swap(true) {
		slog.Default().Warn(w.text)
	}
}

// The changes that encoding/json makes to a value without an error. Programs may rely on them.
var (
	replacedBytes = warning{text: "ponos: bytes of a string that are not UTF-8 are replaced: use []byte"}
	roundedNumber = warning{text: "ponos: a whole number beyond 2^53 is rounded in an any: declare its type, or use ExactJSON"}
)

// hasReplacedBytes reports whether a U+FFFD in the JSON text of a value stands for an invalid byte. A string may also have that character itself.
func hasReplacedBytes(value any, text []byte) bool {
	return bytes.Contains(text, []byte("\ufffd")) &&
		jsonv2.MarshalWrite(io.Discard, value, json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false)) != nil
}

func unmarshalExact(data []byte, into any, refusesUnknown bool) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if refusesUnknown {
		decoder.DisallowUnknownFields()
	}
	if err := decoder.Decode(into); err != nil {
		return err
	}
	if _, err := decoder.Token(); err != io.EOF {
		return errors.New("there is more after the value")
	}
	return nil
}

// unmarshalUnrounded gives a float64 for each number that keeps its digits as one, and a json.Number for the others.
func unmarshalUnrounded(data []byte) (plain any, _ error) {
	if err := unmarshalExact(data, &plain, false); err != nil {
		return nil, err
	}
	return replaceScalars(plain, func(number json.Number) any {
		if float, err := number.Float64(); err == nil && !isInexact(number.String()) {
			return float
		}
		return number
	}), nil
}

// replaceScalars changes decoded JSON in place.
func replaceScalars[S any](plain any, replace func(S) any) any {
	switch known := plain.(type) {
	case []any:
		for at, part := range known {
			known[at] = replaceScalars(part, replace)
		}
	case map[string]any:
		for key, part := range known {
			known[key] = replaceScalars(part, replace)
		}
	case S:
		return replace(known)
	}
	return plain
}

// hasLongNumber is whether a number begins with as many digits as 2^53 has.
func hasLongNumber(data []byte) bool {
	const long = 16
	digits := 0
	for at, letter := range data {
		if letter < '0' || letter > '9' {
			digits = 0
			continue
		}
		digits++
		if digits == long && (at < long || data[at-long] != '.' && data[at-long] != '"') {
			return true
		}
	}
	return false
}

// isRounded is whether an any of T gets a whole number of data that a float64 cannot hold.
func isRounded[T any](data []byte) bool {
	var exact T
	return holdsAny(reflect.TypeFor[T]()) && unmarshalExact(data, &exact, false) == nil && hasInexact(reflect.ValueOf(&exact))
}

// anyHolders has the answers of holdsAny, so that a declared int64 costs no second decoding.
var anyHolders sync.Map

func holdsAny(of reflect.Type) bool {
	holds, ok := anyHolders.Load(of)
	if !ok {
		holds = reachesAny(of, map[reflect.Type]bool{})
		anyHolders.Store(of, holds)
	}
	return holds.(bool)
}

func reachesAny(of reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[of] {
		return false
	}
	seen[of] = true
	switch of.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return reachesAny(of.Elem(), seen)
	case reflect.Struct:
		for field := range of.Fields() {
			if reachesAny(field.Type, seen) {
				return true
			}
		}
	}
	return of.Kind() == reflect.Interface
}

func hasInexact(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Interface:
		if inner := value.Elem(); inner.IsValid() && inner.Type() == reflect.TypeFor[json.Number]() {
			return isInexact(inner.String())
		}
		return hasInexact(value.Elem())
	case reflect.Pointer:
		return hasInexact(value.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, part := range value.Seq2() {
			if hasInexact(part) {
				return true
			}
		}
	case reflect.Struct:
		if reflect.PointerTo(value.Type()).Implements(reflect.TypeFor[json.Unmarshaler]()) {
			return false // it reads its numbers itself, and may point to itself
		}
		for at := range value.NumField() {
			if value.Type().Field(at).IsExported() && hasInexact(value.Field(at)) {
				return true
			}
		}
	}
	return false
}

func isInexact(number string) bool {
	rounded, _ := strconv.ParseFloat(number, 64)
	return !strings.ContainsAny(number, ".eE") && strconv.FormatFloat(rounded, 'f', -1, 64) != number
}
