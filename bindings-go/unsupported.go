//go:build !cgo || !unix

package ponos

// The one error of a build that cannot work says why.
const _ int = "ponos needs cgo (CGO_ENABLED=1 and a C compiler), and Linux, macOS or another Unix"
