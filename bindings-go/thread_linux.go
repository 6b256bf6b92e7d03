//go:build cgo

package ponos

// What Linux tells about a thread of this process.

import (
	"bytes"
	"os"
	"strconv"
	"syscall"
	"time"
	"unsafe"
)

// osThread is a thread of the operating system, by its id.
type osThread int

func currentThread() thread { return osThread(syscall.Gettid()) }

func (t osThread) isRunnable() bool {
	stat, _ := os.ReadFile("/proc/self/task/" + strconv.Itoa(int(t)) + "/stat")
	// The state follows the name, which may have any character.
	return bytes.HasPrefix(stat[bytes.LastIndexByte(stat, ')')+1:], []byte(" R"))
}

func (t osThread) processorTime() (_ time.Duration, isKnown bool) {
	// This is how the kernel numbers the clock of a thread.
	const shift, perThreadScheduled = 3, 6
	var used syscall.Timespec
	clock := uintptr(^t<<shift | perThreadScheduled)
	_, _, failure := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clock, uintptr(unsafe.Pointer(&used)), 0)
	return time.Duration(used.Nano()), failure == 0
}
