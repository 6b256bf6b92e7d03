//go:build cgo

package ponos

import (
	"bytes"
	"encoding"
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"sync"
)

func isOfTask(operation string) bool {
	return strings.HasPrefix(operation, "pool.") || strings.HasPrefix(operation, "job.") || strings.HasPrefix(operation, "task.")
}

// isResult is whether an operation stores the result of work that is done. To refuse that would lose more.
func isResult(operation string) bool {
	return operation == "pool.work" || operation == "job.remember" || operation == "job.once"
}

// changedTypes has the types that lose a part, nilTypes those that were written with a nil slice or map, and warnedLosses
// the texts of the warnings about the first.
var changedTypes, nilTypes, warnedLosses sync.Map

// checkArrival reads the value of a task back. ExactJSON refuses one that differs, and JSON warns once for its type.
func checkArrival[T any](codec Codec[T], value T, encoded []byte, onlyWarns bool) error {
	known, ok := asJSON(codec)
	given := reflect.ValueOf(value)
	if !ok || !given.IsValid() {
		return nil
	}
	// A handler that has no result returns nil.
	isNoResult := onlyWarns && string(encoded) == "null"
	if !known.exact && !isNoResult {
		warnOfNil(given, encoded)
	}
	refuses := known.exact && !onlyWarns
	// The next value of a type with an any may lose something else.
	if _, isWarned := changedTypes.Load(given.Type()); isWarned && !refuses && !holdsAny(given.Type()) {
		return nil
	}
	err := readBack(given, encoded)
	if err == nil || refuses {
		return err
	}
	changedTypes.Store(given.Type(), true)
	if _, isWarned := warnedLosses.LoadOrStore(err.Error(), true); !isWarned {
		slog.Default().Warn("ponos: a value of a task does not arrive as it was given", "error", err)
	}
	return nil
}

// warnOfNil leaves the null as it is: a Go program may rely on getting nil back.
func warnOfNil(given reflect.Value, encoded []byte) {
	if _, isWarned := nilTypes.Load(given.Type()); isWarned || !hasNull(encoded) {
		return
	}
	portable, err := marshal(withoutNil(given.Interface()))
	if err != nil || bytes.Equal(portable, encoded) {
		return
	}
	if _, isWarned := nilTypes.LoadOrStore(given.Type(), true); !isWarned {
		const text = "ponos: a nil slice or map of a task is null, which typed handlers of other languages refuse: use ExactJSON"
		slog.Default().Warn(text, "type", given.Type().String())
	}
}

// isPlain is whether a type has only built-in parts, which JSON keeps. What an any among them holds may still be lost.
func isPlain(of reflect.Type) bool {
	if of.PkgPath() != "" {
		return false
	}
	switch of.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return isPlain(of.Elem())
	}
	return of.Kind() != reflect.Struct && of.NumMethod() == 0
}

func readBack(given reflect.Value, encoded []byte) error {
	arrived, ok := arrival(given, encoded)
	if !ok {
		return fmt.Errorf("%s cannot read its own JSON: give its parts concrete types, or methods that unmarshal them", given.Type())
	}
	if path, differs := difference(given, arrived, deepestCheck); differs {
		return fmt.Errorf(`%s%s is lost in JSON: export the field under a name of its own, or tag it with json:"-"`, given.Type(), path)
	}
	return nil
}

// arrival decodes a value as its own type. It drops the error of the decoder, which may repeat a secret.
func arrival(given reflect.Value, encoded []byte) (arrived reflect.Value, ok bool) {
	if isPlain(given.Type()) {
		return given, true
	}
	into := reflect.New(given.Type())
	err := json.Unmarshal(encoded, into.Interface())
	return into.Elem(), err == nil
}

// deepestCheck ends the comparison of values that point to themselves.
const deepestCheck = 32

// difference returns the path to the first part that has changed.
func difference(given, arrived reflect.Value, depth int) (path string, differs bool) {
	if depth == 0 || !given.IsValid() || given.IsZero() {
		return "", false
	}
	if !arrived.IsValid() {
		return "", true
	}
	if given.Kind() == reflect.Struct {
		return differentField(given, arrived, depth)
	}
	if readsItself(given.Type()) {
		return "", false
	}
	switch given.Kind() {
	case reflect.Pointer:
		return difference(given.Elem(), arrived.Elem(), depth-1)
	case reflect.Slice, reflect.Array, reflect.Map:
		return differentItem(given, arrived, depth)
	case reflect.Interface:
		if arrived.IsNil() {
			return "", !given.Elem().IsZero()
		}
		return differenceInAny(given.Elem(), depth-1)
	case reflect.Func:
		return "", false
	}
	// JSON keeps a scalar or leaves it out.
	return "", arrived.IsZero()
}

// differenceInAny reads what an any holds back as its own type, because the maps that arrive do not show what they lack.
func differenceInAny(held reflect.Value, depth int) (path string, differs bool) {
	if isPlain(held.Type()) {
		return difference(held, held, depth)
	}
	if held.IsZero() || !held.CanInterface() {
		return "", false
	}
	// Such a type has chosen its JSON, and nobody is going to read it as that type.
	if of := reflect.Indirect(held).Type(); writesItself(of) && !readsItself(of) {
		return "", false
	}
	name := ".(" + held.Type().String() + ")"
	encoded, err := marshal(held.Interface())
	if err != nil {
		return name, true
	}
	arrived, ok := arrival(held, encoded)
	if !ok {
		return name, true
	}
	path, differs = difference(held, arrived, depth)
	return name + path, differs
}

func differentField(given, arrived reflect.Value, depth int) (path string, differs bool) {
	hasOwnForm := readsItself(given.Type())
	for at := range given.NumField() {
		field := given.Type().Field(at)
		if field.Tag.Get("json") == "-" || hasOwnForm && !field.IsExported() {
			continue
		}
		if path, differs := difference(given.Field(at), arrived.Field(at), depth-1); differs {
			return "." + field.Name + path, true
		}
	}
	return "", false
}

func differentItem(given, arrived reflect.Value, depth int) (path string, differs bool) {
	if given.Len() != arrived.Len() {
		return "", true
	}
	if of := given.Type().Elem(); isPlain(of) && !holdsAny(of) {
		return "", false
	}
	for key, item := range given.Seq2() {
		var other reflect.Value
		if given.Kind() == reflect.Map {
			other = arrived.MapIndex(key)
		} else {
			other = arrived.Index(int(key.Int()))
		}
		// A key such as a time may arrive in another form.
		if path, differs := difference(item, other, depth-1); differs && other.IsValid() {
			return "[]" + path, true
		}
	}
	return "", false
}

func readsItself(of reflect.Type) bool {
	pointer := reflect.PointerTo(of)
	return pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}
