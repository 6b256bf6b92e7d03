//go:build cgo && musl

package ponos

// Go has no build constraint for the C library, so programs for Alpine are built with -tags musl.

// #cgo LDFLAGS: -L${SRCDIR}/lib/linux_amd64_musl -lponos -static-libgcc
// #if !__has_include("lib/linux_amd64_musl/libponos.a")
// #include "no_library.h"
// #endif
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/linux_amd64_musl"
