//go:build cgo

package ponos

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

// maxFieldDepth is how many structs deep the fields of an error are stored.
const maxFieldDepth = 3

// wholeValue names the only field of an error that is no struct.
const wholeValue = "value"

// harmlessEndings are those of private strings that are stored though the text of the error lacks them.
var harmlessEndings = []string{"code", "kind", "type", "reason", "status", "state", "category", "op", "msg", "message"}

// diagnosticWords are in the names of private fields that no copy has and no branch needs, such as a stack trace.
var diagnosticWords = []string{"stack", "frame", "caller", "trace", "rusage"}

// storedFields are those of an error, or of a struct within it.
type storedFields struct {
	// Fields are the exported ones, and private scalars.
	Fields map[string]json.RawMessage `json:"fields,omitempty"`
	// Private names the private fields that were not zero, whether they are stored or not.
	Private []string `json:"private,omitempty"`
	// Quoted has the strings that the text of the error quotes, such as a URL. Its Error needs them whole.
	Quoted map[string]quotation `json:"quoted,omitempty"`
}

// quotation is where a string begins and ends in the text of the error. So it shows nothing that the text does not.
type quotation [2]int

func quotationOf(part, text string) quotation {
	if at := strings.Index(text, part); at >= 0 {
		return quotation{at, at + len(part)}
	}
	return quotation{}
}

// in is empty if the text has lost that part.
func (q quotation) in(text string) string {
	if q[0] < 0 || q[0] > q[1] || q[1] > len(text) {
		return ""
	}
	return text[q[0]:q[1]]
}

// namedType stands for a reflect.Type, as in the errors of encoding/json. Only its String is that of the original.
type namedType struct {
	reflect.Type
	name string
}

func (t namedType) String() string { return t.name }

// fieldEncoder encodes fields one by one, so that one which JSON refuses does not cost the others.
type fieldEncoder struct {
	// text is that of the error. What it quotes is stored anyway.
	text string
	// isHidden is true within a private field, whose exported parts are private too.
	isHidden bool
	// isWrapper is true of an error that no other package can ask for, and whose fields repeat the text.
	isWrapper bool
}

func fieldsOfError(err error, text string) storedFields {
	value := reflect.Indirect(reflect.ValueOf(err))
	if !value.IsValid() {
		return storedFields{}
	}
	// Only the fields of a value with an address can all be read.
	clone := reflect.New(value.Type()).Elem()
	clone.Set(value)
	isWrapper := slices.Contains([]string{"errors", "fmt"}, value.Type().PkgPath())
	return fieldEncoder{text: text, isWrapper: isWrapper}.encode(clone, maxFieldDepth, !isWrapper)
}

func (e fieldEncoder) encode(value reflect.Value, depth int, withPrivate bool) (stored storedFields) {
	value = reflect.Indirect(value)
	if !value.IsValid() || depth == 0 {
		return stored
	}
	stored.Fields, stored.Quoted = make(map[string]json.RawMessage), make(map[string]quotation)
	add := func(name string, field any) {
		if encoded, err := json.Marshal(field); err == nil {
			stored.Fields[name] = encoded
		}
	}
	if value.Kind() != reflect.Struct {
		add(wholeValue, value.Interface())
		return stored
	}
	for at := range value.NumField() {
		field, about := unlocked(value.Field(at)), value.Type().Field(at)
		isPrivate := e.isHidden || !isReachable(about)
		if field.IsZero() {
			continue
		}
		if field.Kind() == reflect.String && !e.isWrapper && strings.Contains(e.text, field.String()) {
			stored.Quoted[about.Name] = quotationOf(field.String(), e.text)
		}
		if isPrivate && (!withPrivate || isDiagnostic(about)) {
			continue
		}
		if isPrivate {
			stored.Private = append(stored.Private, about.Name)
		}
		switch {
		case isPrivate && !e.mayStore(about.Name, field):
		case isHeaders(about.Type):
			add(about.Name+headersSuffix, headersOf(field))
		case isRequest(about.Type):
			add(about.Name+requestSuffix, lineOf(field, e.text))
		case about.Type == reflect.TypeFor[reflect.Type]():
			add(about.Name, field.Interface().(reflect.Type).String())
		case hasOwnFields(about):
			// A part of the private state of a connection or a file would be worse than none.
			isPartOfError := withPrivate && about.Anonymous && !isLock(about.Type)
			add(about.Name, fieldEncoder{text: e.text, isHidden: isPrivate}.encode(field, depth-1, isPartOfError || hasOnlyScalars(about.Type)))
		case field.Kind() != reflect.Interface || about.Type.NumMethod() == 0:
			add(about.Name, field.Interface())
		}
	}
	return stored
}

// mayStore judges a private field. Its author has not meant it to be shown, so a string may be a secret under any name.
func (e fieldEncoder) mayStore(name string, field reflect.Value) bool {
	if field.Kind() == reflect.String {
		isEnding := func(ending string) bool { return strings.HasSuffix(strings.ToLower(name), ending) }
		return strings.Contains(e.text, field.String()) || slices.ContainsFunc(harmlessEndings, isEnding)
	}
	return isScalar(field.Type()) || field.Kind() == reflect.Struct && hasOnlyScalars(field.Type())
}

// fieldRestorer undoes fieldEncoder. A field whose type has changed stays zero.
type fieldRestorer struct {
	// cause is for the fields of the type error.
	cause  error
	status *storedStatus
	// text is that of the error.
	text string
	// fillsPointers makes a pointer to a struct that is not stored point to an empty one.
	fillsPointers bool
	// lost names the private fields that stay zero, though they were not.
	lost []string
}

func (r *fieldRestorer) restore(place reflect.Value, stored storedFields) {
	if place.Kind() == reflect.Pointer {
		place.Set(reflect.New(place.Type().Elem()))
		place = place.Elem()
	}
	if place.Kind() != reflect.Struct {
		json.Unmarshal(stored.Fields[wholeValue], place.Addr().Interface())
		return
	}
	for at := range place.NumField() {
		field, about := unlocked(place.Field(at)), place.Type().Field(at)
		isPrivate := slices.Contains(stored.Private, about.Name)
		if quoted := stored.Quoted[about.Name].in(r.text); quoted != "" && field.Kind() == reflect.String {
			field.SetString(quoted)
		} else if isPrivate || isReachable(about) {
			r.restoreField(field, about, stored.Fields)
		}
		if isPrivate && field.IsZero() {
			r.lost = append(r.lost, about.Name)
		}
		if r.fillsPointers && field.Kind() == reflect.Pointer && field.IsNil() && about.Type.Elem().Kind() == reflect.Struct {
			field.Set(reflect.New(about.Type.Elem()))
		}
	}
}

func (r *fieldRestorer) restoreField(field reflect.Value, about reflect.StructField, fields map[string]json.RawMessage) {
	encoded := fields[about.Name]
	var nested storedFields
	switch {
	case isHeaders(about.Type) && fields[about.Name+headersSuffix] != nil:
		restoreHeaders(field, fields[about.Name+headersSuffix])
	case isRequest(about.Type) && fields[about.Name+requestSuffix] != nil:
		restoreRequest(field, fields[about.Name+requestSuffix], r.text)
	case about.Type == reflect.TypeFor[reflect.Type]() && (encoded != nil || r.fillsPointers):
		standIn := namedType{Type: reflect.TypeFor[any]()}
		json.Unmarshal(encoded, &standIn.name)
		field.Set(reflect.ValueOf(standIn))
	case about.Type == reflect.TypeFor[error]():
		field.Set(reflect.ValueOf(&r.cause).Elem())
	case r.status != nil && isStatusType(about.Type):
		field.Set(r.status.restore(about.Type))
	case !hasOwnFields(about):
		json.Unmarshal(encoded, field.Addr().Interface())
	case json.Unmarshal(encoded, &nested) == nil:
		r.restore(field, nested)
	}
}

// unlocked is a field that can be read and set even if it is private.
func unlocked(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func isScalar(of reflect.Type) bool {
	isNumber := reflect.Int <= of.Kind() && of.Kind() <= reflect.Float64 && of.Kind() != reflect.Uintptr
	return isNumber || of.Kind() == reflect.Bool || of.Kind() == reflect.String || of == reflect.TypeFor[time.Time]()
}

// hasOnlyScalars is whether a struct, or a pointer to one, is a plain value such as an amount of money.
func hasOnlyScalars(of reflect.Type) bool {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	for field := range of.Fields() {
		if !isScalar(field.Type) {
			return false
		}
	}
	return !isLock(of)
}

func isLock(of reflect.Type) bool {
	locker := reflect.TypeFor[sync.Locker]()
	return of.Implements(locker) || reflect.PointerTo(of).Implements(locker)
}

func isDiagnostic(field reflect.StructField) bool {
	isInName := func(word string) bool { return strings.Contains(strings.ToLower(field.Name), word) }
	return !isScalar(field.Type) && slices.ContainsFunc(diagnosticWords, isInName)
}

// isReachable is also true of an embedded struct, whose exported fields are promoted.
func isReachable(field reflect.StructField) bool {
	return field.IsExported() || field.Anonymous && field.Type.Kind() == reflect.Struct
}

// hasOwnFields is whether it is a struct without a JSON form of its own, or a pointer to one.
func hasOwnFields(field reflect.StructField) bool {
	kind := field.Type
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	isPromoted := field.Anonymous && !field.IsExported()
	hasForm := !isPromoted && reflect.PointerTo(kind).Implements(reflect.TypeFor[json.Marshaler]())
	return kind.Kind() == reflect.Struct && !hasForm
}
