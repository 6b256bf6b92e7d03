//go:build cgo

package ponos

import (
	"context"
	"iter"
)

// pages yields the entries of one page after the other.
func pages(ctx context.Context, page func(context.Context, string) ([]StoreEntry, error)) iter.Seq2[StoreEntry, error] {
	return func(yield func(StoreEntry, error) bool) {
		for after := ""; ; {
			entries, err := page(ctx, after)
			if err != nil {
				yield(StoreEntry{}, err)
			}
			if err != nil || len(entries) == 0 {
				return
			}
			for _, entry := range entries {
				if !yield(entry, nil) {
					return
				}
			}
			after = entries[len(entries)-1].Key
		}
	}
}
