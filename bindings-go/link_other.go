//go:build cgo && unix && !(linux && (amd64 || arm64)) && !(darwin && arm64)

package ponos

// tools/go-library.sh builds the library, and writes link_system.go with the system libraries that it needs.

// #cgo LDFLAGS: -L${SRCDIR}/lib/other_unix -lponos
// #if !__has_include("lib/other_unix/libponos.a")
// #include "no_library.h"
// #endif
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/other_unix"
