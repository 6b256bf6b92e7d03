//go:build cgo && !musl

package ponos

// #cgo LDFLAGS: -L${SRCDIR}/lib/linux_amd64 -L${SRCDIR}/lib/absent -lponos -static-libgcc -lm -ldl -lpthread
import "C"

import _ "github.com/ponos-dev/ponos-go/lib/linux_amd64"
