// Package other_unix is here for its libponos.a: `go mod vendor` leaves out folders without Go files.
package other_unix
