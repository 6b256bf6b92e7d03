//go:build cgo

package ponos

// #cgo LDFLAGS: -L${SRCDIR}/lib/darwin_arm64 -lponos -framework CoreFoundation -framework Security -framework SystemConfiguration
// #if !__has_include("lib/darwin_arm64/libponos.a")
// #include "no_library.h"
// #endif
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/darwin_arm64"
