//go:build cgo

package ponos

import (
	"cmp"
	"encoding/binary"
	"math"
	"reflect"
	"time"
)

// packed is arguments as bytes.
type packed []byte

func (p packed) eight(is byte, n uint64) packed {
	return binary.LittleEndian.AppendUint64(append(p, is), n)
}

func (p packed) count(is byte, n int) packed {
	return binary.LittleEndian.AppendUint32(append(p, is), uint32(n))
}

// add appends values, one behind the other.
func (p packed) add(values ...any) packed {
	for _, value := range values {
		switch v := value.(type) {
		case nil:
			p = append(p, isNil)
		case bool:
			if v {
				p = append(p, isTrue)
			} else {
				p = append(p, isFalse)
			}
		case int:
			p = p.eight(isWhole, uint64(v))
		case int64:
			p = p.eight(isWhole, uint64(v))
		case uint64:
			p = p.eight(isUnsigned, v)
		case float64:
			p = p.eight(isFloat, math.Float64bits(v))
		case time.Duration:
			p = p.eight(isFloat, math.Float64bits(float64(v)/float64(time.Millisecond)))
		case *handle:
			p = p.eight(isObject, uint64(cmp.Or(v, &nothing).id))
		case string:
			p = append(p.count(isText, len(v)), v...)
		case Filter:
			p = append(p.count(isText, len(v)), v...)
		case []byte:
			p = append(p.count(isBytes, len(v)), v...)
		case list:
			p = append(p.count(isList, v.count), v.packed...)
		case *record:
			p = append(p.count(isRecord, v.count), v.packed...)
		case []any:
			p = p.count(isList, len(v)).add(v...)
		case [][]byte:
			p = p.add(listed(v))
		case HeaderField:
			p = p.add([]any{v.Name, v.Value})
		default:
			panic("ponos: " + reflect.TypeOf(value).String() + " does not cross")
		}
	}
	return p
}

// answer is what the core returned, read from its front. Its bytes are good until the call ends.
type answer struct{ rest []byte }

func (a *answer) take(n int) []byte {
	taken := a.rest[:n:n]
	a.rest = a.rest[n:]
	return taken
}

func (a *answer) byte() byte              { return a.take(1)[0] }
func (a *answer) rawU32() int             { return int(binary.LittleEndian.Uint32(a.take(4))) }
func (a *answer) rawU64() uint64          { return binary.LittleEndian.Uint64(a.take(8)) }
func (a *answer) flag() bool              { return a.byte() == isTrue }
func (a *answer) float() float64          { return math.Float64frombits(a.u64()) }
func (a *answer) text() string            { return string(a.borrowed()) }
func (a *answer) handle() uintptr         { return uintptr(a.u64()) }
func (a *answer) time() time.Time         { return moment(a.u64()) }
func (a *answer) int() int                { return int(a.u64()) }
func (a *answer) duration() time.Duration { return time.Duration(a.u64()) * time.Microsecond }

// u64 is a number; 0 for none.
func (a *answer) u64() uint64 {
	if a.byte() == isNil {
		return 0
	}
	return a.rawU64()
}

// borrowed are the bytes of a text or of bytes; nil for none.
func (a *answer) borrowed() []byte {
	if a.byte() == isNil {
		return nil
	}
	return a.take(a.rawU32())
}

// list begins a list and gives its length; -1 for none.
func (a *answer) list() int {
	if a.byte() == isNil {
		return -1
	}
	return a.rawU32()
}
