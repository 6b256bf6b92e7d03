// Package darwin_arm64 is here for its libponos.a: `go mod vendor` leaves out folders without Go files.
package darwin_arm64
