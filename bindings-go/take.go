//go:build cgo

package ponos

import "cmp"

// Take is a part of [Ring.TakeAll]: tokens of one key of a limiter.
type Take struct {
	// Limiter is the limiter that has the tokens.
	Limiter *Limiter
	// Key is the key whose tokens are taken.
	Key string
	// Cost is the number of tokens. Default: 1.
	Cost int
}

func packTakes(parts []Take) (packed list) {
	for _, part := range parts {
		packed.add([]any{cmp.Or(part.Limiter, &Limiter{}).handle, part.Key, unless(part.Cost, 0)})
	}
	return packed
}
