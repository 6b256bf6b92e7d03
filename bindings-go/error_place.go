//go:build cgo

package ponos

import (
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"reflect"
	"runtime/debug"
	"slices"
	"sync"
)

// maxStaticDistanceBytes bounds the variables of an executable. The heap lies much further away from them.
const maxStaticDistanceBytes = 1 << 30

// staticAnchor is a variable from which the places of the others are counted.
var staticAnchor byte

// errorPlace is where the value of an error lies. The linker places a sentinel, so each process of one executable has it at
// the same offset.
type errorPlace struct {
	// Executable is a checksum of the program.
	Executable string `json:"executable"`
	// Offset is counted from staticAnchor. It is 0 for a value on the heap.
	Offset int64 `json:"offset,omitempty"`
}

// placeOf is nil if the place is unknown.
func placeOf(err error) *errorPlace {
	value := reflect.ValueOf(err)
	if value.Kind() != reflect.Pointer || executableChecksum() == "" {
		return nil
	}
	offset := int64(value.Pointer() - reflect.ValueOf(&staticAnchor).Pointer())
	if max(offset, -offset) > maxStaticDistanceBytes {
		offset = 0
	}
	return &errorPlace{executableChecksum(), offset}
}

// excludes is whether the error that lay here cannot have been this one.
func (p *errorPlace) excludes(err error) bool {
	if p == nil {
		return false
	}
	other := placeOf(err)
	return other != nil && other.Executable == p.Executable && other.Offset != p.Offset
}

// executableChecksum is empty if the running code cannot be read. The path of the executable would not do: after a deploy,
// it names another file.
var executableChecksum = sync.OnceValue(func() string {
	build, ok := debug.ReadBuildInfo()
	if !ok || !slices.ContainsFunc(build.Settings, isBuildModeOfExecutable) {
		return ""
	}
	file, err := os.Open("/proc/self/exe")
	if err != nil {
		return ""
	}
	defer file.Close()
	checksum := crc32.NewIEEE()
	size, err := io.Copy(checksum, file)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%x-%x", size, checksum.Sum32())
})

func isBuildModeOfExecutable(setting debug.BuildSetting) bool {
	return setting.Key == "-buildmode" && (setting.Value == "exe" || setting.Value == "pie")
}
