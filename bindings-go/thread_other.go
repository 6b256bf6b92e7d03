//go:build cgo && !linux

package ponos

// currentThread returns nothing: only Linux tells whether a thread waits for a processor.
func currentThread() thread { return nil }
