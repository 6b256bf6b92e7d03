//go:build cgo && unix && !(linux && (amd64 || arm64)) && !(darwin && arm64)

package ponos

// tools/go-library.sh builds the library, and writes link_system.go with the system libraries that it needs.

// #cgo LDFLAGS: -L${SRCDIR}/lib/other_unix -L${SRCDIR}/lib/absent -lponos
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/other_unix"
