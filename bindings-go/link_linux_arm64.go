//go:build cgo

package ponos

// #cgo LDFLAGS: -L${SRCDIR}/lib/linux_arm64 -lponos -static-libgcc -lm -ldl -lpthread
// #if !__has_include("lib/linux_arm64/libponos.a")
// #include "no_library.h"
// #endif
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/linux_arm64"
