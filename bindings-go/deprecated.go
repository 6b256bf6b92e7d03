//go:build cgo

package ponos

// MapOptions is the options of a map as one [MapOption]. A field that is zero is not given.
//
// Deprecated: use [CodecNamed], [Ordered] and [WatchQueue].
type MapOptions struct {
	// Codec is as [CodecNamed].
	Codec string
	// Ordered is as [Ordered].
	Ordered bool
	// WatchQueue is as [WatchQueue].
	WatchQueue int
}

func (*MapOptions) isMapOption() {}

func (o *MapOptions) given() (string, any) {
	if o == nil {
		return "", nil
	}
	all := &record{codec: bytesCodec(o.Codec)}
	all.add("ordered", unless(o.Ordered, false))
	all.add("watch_queue", unless(o.WatchQueue, 0))
	return "", all
}
