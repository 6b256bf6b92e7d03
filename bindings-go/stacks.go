//go:build cgo

package ponos

// The stacks of goroutines, and what the functions on them do.

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unsafe"
)

// stack has the functions of a goroutine, the innermost first.
type stack []*function

// function is one that a goroutine is in.
type function struct {
	name string
	pkg  string
	// makesTimer is whether its code calls a function that gives the channel of a timer.
	makesTimer func() bool
}

var ponosPackage = reflect.TypeFor[handle]().PkgPath()

var mainModule = sync.OnceValue(func() string {
	if build, ok := debug.ReadBuildInfo(); ok && build.Main.Path != "" {
		return build.Main.Path
	}
	return "main"
})

// functionsAt has a *function for each return address that was seen. The size of the program bounds it.
var functionsAt sync.Map

// stacksByLabel returns the stacks of the goroutines that have this label of the profiler, by its value.
func stacksByLabel(label string) map[string][]stack {
	var profile bytes.Buffer
	pprof.Lookup("goroutine").WriteTo(&profile, 1)
	stacks := make(map[string][]stack)
	// An entry begins with the line `2 @ 0x4a1 0x4b2`, and then `# labels: {"name":"value"}`.
	for entry := range strings.SplitSeq(profile.String(), "\n\n") {
		_, entry, _ = strings.Cut(entry, " @ ")
		addresses, entry, _ := strings.Cut(entry, "\n")
		labels, _, _ := strings.Cut(entry, "\n")
		if _, rest, hasLabel := strings.Cut(labels, `"`+label+`":"`); hasLabel {
			value, _, _ := strings.Cut(rest, `"`)
			stacks[value] = append(stacks[value], parseStack(addresses))
		}
	}
	return stacks
}

func parseStack(addresses string) (functions stack) {
	for text := range strings.FieldsSeq(addresses) {
		if address, err := strconv.ParseUint(text, 0, 64); err == nil {
			functions = append(functions, functionAt(uintptr(address)))
		}
	}
	return functions
}

func functionAt(returnAddress uintptr) *function {
	if known, ok := functionsAt.Load(returnAddress); ok {
		return known.(*function)
	}
	frame, _ := runtime.CallersFrames([]uintptr{returnAddress}).Next()
	folder := strings.LastIndexByte(frame.Function, '/') + 1
	last, _, _ := strings.Cut(frame.Function[folder:], ".")
	makesTimer := sync.OnceValue(func() bool { return callsTimerConstructor(frame.Entry) })
	found := &function{frame.Function, frame.Function[:folder] + last, makesTimer}
	functionsAt.Store(returnAddress, found)
	return found
}

func (f *function) isOfPonos() bool { return f.pkg == ponosPackage }

func (f *function) isOfProgram() bool {
	return f.pkg == "main" || strings.HasPrefix(f.pkg+"/", mainModule()+"/")
}

// isOfGo is whether it is of the standard library or of its extensions.
func (f *function) isOfGo() bool {
	host, _, _ := strings.Cut(f.pkg, "/")
	return !f.isOfProgram() && (host == "golang.org" || !strings.Contains(host, "."))
}

func (f *function) encloses(closure *function) bool {
	return strings.HasPrefix(closure.name, f.name+".func")
}

func (f *function) waitsForChannel() bool {
	return f.name == "runtime.selectgo" || strings.HasPrefix(f.name, "runtime.chanrecv")
}

// outsidePackages are those in which a goroutine waits for a connection, a file or a process.
var outsidePackages = []string{"internal/poll", "net", "net/http", "database/sql", "os/exec", "google.golang.org/grpc"}

// waitsForOutside is whether it returns without the help of another goroutine of the handler.
func (f *function) waitsForOutside() bool {
	return f.name == "time.Sleep" || slices.Contains(outsidePackages, f.pkg)
}

var timerConstructors = []any{time.After, time.NewTimer, time.Tick, time.NewTicker}

// callsTimerConstructor reads the machine code of a function. A stack does not show the channels of a select, so nothing else
// tells one with a timer from one that collects results.
func callsTimerConstructor(entry uintptr) bool {
	var targets []uintptr
	for _, constructor := range timerConstructors {
		targets = append(targets, reflect.ValueOf(constructor).Pointer())
	}
	code := codeAt(entry)
	for at := range code {
		distance, isCall := decodeCall(runtime.GOARCH, code, at)
		if isCall && slices.Contains(targets, entry+uintptr(distance)) {
			return true
		}
	}
	return false
}

// codeAt is the code of the function that begins there; nothing if that is not Go.
func codeAt(entry uintptr) []byte {
	length := 0
	for {
		owner := runtime.FuncForPC(entry + uintptr(length))
		if owner == nil || owner.Entry() != entry {
			break
		}
		length++
	}
	if length == 0 {
		return nil
	}
	// A pointer may not be made of a number, but of another pointer into the code.
	anchor := reflect.ValueOf(time.Sleep).UnsafePointer()
	return unsafe.Slice((*byte)(unsafe.Add(anchor, entry-uintptr(anchor))), length)
}

// decodeCall returns the target of a direct call at this offset, counted from the start of the code.
func decodeCall(architecture string, code []byte, at int) (distance int, isCall bool) {
	const callOfAMD64, branchWithLinkOfARM64 = 0xe8, 0b100101
	rest := code[at:]
	switch {
	case architecture == "amd64" && len(rest) >= 5:
		return at + 5 + int(int32(binary.LittleEndian.Uint32(rest[1:]))), rest[0] == callOfAMD64
	case architecture == "arm64" && len(rest) >= 4 && at%4 == 0:
		instruction := binary.LittleEndian.Uint32(rest)
		words := int32(instruction<<6) >> 6 // the low 26 bits, with their sign
		return at + 4*int(words), instruction>>26 == branchWithLinkOfARM64
	}
	return 0, false
}
