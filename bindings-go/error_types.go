//go:build cgo

package ponos

// Whether this program still has the type of a stored error. Go lists no types, but an executable has their names.

import (
	"bytes"
	"os"
	"reflect"
	"strings"
	"sync"
)

// maxShortName is the longest name whose length takes one byte in an executable.
const maxShortName = 127

// goneTypes has the answers of isTypeGone, because each reads the executable.
var goneTypes sync.Map

// isTypeGone takes a qualifiedName. It is false if that cannot be told.
func isTypeGone(name string) bool {
	answer, _ := goneTypes.LoadOrStore(name, sync.OnceValue(func() bool {
		program := readExecutable()
		// A packed executable, or one that has loaded this code as a library, lacks even this type.
		return hasType(program, qualifiedName(reflect.TypeFor[storedError]())) && !hasType(program, name)
	}))
	return answer.(func() bool)()
}

func readExecutable() []byte {
	program, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		path, _ := os.Executable()
		program, _ = os.ReadFile(path)
	}
	return program
}

// hasType looks for the path of the package and for "*package.Name", each behind its length.
func hasType(program []byte, qualified string) bool {
	qualified = strings.TrimLeft(qualified, "*")
	dot := strings.LastIndexByte(qualified, '.')
	if dot <= 0 || len(qualified) >= maxShortName || strings.Contains(qualified, "[") {
		return true
	}
	path, name := qualified[:dot], []byte(qualified[dot:])
	if !bytes.Contains(program, append([]byte{byte(len(path))}, path...)) {
		return false
	}
	for end := 0; ; {
		at := bytes.Index(program[end:], name)
		if at < 0 {
			return false
		}
		end += at + len(name)
		for length := len(name) + 1; length <= min(maxShortName, end-1); length++ {
			if program[end-length] == '*' && int(program[end-length-1]) == length {
				return true
			}
		}
	}
}
