//go:build cgo

package ponos

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"
	"unsafe"
)

// EventID names an event of a stream: the life of the stream that it belongs to, a hyphen, and its number in that life,
// from 1 on. It is the same text in every language; empty, it names none.
type EventID string

// Seq is the number; 0 of an id that names none.
func (id EventID) Seq() uint64 {
	_, text, _ := strings.Cut(string(id), "-")
	seq, _ := strconv.ParseUint(text, 10, 64)
	return seq
}

// eventID is an id as text; empty for none.
func eventID(generation, seq uint64) EventID {
	if seq == 0 {
		return ""
	}
	text := strconv.AppendUint(make([]byte, 0, 40), generation, 10)
	return EventID(strconv.AppendUint(append(text, '-'), seq, 10))
}

// HeaderField is a header of an event.
type HeaderField struct {
	// Name is the name of the header.
	Name string
	// Value is its value.
	Value []byte
}

// Header adds a header, which goes along with the payload.
func Header[V string | []byte](name string, value V) PublishOption {
	return option{"headers", HeaderField{name, []byte(value)}}
}

// Header is the first header of this name, and whether there is one.
func (i Item[T]) Header(name string) ([]byte, bool) {
	at := slices.IndexFunc(i.Headers, func(header HeaderField) bool { return header.Name == name })
	if at < 0 {
		return nil, false
	}
	return i.Headers[at].Value, true
}

func (i Item[T]) fault() error { return i.Err }

// String tells what it is, with the payload.
func (i Item[T]) String() string {
	switch {
	case i.Kind == ItemGap:
		return fmt.Sprintf("gap of %d from %s", i.Missing, i.ID)
	case i.Kind != ItemEvent:
		return string(i.Kind)
	case i.Err != nil:
		return fmt.Sprintf("event %s %q: %v", i.ID, i.Topic, i.Err)
	}
	if raw, is := any(i.Payload).([]byte); is {
		return fmt.Sprintf("event %s %q: %q", i.ID, i.Topic, raw)
	}
	return fmt.Sprintf("event %s %q: %+v", i.ID, i.Topic, i.Payload)
}

// Delivery is what a sink gave: an event to be answered, or news, which need no answer; to acknowledge them does nothing.
// Left unanswered, an event is delivered again when its [AckWait] is over.
//
// Errors of all answers: [ErrFenced] if it is not this consumer's any more: it was answered before, or was not in time;
// [ErrConflict] if it is being answered elsewhere; [ErrInvalid] from all but Ack if it is no event; [ErrClosed], [ErrTimeout],
// [ErrUnavailable], or that of the context: it may be answered all the same then, as [Error].MaybeApplied says.
type Delivery[T any] struct {
	Item[T]
	// Count is how often the event has been delivered, this time included.
	Count int

	from   *handle
	ticket []byte // nil for what needs no answer
}

// Ack acknowledges several events. When this returns, none of them is delivered again. Gaps and deletions among them
// are ignored.
//
// Errors: the first error, if there is one; the other events are acknowledged anyway.
// Cost: one round trip for all.
func (s *Sink[T]) Ack(ctx context.Context, events ...Delivery[T]) error {
	tickets := make([]byte, 0, ticketSize*len(events))
	for _, event := range events {
		tickets = append(tickets, event.ticket...)
	}
	return tell(ctx, s.handle, "sink.ack", tickets)
}

// NackAfter gives an event back as [Delivery.Nack], after a time of its own.
func (d Delivery[T]) NackAfter(ctx context.Context, pause time.Duration) error {
	return tell(ctx, d.from, "sink.nack", d.ticket, record{}.with("delay", pause))
}

// Group is the name of the group.
func (s *Sink[T]) Group() string { return s.named }

// ticketSize is the size of a ticket, which means something to the core alone.
const ticketSize = 32

// readDelivery reads one item as items.rs of bindings-core packs it: as a sink gives it, with its ticket if it is an event,
// or as a reader does; of several streams, with the number of its stream for a count.
func readDelivery[T any](a *answer, codecs ...coder[T]) (d Delivery[T]) {
	h := a.itemHead()
	// One allocation for all: nothing that the caller may change reaches what is text.
	own := answer{clone(a.take(ticketSize + h.topic + h.key + h.fields + h.payload))}
	d.Kind, d.Count, d.ID, d.At = itemKinds[h.kind], h.count, eventID(h.generation, h.seq), moment(h.at)
	codec := codecs[0]
	if d.ticket = own.take(ticketSize); h.flags != 1 {
		d.ticket, codec = nil, codecs[h.count]
	}
	switch d.Kind {
	case ItemGap:
		d.Next, d.Missing = eventID(own.rawU64(), own.rawU64()), own.rawU64()
	case ItemEvent:
		d.Topic, d.Key = own.string(h.topic), own.string(h.key)
		for range h.headers {
			name, value := own.rawU32(), own.rawU32()
			d.Headers = append(d.Headers, HeaderField{own.string(name), own.take(value)})
		}
		d.Payload, d.Err = codec.Decode(own.take(h.payload))
	}
	return d
}

// string is so many bytes of memory that never changes.
func (a *answer) string(n int) string { return unsafe.String(unsafe.SliceData(a.take(n)), n) }

// leastItem is how many bytes an item has at least, or an event of a map with a few bytes of its own.
const leastItem = 64

// feed yields what a reader, a sink or a watcher has for op, at most max items at once, until there is no more.
func feed[I any](ctx context.Context, from *handle, op string, max int, read func(*answer) I) iter.Seq2[[]I, error] {
	all := func(a *answer) []I {
		packed := answer{a.borrowed()}
		items := make([]I, 0, min(max, len(packed.rest)/leastItem+1))
		for len(packed.rest) > 0 {
			items = append(items, read(&packed))
		}
		return items
	}
	return batches(ctx, from, op, max, all)
}

// batches yields the answers of op, until one is empty or fails.
func batches[I any](ctx context.Context, from *handle, op string, max int, read func(*answer) []I) iter.Seq2[[]I, error] {
	return func(yield func([]I, error) bool) {
		for {
			items, err := do(ctx, from, op, read, max)
			if err == nil && len(items) == 0 || !yield(items, err) || err != nil {
				return
			}
		}
	}
}

// each yields the items of batches one by one, each with its fault.
func each[I interface{ fault() error }](batches iter.Seq2[[]I, error]) iter.Seq2[I, error] {
	return func(yield func(I, error) bool) {
		for items, err := range batches {
			for _, item := range items {
				if !yield(item, item.fault()) {
					return
				}
			}
			if err != nil {
				yield(*new(I), err)
			}
		}
	}
}
