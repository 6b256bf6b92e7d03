//go:build cgo

package ponos

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
)

// deepestFill ends the walk through a value that points to itself in a field that JSON leaves out.
const deepestFill = 1_000

// withoutNil returns a copy of a value in which nil slices and maps are empty. Other languages have no nil list: a type that
// declares a list there refuses null.
func withoutNil(value any) any {
	fill(reflect.ValueOf(&value).Elem(), deepestFill)
	return value
}

// fill changes only place itself. What place refers to belongs to the caller, so it is replaced by a copy.
func fill(place reflect.Value, depth int) {
	if depth == 0 || writesItself(place.Type()) {
		return
	}
	if place.Kind() == reflect.Struct {
		fillFields(place, depth)
		return
	}
	if !place.CanSet() {
		return
	}
	switch place.Kind() {
	case reflect.Interface:
		if !place.IsNil() {
			place.Set(filled(place.Elem(), depth))
		}
	case reflect.Pointer:
		if !place.IsNil() {
			place.Set(filled(place.Elem(), depth).Addr())
		}
	case reflect.Map:
		entries := reflect.MakeMapWithSize(place.Type(), place.Len())
		for key, item := range place.Seq2() {
			entries.SetMapIndex(key, filled(item, depth))
		}
		place.Set(entries)
	case reflect.Slice:
		items := reflect.MakeSlice(place.Type(), place.Len(), place.Len())
		reflect.Copy(items, place)
		fillItems(items, depth)
		place.Set(items)
	case reflect.Array:
		fillItems(place, depth)
	}
}

func filled(part reflect.Value, depth int) reflect.Value {
	copied := reflect.New(part.Type()).Elem()
	copied.Set(part)
	fill(copied, depth-1)
	return copied
}

func fillItems(items reflect.Value, depth int) {
	if items.Type().Elem().Kind() == reflect.Uint8 {
		return
	}
	for at := range items.Len() {
		fill(items.Index(at), depth-1)
	}
}

func fillFields(place reflect.Value, depth int) {
	for at := range place.NumField() {
		field := place.Type().Field(at)
		tag := field.Tag.Get("json")
		isHidden := tag == "-" || !field.IsExported() && !field.Anonymous
		isOmitted := strings.Contains(tag, ",omitzero") && place.Field(at).IsZero()
		if !isHidden && !isOmitted {
			fill(place.Field(at), depth-1)
		}
	}
}

func writesItself(of reflect.Type) bool {
	pointer := reflect.PointerTo(of)
	return pointer.Implements(reflect.TypeFor[json.Marshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}
