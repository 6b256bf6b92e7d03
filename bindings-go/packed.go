//go:build cgo

package ponos

import (
	"cmp"
	"time"
)

// list is values that are packed already.
type list struct {
	count  int
	packed packed
}

func (l *list) add(value any) { l.count, l.packed = l.count+1, l.packed.add(value) }

// record is options that are packed already, each behind its name; but for the name of a codec of bytes.
type record struct {
	list
	codec bytesCodec
}

// add adds an option, unless its value is nil: then it is not given.
func (r *record) add(name string, value any) {
	if value != nil {
		r.count, r.packed = r.count+1, r.packed.add(name, value)
	}
}

// with is the record and one more.
func (r record) with(name string, value any) *record {
	r.add(name, value)
	return &r
}

// none is no options: most calls have none, and need no memory for them.
var none record

// named is options by their names; headers and defaults, of which there may be several, are one each.
func named[O anyOption](options []O) *record {
	if len(options) == 0 {
		return &none
	}
	var headers, defaults list
	given := new(record)
	for _, option := range options {
		if any(option) == nil {
			continue
		}
		switch name, value := option.given(); v := value.(type) {
		case HeaderField:
			headers.add(v)
		case kindDefaults:
			defaults.add([]any(v))
		case bytesCodec:
			given.codec = v
		case *record: // several at once
			given.count, given.packed, given.codec = given.count+v.count, append(given.packed, v.packed...), cmp.Or(v.codec, given.codec)
		default:
			given.add(name, value)
		}
	}
	if headers.count > 0 {
		given.add("headers", headers)
	}
	if defaults.count > 0 {
		given.add("defaults", defaults)
	}
	return given
}

// listed is values in a list.
func listed[V any](values []V) (l list) {
	for _, value := range values {
		l.add(value)
	}
	return l
}

// Forever is the time to live of an entry that does not expire, and the timeout of a wait that has none.
const Forever time.Duration = 1<<63 - 1

// unless is a value, or nil if it is the one that stands for none.
func unless[T comparable](value, none T) any {
	if value == none {
		return nil
	}
	return value
}

// word is one of a choice, or another text.
func word[W ~string](a *answer) W { return W(a.text()) }

// number is a sum: a float if the counter is one.
func number[N int64 | float64](a *answer) N {
	if a.rest[0] == isFloat {
		return N(a.float())
	}
	return N(int64(a.u64()))
}

// all reads a list of what read reads.
func all[T any](read func(*answer) T) func(*answer) []T {
	return func(a *answer) []T {
		found := make([]T, a.list())
		for i := range found {
			found[i] = read(a)
		}
		return found
	}
}

// maybe reads what may not be there; nil then.
func maybe[T any](read func(*answer) T) func(*answer) *T {
	return func(a *answer) *T {
		if a.rest[0] == isNil {
			return nil
		}
		found := read(a)
		return &found
	}
}

// value is one of a map; nil for none.
func (a *answer) value() ([]byte, Shape) {
	if a.byte() == isNil {
		return nil, ShapePlain
	}
	shape := shapes[a.byte()]
	return keep(a.take(a.rawU32())), shape
}

// moment is a time in milliseconds since 1970; 0 is none.
func moment(millis uint64) time.Time {
	if millis == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(millis))
}

// keep is bytes of an answer that outlive the call: those that did not fit in its room are nobody else's.
func keep(b []byte) []byte {
	if len(b) >= len(call{}.room) {
		return b
	}
	return clone(b)
}

// clone never gives nil: nil is for what is absent.
func clone(b []byte) []byte { return append(make([]byte, 0, len(b)), b...) }

// readReply reads the payload that a request was answered with.
func readReply(a *answer) []byte { reply, _ := a.value(); return reply }

func readNothing(*answer) struct{} { return struct{}{} }

// numbers reads a list, which is nil if it is empty.
func numbers(a *answer) *[]int {
	if found := all((*answer).int)(a); len(found) > 0 {
		return &found
	}
	return nil
}

func readBytes(a *answer) []byte { return clone(a.borrowed()) }

// optionalInt reads a number for which 0 and absent differ.
func optionalInt(a *answer) *int {
	if a.byte() == isNil {
		return nil
	}
	found := int(a.rawU64())
	return &found
}
