// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import (
	"context"
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"
	"time"
)

// Ping sends a request to the engine, and returns how long the answer took.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
func (c *Client) Ping(ctx context.Context) (time.Duration, error) {
	return do(ctx, c.client, "client.ping", (*answer).duration)
}

// Durability asks the server what it promises about stored data: persistence, replicas and eviction.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip to each primary.
func (c *Client) Durability(ctx context.Context) (Durability, error) {
	return do(ctx, c.client, "client.durability", readDurability)
}

// Authenticate logs in again, with a new password or as another user, while maps and streams stay open. It holds for
// all connections, also later ones. A user without a name is "default".
//
// Use it for passwords and tokens that expire: log in before that, or when Status becomes "refused".
//
// Errors: [ErrInvalid] if the server refuses the login, or if the engine has no users: then nothing has changed;
// [ErrClosed]; [ErrTimeout] if the server cannot be reached: then the client logs in when it is back.
// Cost: a round trip for each of the two connections.
func (c *Client) Authenticate(ctx context.Context, user string, password string) error {
	return tell(ctx, c.client, "client.authenticate", user, password)
}

// Dashboard serves the dashboard of all maps, streams and pools of the engine, and returns its URL. It runs in the
// background until the client is closed, and does not keep the program from ending.
//
// Errors: [ErrInvalid] if the address is in use, if other machines could reach it without a password, or for a bad
// option; [ErrClosed].
// Cost: none while no page is open.
func (c *Client) Dashboard(ctx context.Context, options DashboardOptions) (string, error) {
	return do(ctx, c.client, "client.dashboard", (*answer).text, options.record())
}

// Status returns whether the client reaches its engine, as far as it knows.
func (c *Client) Status() ClientStatus {
	return local(c.client, "client.status", word[ClientStatus])
}

// Advance moves the clock of this process forward, so that a test does not have to wait. Before this returns,
// everything that is due by then has happened, in order: keys expire, delays, backoff, timeouts and AckWait end. Time
// also passes by itself.
//
// All open clients of the process share this clock, so run tests that move it one at a time. A store that is opened
// later begins with the true time.
//
// Errors: [ErrInvalid] if the client was not opened with "clock=test".
// Cost: some microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real time for each run
// of a task. For a resident, and for a task with a TimeLimit before its first checkpoint, that is 0.2 s.
func (c *Client) Advance(ctx context.Context, by time.Duration) error {
	return tell(ctx, c.client, "client.advance", by)
}

// DestroyMap deletes a map without opening it, whatever its codec or format; returns whether it existed.
//
// Errors: [ErrInvalid] for a bad name; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips.
//
// Options:
//   - [InScope]: the scope that it was opened in. Default: it was opened by the client itself.
func (c *Client) DestroyMap(ctx context.Context, name string, options ...DestroyOption) (bool, error) {
	return do(ctx, c.client, "client.destroy_map", (*answer).flag, name, named(options))
}

// DestroyStream deletes a stream with its groups without opening it, whatever its codec or format; returns whether it
// existed.
//
// Errors: [ErrInvalid] for a bad name; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips.
//
// Options:
//   - [InScope]: the scope that it was opened in. Default: it was opened by the client itself.
func (c *Client) DestroyStream(ctx context.Context, name string, options ...DestroyOption) (bool, error) {
	return do(ctx, c.client, "client.destroy_stream", (*answer).flag, name, named(options))
}

// DestroyPool deletes a pool with its tasks, schedules and limits without opening it, whatever its options or format;
// returns whether it existed. It closes the pool in this client. Stop its other workers first: a worker creates the
// pool again.
//
// Errors: [ErrInvalid] for a bad name; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips.
//
// Options:
//   - [InScope]: the scope that it was opened in. Default: it was opened by the client itself.
func (c *Client) DestroyPool(ctx context.Context, name string, options ...DestroyOption) (bool, error) {
	return do(ctx, c.client, "client.destroy_pool", (*answer).flag, name, named(options))
}

// Close closes the connections, and all maps and streams of this client; waits for calls that are under way. A second
// call does nothing.
// The error is always nil.
func (c *Client) Close() error { return tell(context.Background(), c.client, "client.close") }

// Objects lists the maps, streams and pools of all scopes, sorted by scope and name.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: a round trip for each 1,000 keys of each primary, also those of other programs.
func (c *Client) Objects(ctx context.Context) (Listing, error) {
	return do(ctx, c.client, "client.objects", readListing)
}

// Check checks the version, eviction, memory, persistence and replicas of each primary, the disk of a SQLite file, or
// the settings of Postgres. "memory://" has no findings.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip to each primary.
func (c *Client) Check(ctx context.Context) ([]Finding, error) {
	return do(ctx, c.client, "client.check", all(readFinding))
}

// MapInfo returns the codec of a map and how many keys it has, without opening it. A map without a scope is in that of
// its own name.
//
// Errors: [ErrNotFound] if there is no such map; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips.
func (c *Client) MapInfo(ctx context.Context, scope string, name string) (MapInfo, error) {
	return do(ctx, c.client, "client.map_info", readMapInfo, scope, name)
}

// MapEntries reads a page of the entries of a map, without opening it.
//
// Errors: as MapInfo; [ErrInvalid] for a bad option.
// Consistency: a key that exists from the first page to the last is on at least one.
// Cost: a few round trips; a page looks at up to about 10,000 entries.
func (c *Client) MapEntries(ctx context.Context, scope string, name string, options ScanOptions) (MapPage, error) {
	return do(ctx, c.client, "client.map_entries", readMapPage, scope, name, options.record())
}

// ExportScope writes all maps, streams and pools of a scope to a new file, with their parts. A read-only user may do
// it.
//
// Errors: [ErrNotFound] for an empty scope or a lost part; [ErrInvalid] if the file exists or cannot be written;
// [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: it is no snapshot. Stop the writers first; the result lists the objects that changed meanwhile.
// Cost: three scans as in Objects, and a round trip for each 400 records or 256 KiB.
func (c *Client) ExportScope(ctx context.Context, scope string, path string) (Transfer, error) {
	return do(ctx, c.client, "client.export_scope", readTransfer, scope, path)
}

// Backup copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile.
//
// Errors: [ErrInvalid] if the new file exists or cannot be written, or if the engine is another; [ErrLimited] if its
// disk is full; [ErrClosed].
// Cost: it reads the whole file, and has no time limit.
func (c *Client) Backup(ctx context.Context, path string) error {
	return tell(ctx, c.client, "client.backup", path)
}

// MapSet sets a key of a map without opening it. The codec of the map has to be able to read the bytes.
//
// Errors: as MapInfo; [ErrInvalid] for a bad key or size.
// Cost: three round trips.
func (c *Client) MapSet(ctx context.Context, scope string, name string, key string, value []byte, options MapSetOptions) error {
	return tell(ctx, c.client, "client.map_set", scope, name, key, value, options.record())
}

// MapDelete deletes a key of a map without opening it; returns whether it was there.
//
// Errors: as MapSet.
// Cost: three round trips.
func (c *Client) MapDelete(ctx context.Context, scope string, name string, key string) (bool, error) {
	return do(ctx, c.client, "client.map_delete", (*answer).flag, scope, name, key)
}

// ImportScope fills an empty scope from an export, which may be of another scope or prefix.
//
// Errors: [ErrConflict] if the scope is not empty; [ErrInvalid] for a file that is no export, is truncated or damaged,
// or whose objects changed during the export; with Parts, also for a file without a pool, or with tasks that cannot be
// divided; [ErrLimited], [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: all objects appear at once, or none.
// Cost: as ExportScope.
func (c *Client) ImportScope(ctx context.Context, scope string, path string, options ImportOptions) (Transfer, error) {
	return do(ctx, c.client, "client.import_scope", readTransfer, scope, path, options.record())
}

// Metrics returns the counters and histograms of this client as text for Prometheus.
//
// Errors: only with those of the server: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: none; with those of the server a scan of its keys, and some round trips for each object.
func (c *Client) Metrics(ctx context.Context, options MetricsOptions) (string, error) {
	return do(ctx, c.client, "client.metrics", (*answer).text, options.record())
}

// ServeMetrics serves the metrics at "host:port", without a login, and returns their URL. This runs in the background
// until the client is closed, also while handlers keep the program busy.
//
// Errors: [ErrInvalid] if the address is wrong or in use; [ErrClosed].
func (c *Client) ServeMetrics(ctx context.Context, listen string, options MetricsOptions) (string, error) {
	return do(ctx, c.client, "client.serve_metrics", (*answer).text, listen, options.record())
}

// Set sets a key. An earlier time to live of the key ends, unless a new one is given.
//
// Errors: [ErrConflict] if the condition does not hold; then nothing has changed.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
//   - [IfAbsent]: only if the key is absent.
//   - [TTL]: how long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for ever.
func (w writes[T]) Set(ctx context.Context, key string, value T, options ...SetOption) (Written, error) {
	encoded, err := w.of("map.set").Encode(value)
	if err != nil {
		return Written{}, err
	}
	return do(ctx, w.handle, "map.set", readWritten, key, encoded, named(options))
}

// Delete removes a key. If it is absent, nothing changes.
//
// Errors: [ErrConflict] if the condition does not hold; then nothing has changed.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
func (m *Map) Delete(ctx context.Context, key string, options ...Condition) (Written, error) {
	return do(ctx, m.reads.handle, "map.delete", readWritten, key, named(options))
}

// TrySet is as Set, but a condition that does not hold is no error. The result then is not Changed, and its Previous
// and Revision are the current ones of the key.
// Cost: one round trip, and a second one if the condition does not hold.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
//   - [IfAbsent]: only if the key is absent.
//   - [TTL]: how long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for ever.
func (w writes[T]) TrySet(ctx context.Context, key string, value T, options ...SetOption) (Written, error) {
	encoded, err := w.of("map.try_set").Encode(value)
	if err != nil {
		return Written{}, err
	}
	return do(ctx, w.handle, "map.try_set", readWritten, key, encoded, named(options))
}

// TryDelete is as Delete, with the result and the cost of TrySet.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
func (m *Map) TryDelete(ctx context.Context, key string, options ...Condition) (Written, error) {
	return do(ctx, m.reads.handle, "map.try_delete", readWritten, key, named(options))
}

// Incr adds to an integer counter, which is stored as decimal text. An absent key counts as 0. The time to live stays
// as it is.
//
// Errors: [ErrConflict] if the result would exceed a limit or 64 bits; then nothing has changed; [ErrInvalid] if the
// value is not an integer.
//
// Options:
//   - [AtLeast]: the smallest result that is allowed. Default: no limit.
//   - [AtMost]: the largest result that is allowed. Default: no limit.
func (m *Map) Incr(ctx context.Context, key string, by int64, options ...Bound) (Counted[int64], error) {
	return do(ctx, m.reads.handle, "map.incr", readCounted[int64], key, by, named(options))
}

// IncrFloat adds to a floating-point counter, which is stored as decimal text. An absent key counts as 0. The time to
// live stays as it is.
//
// Errors: [ErrConflict] if the result would exceed a limit or not be finite; [ErrInvalid] if the given number is not
// finite or the value is not a number.
//
// Options:
//   - [AtLeast]: the smallest result that is allowed. Default: no limit.
//   - [AtMost]: the largest result that is allowed. Default: no limit.
func (m *Map) IncrFloat(ctx context.Context, key string, by float64, options ...Bound) (Counted[float64], error) {
	return do(ctx, m.reads.handle, "map.incr_float", readCounted[float64], key, by, named(options))
}

// ListAppend appends items to a list. An absent key counts as an empty list. Only the new items are sent.
//
// Errors: [ErrInvalid] if there are no items, if the value is not a list, or if it would become larger than max_value.
func (w writes[T]) ListAppend(ctx context.Context, key string, items ...T) (Edited, error) {
	encoded, err := convert(items, w.of("map.list_append").Encode)
	if err != nil {
		return Edited{}, err
	}
	return do(ctx, w.handle, "map.list_append", readEdited, key, encoded)
}

// ListAppendUnique appends only those items that the list does not contain yet.
//
// Errors: as ListAppend.
func (w writes[T]) ListAppendUnique(ctx context.Context, key string, items ...T) (Edited, error) {
	encoded, err := convert(items, w.of("map.list_append_unique").Encode)
	if err != nil {
		return Edited{}, err
	}
	return do(ctx, w.handle, "map.list_append_unique", readEdited, key, encoded)
}

// ListRemove removes every occurrence of the items from a list. If the list is empty then, the key is deleted.
//
// Errors: [ErrInvalid] if there are no items, or if the value is not a list.
// Cost: the engine searches the whole list.
func (w writes[T]) ListRemove(ctx context.Context, key string, items ...T) (Edited, error) {
	encoded, err := convert(items, w.of("map.list_remove").Encode)
	if err != nil {
		return Edited{}, err
	}
	return do(ctx, w.handle, "map.list_remove", readEdited, key, encoded)
}

// SetAdd adds members to a set. An absent key counts as an empty set.
//
// Errors: [ErrInvalid] if there are no members, if the value is not a set, or if it would become larger than max_value.
func (w writes[T]) SetAdd(ctx context.Context, key string, items ...T) (Edited, error) {
	encoded, err := convert(items, w.of("map.set_add").Encode)
	if err != nil {
		return Edited{}, err
	}
	return do(ctx, w.handle, "map.set_add", readEdited, key, encoded)
}

// SetRemove removes members from a set. If the set is empty then, the key is deleted.
//
// Errors: [ErrInvalid] if there are no members, or if the value is not a set.
// Cost: the engine searches the whole set.
func (w writes[T]) SetRemove(ctx context.Context, key string, items ...T) (Edited, error) {
	encoded, err := convert(items, w.of("map.set_remove").Encode)
	if err != nil {
		return Edited{}, err
	}
	return do(ctx, w.handle, "map.set_remove", readEdited, key, encoded)
}

// Touch gives an entry a new time to live, counted from now, or none. If the key is absent, nothing changes. Watchers
// get no event, because the value stays the same.
func (m *Map) Touch(ctx context.Context, key string, ttl time.Duration) (Written, error) {
	return do(ctx, m.reads.handle, "map.touch", readWritten, key, unless(ttl, Forever))
}

// Clear removes all keys in one atomic step.
func (m *Map) Clear(ctx context.Context) (Written, error) {
	return do(ctx, m.reads.handle, "map.clear", readWritten)
}

// ClearIf removes all keys in one atomic step, if a condition on one key holds.
//
// Errors: [ErrConflict] if it does not; then nothing has changed. [ErrInvalid] without a condition.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
func (m *Map) ClearIf(ctx context.Context, key string, options ...Condition) (Written, error) {
	return do(ctx, m.reads.handle, "map.clear_if", readWritten, key, named(options))
}

// Destroy deletes the map at the engine, with its entries, its log and its codec. The next write creates it again, with
// a new generation. Maps that are open stay usable.
func (m *Map) Destroy(ctx context.Context) (Written, error) {
	return do(ctx, m.reads.handle, "map.destroy", readWritten)
}

// GetLatest reads the entry of a key from the engine instead of the local copy.
//
// Errors: [ErrInvalid] for a bad key, [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: linearizable with all writes.
// Cost: one round trip.
func (m *Map) GetLatest(ctx context.Context, key string) (Entry, bool, error) {
	entry, err := do(ctx, m.reads.handle, "map.get_latest", readEntry, key)
	return entry, entry.Revision > 0, err
}

// Sync waits until the local copy has every write that the engine had accepted before this call; returns the revision
// of the copy.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: later reads show every write that had returned in any process before the call.
// Cost: one round trip, more if changes were missed.
func (m *Map) Sync(ctx context.Context) (uint64, error) {
	return do(ctx, m.reads.handle, "map.sync", (*answer).u64)
}

// WaitFor waits until the local copy has reached this revision, or a later generation of the map; returns the revision
// of the copy. Use it when another process has told you the revision of its write.
//
// Errors: [ErrClosed], [ErrTimeout].
// Cost: none if the copy is there already.
func (m *Map) WaitFor(ctx context.Context, revision uint64) (uint64, error) {
	return do(ctx, m.reads.handle, "map.wait_for", (*answer).u64, revision)
}

// Release ends this handle: waits for its writes, and ends its watchers. Its reads still work, but may show an old
// state. Other handles of the map go on. A second call does nothing.
// The error is always nil.
func (m *Map) Release() error { return tell(context.Background(), m.reads.handle, "map.release") }

// Close ends this handle, as Release does.
// The error is always nil.
func (m *Map) Close() error { return tell(context.Background(), m.reads.handle, "map.close") }

// Status returns whether the local copy is up to date.
func (m *Map) Status() Status {
	return local(m.reads.handle, "map.status", readStatus)
}

// Position returns the position of the last change that the local copy shows. A watch that starts there, also in
// another process, gets all later changes.
func (r reads) Position() Position { return local(r.handle, "map.position", readPosition) }

// Generation is the generation. A new one begins when the map is deleted, or when the server may have lost changes.
func (r reads) Generation() uint64 { return r.Position().Generation }

// Revision is the last change of that generation.
func (r reads) Revision() uint64 { return r.Position().Revision }

// Len returns the number of keys.
func (r reads) Len() int {
	return local(r.handle, "map.len", (*answer).int)
}

// Keys returns all keys, in no particular order.
func (r reads) Keys() []string {
	return local(r.handle, "map.keys", all((*answer).text))
}

// Entries returns all entries, in no particular order.
func (r reads) Entries() iter.Seq2[string, Entry] {
	return r.entries("map.entries")
}

// Prefix returns the entries whose keys begin with a prefix, sorted by key.
// Consistency: all from one revision.
// Cost: O(keys), or O(log keys + results) if the map was opened with Ordered.
func (r reads) Prefix(prefix string) iter.Seq2[string, Entry] {
	return r.entries("map.prefix", prefix)
}

// Range returns the entries from Start (included) to End (excluded), sorted by the UTF-8 bytes of the keys. Both may be
// left out. Consistency and cost are those of Prefix.
func (r reads) Range(start string, end string) iter.Seq2[string, Entry] {
	return r.entries("map.range", unless(start, ""), unless(end, ""))
}

// Get returns the values of a key, each once; none if it is absent.
//
// Errors: [ErrInvalid] for a bad key (empty, over 64 KiB); [ErrQuorum] if not enough peers answer in time; [ErrClosed].
// Consistency: shows every write that had returned.
// Cost: one round trip to the peers that keep the key.
//
// Options:
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Get(ctx context.Context, key string, options ...ReadOption) ([]T, error) {
	replies, err := do(ctx, m.handle, "multistore.get", all(readReply), key, named(options))
	if err != nil {
		return nil, err
	}
	return convert(replies, m.of("multistore.get").Decode)
}

// Entries returns the values of a key with their versions. If several programs have written one value, it is there
// several times.
//
// Errors: as Get.
// Consistency: as Get.
// Cost: as Get.
//
// Options:
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Entries(ctx context.Context, key string, options ...ReadOption) ([]StoreEntry, error) {
	return do(ctx, m.handle, "multistore.entries", all(readStoreEntry), key, named(options))
}

// Count returns the sum of a counter; 0 if the key is absent.
//
// Errors: as Get; [ErrInvalid] if a value of the key is no whole number.
// Consistency: as Get.
// Cost: as Get.
//
// Options:
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Count(ctx context.Context, key string, options ...ReadOption) (int64, error) {
	return do(ctx, m.handle, "multistore.count", number[int64], key, named(options))
}

// Page returns the values of up to 1,000 keys, with their versions: those of the keys that follow After in the ring's
// order, or of the first ones if it is "". Give the last key of a page to get the next one. An empty page is the end.
//
// Errors: [ErrQuorum] if not enough peers answer in time; [ErrClosed].
// Consistency: all values of a key are in one page. A key that is there all the time is listed. If it is written
// meanwhile, it may be shown as it was before or after.
// Cost: one round trip to all peers.
func (m *Multistore[T]) Page(ctx context.Context, after string) ([]StoreEntry, error) {
	return do(ctx, m.handle, "multistore.page", all(readStoreEntry), after)
}

// Set sets a key: this value takes the place of those that you have Seen, by default of all that the key has now.
//
// Errors: [ErrInvalid] for a bad key or a value over "max_value"; [ErrLimited] if the key has 1,000 values, or 64 MiB
// of them, and would get one more, or if a peer that keeps it has reached its "max_memory"; [ErrQuorum] if not enough
// peers answer in time: the write may still be applied then; [ErrClosed].
// Consistency: a value that somebody else writes at the same time stays beside this one.
// Cost: one round trip to the peers that keep the key with Seen, two without.
//
// Options:
//   - [TTL]: the time to live. Default: for ever.
//   - [Seen]: the versions of the values that you have seen: exactly these are replaced. Default: all that the key has now,
//     which costs a read.
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Set(ctx context.Context, key string, value T, options ...ValueOption) (Kept, error) {
	encoded, err := m.of("multistore.set").Encode(value)
	if err != nil {
		return Kept{}, err
	}
	return do(ctx, m.handle, "multistore.set", readKept, key, encoded, named(options))
}

// Delete removes the values that you have Seen, by default all that the key has now.
//
// Errors: as Set.
// Consistency: as Set.
// Cost: as Set.
//
// Options:
//   - [Seen]: the versions of the values that you have seen: exactly these are replaced. Default: all that the key has now,
//     which costs a read.
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Delete(ctx context.Context, key string, options ...ReplaceOption) (Kept, error) {
	return do(ctx, m.handle, "multistore.delete", readKept, key, named(options))
}

// Add adds a value to those of a key, unless it is among them.
//
// Errors: as Set.
// Consistency: if somebody removes the same value at the same time, it stays.
// Cost: two round trips to the peers that keep the key.
//
// Options:
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Add(ctx context.Context, key string, value T, options ...EditOption) (Kept, error) {
	encoded, err := m.of("multistore.add").Encode(value)
	if err != nil {
		return Kept{}, err
	}
	return do(ctx, m.handle, "multistore.add", readKept, key, encoded, named(options))
}

// Incr adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.
//
// The key has several numbers as its values, and the counter is their sum. Each process that counts keeps one of them,
// or some if it counts several times at once; they stay when it has ended. Do not set such a key; Delete sets it back
// to 0.
//
// Errors: as Set; [ErrInvalid] if a value of the key is no whole number; [ErrConflict] if the sum would have more than
// 64 bits.
// Consistency: nothing that was added is lost, on whatever side of a split. If somebody deletes the key at the same
// time, this may stay with all that the process has added.
// Cost: two round trips to the peers that keep the key.
//
// Options:
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Incr(ctx context.Context, key string, by int64, options ...EditOption) (int64, error) {
	return do(ctx, m.handle, "multistore.incr", number[int64], key, by, named(options))
}

// Remove removes a value from those of a key. If it is not among them, nothing changes.
//
// Errors: as Set.
// Consistency: as Add.
// Cost: two round trips to the peers that keep the key.
//
// Options:
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (m *Multistore[T]) Remove(ctx context.Context, key string, value T, options ...EditOption) (Kept, error) {
	encoded, err := m.of("multistore.remove").Encode(value)
	if err != nil {
		return Kept{}, err
	}
	return do(ctx, m.handle, "multistore.remove", readKept, key, encoded, named(options))
}

// All yields the entries of all keys, page by page: see Page. After an error the loop ends.
func (m *Multistore[T]) All(ctx context.Context) iter.Seq2[StoreEntry, error] {
	return pages(ctx, m.Page)
}

// Decode returns the value of an entry, as the codec reads it.
//
// Errors: [ErrInvalid] if it cannot.
func (m *Multistore[T]) Decode(entry StoreEntry) (T, error) {
	return m.of("decode").Decode(entry.Value)
}

// Enqueue adds a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
//
// Errors: [ErrConflict] if its Unique name is taken, or a task of another kind has its TaskID; [ErrLimited] if too many
// wait; [ErrNotFound] if a task in After is not kept any more.
// Consistency: when this returns, the task is stored until it has ended. If the error says MaybeApplied, call it again
// with the same TaskID.
// Cost: one round trip, which concurrent calls share; about 400 bytes at the engine, plus the payload.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (p *Pool[T]) Enqueue(ctx context.Context, kind string, payload T, options ...TaskOption) (*Task[T], error) {
	add := func(ctx context.Context, options []TaskOption) (*Task[T], error) {
		encoded, err := p.of("pool.enqueue").Encode(payload)
		if err != nil {
			return nil, err
		}
		return do(ctx, p.handle, "pool.enqueue", p.readTask, kind, encoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, []T{payload}, options}, add)
}

// EnqueueMany adds 1 to 1,000 tasks of a kind in one atomic step: all or none. The TaskID is the id of them together;
// Unique and After do not apply.
//
// Errors: as Enqueue. [ErrInvalid] also for another number of tasks, or more than 8 MiB; [ErrLimited] if a tenant or a
// kind may not have so many more waiting tasks.
// Consistency: as Enqueue.
// Cost: one round trip for all.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (p *Pool[T]) EnqueueMany(ctx context.Context, kind string, payloads []T, options ...TaskOption) (Batch, error) {
	add := func(ctx context.Context, options []TaskOption) (Batch, error) {
		encoded, err := convert(payloads, p.of("pool.enqueue_many").Encode)
		if err != nil {
			return Batch{}, err
		}
		return do(ctx, p.handle, "pool.enqueue_many", readBatch, kind, encoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, payloads, options}, add)
}

// EnqueueBatch adds tasks as EnqueueMany does, and one of the kind Then that starts when all of them have ended.
// BatchSucceeded and BatchFailed tell its handler how they ended, and Results what they returned. It has their tenant,
// headers, priority and version.
//
// Errors: as EnqueueMany.
// Cost: one round trip for all.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (p *Pool[T]) EnqueueBatch(ctx context.Context, kind string, payloads []T, then string, thenPayload T, options ...TaskOption) (Batch, error) {
	add := func(ctx context.Context, options []TaskOption) (Batch, error) {
		encoded, err := convert(payloads, p.of("pool.enqueue_batch").Encode)
		if err != nil {
			return Batch{}, err
		}
		thenPayloadEncoded, err := p.of("pool.enqueue_batch").Encode(thenPayload)
		if err != nil {
			return Batch{}, err
		}
		return do(ctx, p.handle, "pool.enqueue_batch", readBatch, kind, encoded, then, thenPayloadEncoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, payloads, options}, add)
}

// EnqueueBatchWith adds tasks as EnqueueBatch does, with options of its own for the last one.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
//   - [ThenPriority]: the Priority of the last task. Default: that of the batch.
//   - [ThenVersion]: the Version of the last task. Default: that of the batch.
//   - [ThenKey]: the Key of the last task. Default: none.
//   - [ThenDelay]: the Delay of the last task, from now on. Default: no delay.
//   - [ThenExpires]: the Expires of the last task, from now on. Default: no limit.
//   - [ThenPark]: the last task is parked when its retries are used up.
//   - [ThenNeedsSuccess]: the last task starts only when all others are done. It waits while one is a dead letter, and is
//     cancelled with one that is cancelled or dropped. Default: it starts however they have ended.
func (p *Pool[T]) EnqueueBatchWith(ctx context.Context, kind string, payloads []T, then string, thenPayload T, options ...ThenOption) (Batch, error) {
	add := func(ctx context.Context, options []TaskOption) (Batch, error) {
		encoded, err := convert(payloads, p.of("pool.enqueue_batch_with").Encode)
		if err != nil {
			return Batch{}, err
		}
		thenPayloadEncoded, err := p.of("pool.enqueue_batch_with").Encode(thenPayload)
		if err != nil {
			return Batch{}, err
		}
		return do(ctx, p.handle, "pool.enqueue_batch_with", readBatch, kind, encoded, then, thenPayloadEncoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, payloads, asTaskOptions(options)}, add)
}

// Complete ends a task that its handler left open, with this result. Any program can do this, once. If the handler has
// not returned yet, this waits for it.
//
// Errors: [ErrConflict] if the task is not open any more.
// Cost: two round trips.
func (p *Pool[T]) Complete(ctx context.Context, token string, result T) error {
	encoded, err := p.of("pool.complete").Encode(result)
	if err != nil {
		return err
	}
	return tell(ctx, p.handle, "pool.complete", token, encoded)
}

// Fail reports that a task failed that its handler left open. It is retried, as after a failure of the handler.
//
// Errors: [ErrConflict] if nobody waits for that any more.
// Cost: two round trips.
func (p *Pool[T]) Fail(ctx context.Context, token string, reason string) error {
	return tell(ctx, p.handle, "pool.fail", token, reason)
}

// Dispatch starts a resident: a task that stays, with one handler in the whole pool for its key. It runs until it is
// stopped, or its handler returns. If its worker dies, it continues on another one, with the state that it has kept.
//
// Errors: [ErrConflict] if the key has a resident.
// Consistency: as Enqueue.
// Cost: one round trip.
//
// Options:
//   - [TaskID]: its id. If it is started again with the same id, it is the same resident. Default: a random id.
//   - [Tenant]: the tenant, such as a customer, that it belongs to. Default: none.
//   - [RetryAfter]: the pause before its handler starts again after its first failure. It doubles with each failure, up to
//     RetryAfterMax. Default: 1 s.
//   - [Moving]: when it may move to another worker because workers have joined: always (Always, the default: its handler
//     gets no more messages), while it waits for a message (Idle), or never (Never). When its worker closes, it moves in
//     any case.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [WaitForStart]: how long the call waits for a worker to start it; WaitReady of its task also waits for its handler.
//     After a timeout it is still stored, and starts later. Default: the call returns as soon as it is stored.
//   - [RetryAfterMax]: the longest pause after a failure. Default: 5 min, or RetryAfter if that is longer.
func (p *Pool[T]) Dispatch(ctx context.Context, kind string, key string, payload T, options ...DispatchOption) (*Task[T], error) {
	encoded, err := p.of("pool.dispatch").Encode(payload)
	if err != nil {
		return nil, err
	}
	return do(ctx, p.handle, "pool.dispatch", p.readTask, kind, key, encoded, named(options))
}

// Reconcile makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all
// others of this tenant. Without keys it stops all.
//
// Call it from the handler of a schedule to follow a list that changes. A key is skipped while its resident is still
// stopping, or is of another kind.
// Consistency: not atomic; after an error, call it again.
// Cost: it reads all residents of the pool; then a Stop or a Dispatch for each difference.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Reconcile(ctx context.Context, kind string, keys []string, payload T, options ...TenantOption) (Reconciled, error) {
	encoded, err := p.of("pool.reconcile").Encode(payload)
	if err != nil {
		return Reconciled{}, err
	}
	return do(ctx, p.handle, "pool.reconcile", readReconciled, kind, listed(keys), encoded, named(options))
}

// ReconcileEach does what Reconcile does, with a payload for each key. A resident that is there keeps the payload that
// it was started with.
// Consistency: as Reconcile.
// Cost: as Reconcile.
func (p *Pool[T]) ReconcileEach(ctx context.Context, kind string, payloads map[string]T, options ReconcileOptions) (Reconciled, error) {
	encoded, err := packPayloads(payloads, p.of("pool.reconcile_each").Encode)
	if err != nil {
		return Reconciled{}, err
	}
	return do(ctx, p.handle, "pool.reconcile_each", readReconciled, kind, encoded, options.record())
}

// Notify sends a message to the resident of a key. It gets all messages in order, each once.
//
// Errors: [ErrNotFound] if there is none; [ErrConflict] if it was stopped; [ErrLimited] if too many messages wait for
// it.
// Consistency: when this returns, the message is stored until the resident has processed it.
// Cost: one round trip, which concurrent calls share.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Notify(ctx context.Context, key string, payload T, options ...TenantOption) error {
	encoded, err := p.of("pool.notify").Encode(payload)
	if err != nil {
		return err
	}
	return tell(ctx, p.handle, "pool.notify", key, encoded, named(options))
}

// Ask sends a request to the resident of a key, and returns its answer.
//
// Errors: as Notify; [ErrNotFound] also if it gives no answer; [ErrTimeout] if no answer came in this time.
// Cost: as Notify, and the time of the resident.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Ask(ctx context.Context, key string, payload T, within time.Duration, options ...TenantOption) (T, error) {
	encoded, err := p.of("pool.ask").Encode(payload)
	if err != nil {
		return *new(T), err
	}
	reply, err := do(ctx, p.handle, "pool.ask", readReply, key, encoded, within, named(options))
	if err != nil {
		return *new(T), err
	}
	return p.of("pool.ask").Decode(reply)
}

// Stop stops the resident of a key, after it has processed all earlier messages. A handler that does not ask for
// messages is cancelled after the Grace of its worker.
//
// Errors: [ErrNotFound] if there is none.
// Cost: as Notify.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Stop(ctx context.Context, key string, options ...TenantOption) error {
	return tell(ctx, p.handle, "pool.stop", key, named(options))
}

// Schedule creates a schedule, which adds a task of this kind at each of its times, however many workers there are. It
// replaces its tenant's schedule of the same name. The same call again changes nothing, so a program can make it at
// each start.
//
// Errors: [ErrInvalid] without Cron and Every, for an invalid expression, or for an unknown Zone; [ErrConflict] if it
// has a higher ScheduleVersion.
// Consistency: it adds tasks while there is a worker.
// Cost: one round trip, and four for each task.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
//   - [Cron]: a cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is for
//     seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily" or "@every
//     90s".
//   - [Zone]: the time zone of Cron: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC.
//   - [SkipMissingHour]: a time that the clocks of Zone jump over has no task. Default: its task is added at the moment of
//     the change.
//   - [RepeatDoubleHour]: a time that the clocks of Zone show twice has two tasks. Default: only the first time has one.
//   - [Every]: the time between two tasks, instead of Cron.
//   - [CatchingUp]: what to do about tasks that were missed while no worker ran: add none of them (Skip, the default), one
//     (Once), or all (All).
//   - [Overlapping]: what to do if the previous task has not ended: skip the next one (Skip, the default), let it wait
//     (Queue), cancel the previous one (Cancel), or run both (Allow).
//   - [ScheduleVersion]: the version of the schedule. A lower one cannot replace it, so old programs do not undo a change
//     during a rolling deploy. Default: 0.
//   - [Paused]: it is paused.
//   - [DeclaredBy]: the application that declares it at each start. By this name in Schedules, a later release of that
//     application finds those that it no longer declares.
func (p *Pool[T]) Schedule(ctx context.Context, name string, kind string, payload T, options ...ScheduleOption) error {
	encoded, err := p.of("pool.schedule").Encode(payload)
	if err != nil {
		return err
	}
	return tell(ctx, p.handle, "pool.schedule", name, kind, encoded, named(options))
}

// Backfill adds the tasks of a schedule for past times, from the start to before the end. The id of each ends with "@"
// and its time in milliseconds since 1970. They run one after the other, unless the schedule allows overlap. A schedule
// with Every has no times before it was set.
//
// Errors: [ErrNotFound] if there is none; [ErrInvalid] for more than 1,000 times.
// Consistency: not atomic; a time whose task is still kept gets no second one; see KeepDone of the workers.
// Cost: one round trip, and one for each task.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Backfill(ctx context.Context, name string, start time.Time, end time.Time, options ...TenantOption) (Batch, error) {
	return do(ctx, p.handle, "pool.backfill", readBatch, name, start.UnixMilli(), end.UnixMilli(), named(options))
}

// Unschedule removes a schedule, and its task if that has not started.
//
// Errors: [ErrNotFound] if there is none.
// Cost: one round trip.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Unschedule(ctx context.Context, name string, options ...TenantOption) error {
	return tell(ctx, p.handle, "pool.unschedule", name, named(options))
}

// LimitTenant limits the tasks of a tenant. This replaces all earlier limits of the tenant. A task that waits for a
// limit does not fail.
// Consistency: when this returns, no worker starts anything that exceeds it; running tasks continue. The same limits
// again change nothing.
// Cost: one round trip.
//
// Options:
//   - [Running]: how many may run at the same time. Default: no limit.
//   - [Waiting]: how many may wait; further tasks are refused. Default: no limit.
//   - [Rate]: how many may start in each Period. Starts are evenly spaced, unless Burst allows more. Default: no limit.
//   - [Period]: the period of Rate. Default: 1 s.
//   - [Share]: the share of a tenant, relative to the other tenants. Default: 1.
//   - [Paused]: it is paused.
//   - [Burst]: how many may start at once under a Rate, after a quiet time. Default: 1.
func (p *Pool[T]) LimitTenant(ctx context.Context, tenant string, options ...LimitOption) error {
	return tell(ctx, p.handle, "pool.limit_tenant", tenant, named(options))
}

// LimitKind limits the tasks of a kind, as LimitTenant does.
//
// Options:
//   - [Running]: how many may run at the same time. Default: no limit.
//   - [Waiting]: how many may wait; further tasks are refused. Default: no limit.
//   - [Rate]: how many may start in each Period. Starts are evenly spaced, unless Burst allows more. Default: no limit.
//   - [Period]: the period of Rate. Default: 1 s.
//   - [Share]: the share of a tenant, relative to the other tenants. Default: 1.
//   - [Paused]: it is paused.
//   - [Burst]: how many may start at once under a Rate, after a quiet time. Default: 1.
func (p *Pool[T]) LimitKind(ctx context.Context, kind string, options ...LimitOption) error {
	return tell(ctx, p.handle, "pool.limit_kind", kind, named(options))
}

// LimitKey limits the tasks of a key, of all tenants together, as LimitTenant does. It applies to tasks that are added
// while the key has a limit. Without options it removes the limit.
//
// Options:
//   - [Running]: how many may run at the same time. Default: no limit.
//   - [Waiting]: how many may wait; further tasks are refused. Default: no limit.
//   - [Rate]: how many may start in each Period. Starts are evenly spaced, unless Burst allows more. Default: no limit.
//   - [Period]: the period of Rate. Default: 1 s.
//   - [Share]: the share of a tenant, relative to the other tenants. Default: 1.
//   - [Paused]: it is paused.
//   - [Burst]: how many may start at once under a Rate, after a quiet time. Default: 1.
func (p *Pool[T]) LimitKey(ctx context.Context, key string, options ...LimitOption) error {
	return tell(ctx, p.handle, "pool.limit_key", key, named(options))
}

// LimitTenantKey limits the tasks of one tenant's key, as LimitKey does and in the place of that limit.
//
// Errors: [ErrConflict] while programs of 0.2.0 use the pool.
//
// Options:
//   - [Running]: how many may run at the same time. Default: no limit.
//   - [Waiting]: how many may wait; further tasks are refused. Default: no limit.
//   - [Rate]: how many may start in each Period. Starts are evenly spaced, unless Burst allows more. Default: no limit.
//   - [Period]: the period of Rate. Default: 1 s.
//   - [Share]: the share of a tenant, relative to the other tenants. Default: 1.
//   - [Paused]: it is paused.
//   - [Burst]: how many may start at once under a Rate, after a quiet time. Default: 1.
func (p *Pool[T]) LimitTenantKey(ctx context.Context, tenant string, key string, options ...LimitOption) error {
	return tell(ctx, p.handle, "pool.limit_tenant_key", tenant, key, named(options))
}

// LimitQueue limits how many tasks and residents may wait in the whole pool. It counts those that are added while the
// pool has a limit. Without options it removes the limit.
// Consistency: when this returns, it holds for all programs; only schedules and retries may exceed it.
// Cost: one round trip.
//
// Options:
//   - [Waiting]: how many may wait; further tasks are refused. Default: no limit.
func (p *Pool[T]) LimitQueue(ctx context.Context, options ...QueueOption) error {
	return tell(ctx, p.handle, "pool.limit_queue", named(options))
}

// ResumeAll resumes the tasks in a state (Dead, Parked or Retrying), at most Max, and returns how many.
//
// Errors: [ErrInvalid] for another state.
// Consistency: not atomic; a task is skipped if it has changed meanwhile, or if its unique name is taken.
// Cost: that of Tasks, and one round trip for each.
func (p *Pool[T]) ResumeAll(ctx context.Context, state TaskState, max int) (int, error) {
	return do(ctx, p.handle, "pool.resume_all", (*answer).int, string(state), max)
}

// AssignTenant assigns a tenant to a group of workers: from now on, only workers of this group run its tasks and
// residents. The group "default" serves all tenants that were never assigned.
//
// Those that wait follow it, and those that run do so when they next start. If the group has no workers, tasks wait for
// one: Counts returns how many, and Workers which groups have workers.
// Consistency: when this returns, no program adds a task of the tenant to another group.
// Cost: one round trip.
func (p *Pool[T]) AssignTenant(ctx context.Context, tenant string, group string) error {
	return tell(ctx, p.handle, "pool.assign_tenant", tenant, group)
}

// Shutdown closes all workers of the pool, in all programs, and waits until they have ended. Tasks that wait are kept,
// and run when there are workers again.
func (p *Pool[T]) Shutdown(ctx context.Context) error {
	return tell(ctx, p.handle, "pool.shutdown")
}

// EnqueueStatement returns the statement that adds a task in a Postgres transaction of your own. The task exists when
// that commits, and not at all if it rolls back.
//
// Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead letter if
// its Unique name is taken or a task in After is unknown.
//
// Errors: [ErrInvalid] as for Enqueue, and on other engines; [ErrClosed].
// Cost: none; the statement inserts one row.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (p *Pool[T]) EnqueueStatement(ctx context.Context, kind string, payload T, options ...TaskOption) (Statement, error) {
	add := func(ctx context.Context, options []TaskOption) (Statement, error) {
		encoded, err := p.of("pool.enqueue_statement").Encode(payload)
		if err != nil {
			return Statement{}, err
		}
		return do(ctx, p.handle, "pool.enqueue_statement", readStatement, kind, encoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, []T{payload}, options}, add)
}

// Task returns the task with this id, which any program may have added.
//
// Errors: [ErrInvalid] if this is not the id of a task.
// Cost: none; the first call on the task shows whether it exists.
func (p *Pool[T]) Task(id string) (*Task[T], error) {
	return do(context.Background(), p.handle, "pool.task", p.readTask, id)
}

// Resident returns the resident of a key, whether it runs or waits for a worker.
//
// Errors: [ErrNotFound] if there is none; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Resident(ctx context.Context, key string, options ...TenantOption) (*Task[T], error) {
	return do(ctx, p.handle, "pool.resident", p.readTask, key, named(options))
}

// Tasks returns the tasks in a state, at most Max; for example the dead letters (Dead).
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: each task as it was at some moment of the search.
// Cost: a few round trips for some hundreds, however many other tasks there are.
func (p *Pool[T]) Tasks(ctx context.Context, state TaskState, max int) ([]TaskInfo, error) {
	return do(ctx, p.handle, "pool.tasks", all(readTaskInfo), string(state), max)
}

// ScheduleInfo returns the state of a schedule.
//
// Errors: [ErrNotFound] if there is none; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) ScheduleInfo(ctx context.Context, name string, options ...TenantOption) (ScheduleInfo, error) {
	return do(ctx, p.handle, "pool.schedule_info", readScheduleInfo, name, named(options))
}

// Schedules returns the schedules of all tenants, sorted by name.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: each as it was at some moment of the search.
// Cost: two round trips for some hundreds.
func (p *Pool[T]) Schedules(ctx context.Context) ([]ScheduleInfo, error) {
	return do(ctx, p.handle, "pool.schedules", all(readScheduleInfo))
}

// Counts returns the number of tasks of each tenant, and that of each kind. So each task is counted twice.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
func (p *Pool[T]) Counts(ctx context.Context) ([]TaskCount, error) {
	return do(ctx, p.handle, "pool.counts", all(readTaskCount))
}

// Backlog returns how many tasks are due and have not started, and how long the oldest has waited: for each tenant,
// kind and priority, sorted by these.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: each task as it was at some moment of the search.
// Cost: it reads all waiting tasks without their payloads, some hundreds at a time; Counts takes one round trip.
func (p *Pool[T]) Backlog(ctx context.Context) ([]Backlog, error) {
	return do(ctx, p.handle, "pool.backlog", all(readBacklog))
}

// Workers returns the workers of the pool in all programs. One that died is listed until its lease ends.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips.
func (p *Pool[T]) Workers(ctx context.Context) ([]WorkerInfo, error) {
	return do(ctx, p.handle, "pool.workers", all(readWorkerInfo))
}

// Work starts a worker: it runs tasks with these handlers, one for each kind, until it is closed. What a handler
// returns is the result of the task; if it fails, the task is retried. Any number of programs can do this, also with
// handlers for other kinds. A task without a key starts on any worker that has room.
//
// Each call of a handler has a goroutine of its own, and a context with the values of ctx that is canceled when the
// handler is to stop. Errors and panics are told to [slog.Default]. When ctx is done, the worker is closed.
//
// Errors: [ErrInvalid] without handlers; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: at least once: the tasks of a killed program run elsewhere after the lease.
// Cost: some round trips to join; an idle worker sends about one command a second. It holds only the tasks that it
// runs.
//
// Options:
//   - [Concurrency]: how many tasks it runs at the same time. Default: 64.
//   - [Grace]: how long running handlers may continue when the worker closes, or a resident has to move or stop, before
//     they are cancelled. Default: 30 s.
//   - [Weight]: its share of the keys, and of the tasks while several workers have room. Default: 1.
//   - [Group]: the group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see
//     AssignTenant. Default: "default".
//   - [Versions]: the versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other
//     versions wait for another worker. Default: all.
//   - [KeepDone]: how many tasks that are done or cancelled are kept, with their results: the newest ones of each of its
//     kinds and each tenant, this number times the pool's Slots. Default: 100.
//   - [KeepDoneFor]: how long it keeps tasks that are done or cancelled. Default: one day.
//   - [KeepDead]: how many dead letters are kept of each kind and tenant: the newest ones, this number times Slots.
//     Default: 1,000.
//   - [KeepDeadFor]: how long it keeps dead letters. Default: 14 days.
//   - [MaxBlocked]: how long a handler may block the thread that calls all handlers, before other workers take over. This
//     worker joins again when it is free. Default: 10 min.
//   - [Defaults]: defaults for the tasks of some kinds, by kind, such as Retries, TimeLimit, Compensates and OnDead. They
//     apply whichever program adds a task, unless it gives its own.
//   - [KeepIDsFor]: how long after its end a task with a TaskID is kept however many others end, so that the id protects
//     against repeats. A shorter KeepDoneFor or KeepDeadFor comes first. Default: 10 min.
//   - [KeepRecordBytes]: how many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest
//     records go first. Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
func (p *Pool[T]) Work(ctx context.Context, handlers map[string]TaskHandler[T], options ...WorkOption) (*Worker, error) {
	return p.work(ctx, "pool.work", p.handleThrough(handlers), named(options))
}

// Release ends this handle, and closes its workers. Other handles of the pool go on, and tasks that wait are kept.
// The error is always nil.
func (p *Pool[T]) Release() error { return tell(context.Background(), p.handle, "pool.release") }

// Close ends all handles of the pool in this client, each as Release does. It warns if that ends a worker of another
// handle. A second call does nothing.
// The error is always nil.
func (p *Pool[T]) Close() error { return tell(context.Background(), p.handle, "pool.close") }

// Info returns the settings of the pool, for each kind how many tasks are in each state, and why tasks wait.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: about ten round trips, and one for each long queue. Tasks that run, or wait for their key or for other tasks,
// are read one by one: up to 20,000 of each sort.
func (p *Pool[T]) Info(ctx context.Context) (PoolInfo, error) {
	return do(ctx, p.handle, "pool.info", readPoolInfo)
}

// Find returns a page of the tasks that match a filter. They come state by state; those that have ended come newest
// first.
//
// Errors: [ErrInvalid] for a wrong cursor; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: a task that changes its state meanwhile may come twice or not at all.
// Cost: two to four round trips for each 250 tasks that it looks at. A state, a full id, and the time of an end narrow
// the search without a scan.
func (p *Pool[T]) Find(ctx context.Context, options FindOptions) (TaskPage, error) {
	return do(ctx, p.handle, "pool.find", readTaskPage, options.record())
}

// ErrorGroups groups tasks by their kind, their state and the cause of their error. They are dead, parked or retrying,
// or have a step that fails. The largest group is first.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: it reads all these tasks with their errors: four round trips for each 250.
func (p *Pool[T]) ErrorGroups(ctx context.Context, options ErrorGroupOptions) ([]ErrorGroup, error) {
	return do(ctx, p.handle, "pool.error_groups", all(readErrorGroup), options.record())
}

// History returns the numbers of the pool over the last day, oldest first: one sample a minute for the last hour, and
// four an hour before that. Its workers store them, so there are none of a time without workers, or in which nothing
// changed.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
func (p *Pool[T]) History(ctx context.Context) ([]PoolSample, error) {
	return do(ctx, p.handle, "pool.history", all(readPoolSample))
}

// Events returns the next page of the pool's feed: the tasks that became done, dead, parked or cancelled, in the order
// of time.
//
// Errors: as Find.
// Consistency: a cursor stays valid across restarts. A task is left out if it was resumed, or is no longer kept.
// Cost: seven round trips for up to 250 tasks; while it waits, it polls up to four times a second.
func (p *Pool[T]) Events(ctx context.Context, options FeedOptions) (TaskPage, error) {
	return do(ctx, p.handle, "pool.events", readTaskPage, options.record())
}

// WhyKey says what keeps the tasks of a key waiting: why the task that holds the key has not ended, or its resident.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: about ten round trips; if no task of this tenant holds the key, a scan of the tasks that have not ended.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) WhyKey(ctx context.Context, key string, options ...TenantOption) (Why, error) {
	return do(ctx, p.handle, "pool.why_key", readWhy, key, named(options))
}

// Limits returns all limits and pauses that are set.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips for some hundreds.
func (p *Pool[T]) Limits(ctx context.Context) ([]LimitInfo, error) {
	return do(ctx, p.handle, "pool.limits", all(readLimitInfo))
}

// ScheduleRuns returns the last five runs of a schedule that have ended or are parked, oldest first. One that was no
// longer kept at the next tick is left out.
//
// Errors*, *cost: as ScheduleInfo.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) ScheduleRuns(ctx context.Context, name string, options ...TenantOption) ([]ScheduleRun, error) {
	return do(ctx, p.handle, "pool.schedule_runs", all(readScheduleRun), name, named(options))
}

// SchedulePayload returns the payload of a schedule's tasks.
//
// Errors: [ErrNotFound] if there is no such schedule; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) SchedulePayload(ctx context.Context, name string, options ...TenantOption) (T, error) {
	reply, err := do(ctx, p.handle, "pool.schedule_payload", readReply, name, named(options))
	if err != nil {
		return *new(T), err
	}
	return p.of("pool.schedule_payload").Decode(reply)
}

// ResumeWhere retries the dead and parked tasks that match, oldest first, or with that state the cancelled ones. With
// the state "retrying" or "delayed", it runs those now.
// Consistency: not atomic. Tasks that are enqueued or fail again meanwhile are left alone.
// Cost: that of Find, and a round trip for about 20 changes.
func (p *Pool[T]) ResumeWhere(ctx context.Context, options BulkOptions) (BulkResult, error) {
	return do(ctx, p.handle, "pool.resume_where", readBulkResult, options.record())
}

// CancelWhere cancels the tasks that match and have not ended.
// Consistency: as ResumeWhere.
func (p *Pool[T]) CancelWhere(ctx context.Context, options BulkOptions) (BulkResult, error) {
	return do(ctx, p.handle, "pool.cancel_where", readBulkResult, options.record())
}

// DeleteWhere deletes the tasks that match. The filter needs an id, or a state other than "running".
// Consistency: as ResumeWhere.
func (p *Pool[T]) DeleteWhere(ctx context.Context, options BulkOptions) (BulkResult, error) {
	return do(ctx, p.handle, "pool.delete_where", readBulkResult, options.record())
}

// Pause pauses the pool, a kind or a tenant. Its limits stay as they are, and setting them does not end the pause.
// Consistency: when this returns, no worker claims such a task; running tasks continue.
// Cost: one round trip.
func (p *Pool[T]) Pause(ctx context.Context, options PauseOptions) error {
	return tell(ctx, p.handle, "pool.pause", options.record())
}

// Resume ends a pause, also one that was set with a limit. The other limits stay, and so do pauses of other kinds and
// tenants.
func (p *Pool[T]) Resume(ctx context.Context, options PauseOptions) error {
	return tell(ctx, p.handle, "pool.resume", options.record())
}

// PauseSchedule pauses a schedule, also if a program declares it again. Runs in between are not made up for.
//
// Errors: [ErrNotFound] if there is none.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) PauseSchedule(ctx context.Context, name string, options ...TenantOption) error {
	return tell(ctx, p.handle, "pool.pause_schedule", name, named(options))
}

// ResumeSchedule ends the pause of a schedule, also one that it was declared with.
//
// Errors: [ErrNotFound] if there is none.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) ResumeSchedule(ctx context.Context, name string, options ...TenantOption) error {
	return tell(ctx, p.handle, "pool.resume_schedule", name, named(options))
}

// Trigger adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is.
//
// Errors: [ErrNotFound] if there is none.
//
// Options:
//   - [Tenant]: the tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
//     or else that of the only tenant that has this key or name.
func (p *Pool[T]) Trigger(ctx context.Context, name string, options ...TenantOption) (*Task[T], error) {
	return do(ctx, p.handle, "pool.trigger", p.readTask, name, named(options))
}

// Drain closes the worker with this id, in any program: it takes nothing new, and its handlers have their grace. This
// does not wait.
//
// Errors: [ErrNotFound] if there is no such worker.
func (p *Pool[T]) Drain(ctx context.Context, worker string) error {
	return tell(ctx, p.handle, "pool.drain", worker)
}

// LimitBudget sets a budget, such as the tokens of a provider, which handlers Spend over all workers. All units of a
// period may be spent at once.
//
// Errors: [ErrInvalid], [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: when this returns, no spend exceeds it. What was spent still counts, and the same budget again changes
// nothing.
// Cost: one round trip; a few more if it changes.
func (p *Pool[T]) LimitBudget(ctx context.Context, name string, options BudgetOptions) error {
	return tell(ctx, p.handle, "pool.limit_budget", name, options.record())
}

// Budgets returns the budgets that are set, sorted by name.
//
// Errors: [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips.
func (p *Pool[T]) Budgets(ctx context.Context) ([]BudgetInfo, error) {
	return do(ctx, p.handle, "pool.budgets", all(readBudgetInfo))
}

// EnqueueAndNotify sends a message to the mailbox Name of the task with this TaskID, and adds that task in the same
// step if it does not exist. One that is done or cancelled is replaced.
//
// Errors: [ErrInvalid] without a TaskID, or with Unique or After; [ErrConflict] if the task is a dead letter; those of
// Enqueue.
// Consistency: a task that ends without this message begins again with it.
// Cost: one round trip; four to replace a task.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (p *Pool[T]) EnqueueAndNotify(ctx context.Context, kind string, payload T, name string, message T, options ...TaskOption) (*Task[T], error) {
	add := func(ctx context.Context, options []TaskOption) (*Task[T], error) {
		encoded, err := p.of("pool.enqueue_and_notify").Encode(payload)
		if err != nil {
			return nil, err
		}
		messageEncoded, err := p.of("pool.enqueue_and_notify").Encode(message)
		if err != nil {
			return nil, err
		}
		return do(ctx, p.handle, "pool.enqueue_and_notify", p.readTask, kind, encoded, name, messageEncoded, named(options))
	}
	return addThrough(ctx, p.middleware(), EnqueueRequest[T]{kind, []T{payload}, options}, add)
}

// CheckReplays replays each unfinished workflow that has run before, and returns those that diverge; their Error says
// how. Open the client with "memory://?replay=check", import an export of real tasks, and start a worker with the new
// code. No step runs there. It first removes the pauses and limits of that copy. Tasks without a worker are left out,
// with a warning.
//
// Errors: [ErrInvalid] on any other URL, and without a worker; [ErrTimeout] if a task does not start; [ErrClosed].
// Cost: one run of each task, and three seconds more if it diverges.
func (p *Pool[T]) CheckReplays(ctx context.Context) ([]TaskInfo, error) {
	return do(ctx, p.handle, "pool.check_replays", all(readTaskInfo))
}

// ID returns its id, the same in all programs.
func (t *Task[T]) ID() string {
	return local(t.handle, "task.id", (*answer).text)
}

// IsNew returns whether the call that returned this object has added the task. It has not if a task with that TaskID
// was there, or has got the payload by Debounce. If two calls race and one loses its connection, both may say so.
func (t *Task[T]) IsNew() bool {
	return local(t.handle, "task.is_new", (*answer).flag)
}

// Info returns its state.
// Cost: one round trip; up to four if it waits, has failed or has reported progress.
func (t *Task[T]) Info(ctx context.Context) (TaskInfo, error) {
	return do(ctx, t.handle, "task.info", readTaskInfo)
}

// NextProgress waits until its handler has reported a progress other than the one that was seen, and returns it; empty
// text if the task has ended without one.
// Consistency: the latest report; earlier ones may be skipped.
// Cost: as Result, and a round trip for each report.
func (t *Task[T]) NextProgress(ctx context.Context, seen string) (string, error) {
	return do(ctx, t.handle, "task.next_progress", (*answer).text, seen)
}

// WaitReady waits until a resident has started well, at most for this time: its handler waits for a message, has called
// ReportReady, or has ended without a failure.
//
// Errors: [ErrConflict], with the error of the handler, if that has failed before. The resident is retried all the
// same, until it is stopped. [ErrConflict] also if it was cancelled or is a dead letter; [ErrTimeout] if it is not
// ready yet; [ErrInvalid] for a task that is no resident.
// Consistency: it stays ready when it moves or is retried.
// Cost: it polls, at first after 2 ms and at last four times a second.
func (t *Task[T]) WaitReady(ctx context.Context, within time.Duration) error {
	return tell(ctx, t.handle, "task.wait_ready", within)
}

// Payload returns its payload, for example to export or correct a dead letter.
//
// Errors: [ErrNotFound] if it is done, and its record is not kept: see KeepRecordBytes.
func (t *Task[T]) Payload(ctx context.Context) (T, error) {
	reply, err := do(ctx, t.handle, "task.payload", readReply)
	if err != nil {
		return *new(T), err
	}
	return t.of("task.payload").Decode(reply)
}

// Result waits until it has ended, and returns what its handler returned.
//
// Errors: [ErrConflict] if it is a dead letter or was cancelled, with the reason; [ErrTimeout] if the time to wait is
// over: the task goes on.
// Cost: a round trip, another when it has ended, and some while it runs, in case a message was lost: about 60 in the
// first hour.
func (t *Task[T]) Result(ctx context.Context) (T, error) {
	t.adopt(ctx)
	reply, err := do(ctx, t.handle, "task.result", readReply)
	if err != nil || reply == nil {
		return *new(T), err
	}
	return t.of("task.result").Decode(reply)
}

// Cancel cancels it. If it waits, it does not start; if it runs, its handler is cancelled, and it is not retried. If
// the last worker of the pool has died with it, this waits for a lease to be sure of that.
func (t *Task[T]) Cancel(ctx context.Context) error {
	return tell(ctx, t.handle, "task.cancel")
}

// Why says why the task has not ended, and what would end the wait. If there are several causes, it names the first to
// remove.
//
// Errors: [ErrNotFound] if it has ended long ago; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: about ten round trips.
func (t *Task[T]) Why(ctx context.Context) (Why, error) {
	return do(ctx, t.handle, "task.why", readWhy)
}

// Headers returns the headers that it was added with, such as the context of its trace.
//
// Errors: [ErrNotFound] if it is done, or has ended long ago; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
func (t *Task[T]) Headers(ctx context.Context) ([]HeaderField, error) {
	return do(ctx, t.handle, "task.headers", all(readHeader))
}

// Attempts returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has succeeded.
//
// Errors: [ErrNotFound] if it has ended long ago; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: four round trips.
func (t *Task[T]) Attempts(ctx context.Context) ([]Attempt, error) {
	return do(ctx, t.handle, "task.attempts", all(readAttempt))
}

// Logs returns what its handlers have written with Log: the newest 32 KiB, for as long as the task is kept.
//
// Errors: [ErrNotFound] if it has ended long ago; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips.
func (t *Task[T]) Logs(ctx context.Context) (TaskLog, error) {
	return do(ctx, t.handle, "task.logs", readTaskLog)
}

// RunNow ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker. A
// suspended task runs, and waits again if its code still has that wait.
//
// Errors: [ErrConflict] if it is not delayed, retrying or suspended.
func (t *Task[T]) RunNow(ctx context.Context) error {
	return tell(ctx, t.handle, "task.run_now")
}

// Delete deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are tasks that
// wait for it.
//
// Errors: [ErrConflict] if it runs and is not cancelled.
func (t *Task[T]) Delete(ctx context.Context) error {
	return tell(ctx, t.handle, "task.delete")
}

// Signal sends the signal that its handler waits for, now or later. A name takes one signal.
//
// Errors: [ErrConflict] if the task has ended, has this signal already, or has stopped waiting for it; [ErrLimited]
// above the limits of checkpoints; [ErrNotFound], [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: when this returns, the signal is stored with the task.
// Cost: one round trip.
func (t *Task[T]) Signal(ctx context.Context, name string, value T) error {
	encoded, err := t.of("task.signal").Encode(value)
	if err != nil {
		return err
	}
	return tell(ctx, t.handle, "task.signal", name, encoded)
}

// SignalStatement returns the statement that sends a signal in a Postgres transaction of your own. One that the task
// does not take is kept in the view "requests", with the reason.
//
// Errors: [ErrInvalid] for a value over max_value, and on other engines; [ErrClosed].
// Cost: none; the statement inserts one row.
func (t *Task[T]) SignalStatement(name string, value T) (Statement, error) {
	encoded, err := t.of("task.signal_statement").Encode(value)
	if err != nil {
		return Statement{}, err
	}
	return do(context.Background(), t.handle, "task.signal_statement", readStatement, name, encoded)
}

// Checkpoints returns its checkpoints, oldest first. A task that is done or cancelled has them while its record is
// kept: see KeepRecordBytes.
//
// Errors: [ErrNotFound] if it has ended long ago; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips, and one more for every 125 checkpoints.
func (t *Task[T]) Checkpoints(ctx context.Context) ([]CheckpointInfo, error) {
	return do(ctx, t.handle, "task.checkpoints", all(readCheckpointInfo))
}

// Output returns the chunks that its handler has written so far, without those that were discarded. They are kept as
// long as the task.
// Cost: two round trips; more for long output of a task that has not ended.
func (t *Task[T]) Output(ctx context.Context) ([]OutputItem, error) {
	return do(ctx, t.handle, "task.output", all(readOutputItem))
}

// NextOutput waits for output behind the cursor of an earlier item, or from the start if that is empty text. It returns
// no item once the task is done and all is read.
//
// Errors: [ErrInvalid] for a text that is no cursor; [ErrTimeout] if the time to wait is over; after the last output,
// [ErrConflict] if the task is a dead letter or was cancelled.
// Consistency: a reader that obeys each discard ends with the output of the tries that count, from any cursor.
// Cost: two round trips.
func (t *Task[T]) NextOutput(ctx context.Context, after string, options OutputOptions) ([]OutputItem, error) {
	return do(ctx, t.handle, "task.next_output", all(readOutputItem), after, options.record())
}

// Published returns the value that its handler has published last under this name; nothing if there is none when the
// timeout is over, or the task has ended. It needs no worker.
// Cost: two round trips, and as many whenever the task changes while this waits.
func (t *Task[T]) Published(ctx context.Context, name string, options PublishedOptions) (T, bool, error) {
	reply, err := do(ctx, t.handle, "task.published", readReply, name, options.record())
	if err != nil || reply == nil {
		return *new(T), false, err
	}
	value, err := t.of("task.published").Decode(reply)
	return value, true, err
}

// PublishedNames returns the names under which its handler has published values, sorted.
// Cost: two round trips.
func (t *Task[T]) PublishedNames(ctx context.Context) ([]string, error) {
	return do(ctx, t.handle, "task.published_names", all((*answer).text))
}

// Notify sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order, each once:
// see NextMessage.
//
// Errors: [ErrConflict] if the task has ended; [ErrLimited] above the limits of checkpoints; [ErrNotFound],
// [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: when this returns, the message is stored with the task.
// Cost: one round trip.
func (t *Task[T]) Notify(ctx context.Context, name string, value T) error {
	encoded, err := t.of("task.notify").Encode(value)
	if err != nil {
		return err
	}
	return tell(ctx, t.handle, "task.notify", name, encoded)
}

// NotifyOnce sends a message as Notify does, but the handler skips it if it has got one with this DedupID from that
// mailbox. When the task begins again, it remembers the last 1,000 ids.
//
// Errors: [ErrInvalid] for an empty id; as Notify.
// Cost: one round trip.
func (t *Task[T]) NotifyOnce(ctx context.Context, name string, value T, dedupId string) error {
	encoded, err := t.of("task.notify_once").Encode(value)
	if err != nil {
		return err
	}
	return tell(ctx, t.handle, "task.notify_once", name, encoded, dedupId)
}

// Ask sends a request to the mailbox of this name, and waits for the answer, at most for the time Within.
//
// Errors: as Notify; [ErrNotFound] also if it gives no answer; [ErrTimeout] if no answer came in time: the task may
// still process the request then.
// Cost: as Notify, and the time of the handler.
func (t *Task[T]) Ask(ctx context.Context, name string, value T, within time.Duration) (T, error) {
	encoded, err := t.of("task.ask").Encode(value)
	if err != nil {
		return *new(T), err
	}
	reply, err := do(ctx, t.handle, "task.ask", readReply, name, encoded, within)
	if err != nil {
		return *new(T), err
	}
	return t.of("task.ask").Decode(reply)
}

// RunAgain adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, and returns
// its id. All its steps run again, with new tokens.
//
// Errors: [ErrConflict] if this one has not ended, is a resident, or has followed other tasks; [ErrNotFound] if its
// record is not kept; [ErrLimited], [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: three round trips.
func (t *Task[T]) RunAgain(ctx context.Context) (string, error) {
	return do(ctx, t.handle, "task.run_again", (*answer).text)
}

// PlanResume says what Resume would run again with these options, and changes nothing.
//
// Errors: as Resume.
// Cost: about five round trips, and as many for each parent.
func (t *Task[T]) PlanResume(ctx context.Context, options ResumeOptions) (ResumePlan, error) {
	return do(ctx, t.handle, "task.plan_resume", readResumePlan, options.record())
}

// WatchProgress yields the progress that its handler reports, until the task has ended: see NextProgress.
func (t *Task[T]) WatchProgress(ctx context.Context) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		seen, err := t.NextProgress(ctx, "")
		for ; seen != ""; seen, err = t.NextProgress(ctx, seen) {
			if !yield(seen, nil) {
				return
			}
		}
		if err != nil {
			yield("", err)
		}
	}
}

// WatchOutput yields the output of the task behind a cursor, or from the start, until the task has ended. At an item
// with IsDiscard, drop the chunks from its Index on.
//
// Errors: as NextOutput.
func (t *Task[T]) WatchOutput(ctx context.Context, after string) iter.Seq2[OutputItem, error] {
	return func(yield func(OutputItem, error) bool) {
		items, err := t.NextOutput(ctx, after, OutputOptions{})
		for ; len(items) > 0; items, err = t.NextOutput(ctx, items[len(items)-1].Cursor, OutputOptions{}) {
			for _, item := range items {
				if !yield(item, nil) {
					return
				}
			}
		}
		if err != nil {
			yield(OutputItem{}, err)
		}
	}
}

// Dashboard serves the dashboard of the ring, and returns its URL. It shows members, partitions and hand-overs, until
// this peer has ended.
//
// Errors: [ErrInvalid] if the address is in use, if other machines could reach it without a password, or for a bad
// option; [ErrClosed].
// Cost: none while no page is open.
func (r *Ring) Dashboard(ctx context.Context, options DashboardOptions) (string, error) {
	return do(ctx, r.handle, "ring.dashboard", (*answer).text, options.record())
}

// Address where others reach this peer: with the port that it has got, if the URL has port 0. A client has none: "".
func (r *Ring) Address() string {
	return local(r.handle, "ring.address", (*answer).text)
}

// Status returns who is in the ring, and how much this peer has.
//
// Errors: [ErrClosed].
// Cost: none.
func (r *Ring) Status(ctx context.Context) (RingStatus, error) {
	return do(ctx, r.handle, "ring.status", readRingStatus)
}

// Events returns the events whose numbers are above After, and waits if there is none yet. Give 0 first, and then the
// number of the last event that you have got.
//
// Errors: [ErrClosed].
// Consistency: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the numbers have a gap,
// read the status.
// Cost: none.
func (r *Ring) Events(ctx context.Context, after uint64) ([]RingEvent, error) {
	return do(ctx, r.handle, "ring.events", all(readRingEvent), after)
}

// Layout returns the owners of each partition, in the order of the partitions. During a hand-over these are the new
// owners.
//
// Errors: [ErrClosed].
// Consistency: as this peer knows the ring.
// Cost: none.
func (r *Ring) Layout(ctx context.Context) ([]Owners, error) {
	return do(ctx, r.handle, "ring.layout", all(readOwners))
}

// SetPeers replaces the addresses in Peers, for a program that finds the other peers by itself. Join with the first
// list, and call this when it changes. Names, files and registries in Peers stay. The list only says where to look: a
// member that it lacks stays until it leaves or is silent.
//
// Errors: [ErrInvalid] if an entry is not an address such as "10.0.0.5:7400": the list stays as it was; [ErrClosed].
// Consistency: new addresses are called within five seconds. If another ring of this name is there, the two become one.
// Cost: a connection to each address.
func (r *Ring) SetPeers(ctx context.Context, peers []string) error {
	return tell(ctx, r.handle, "ring.set_peers", listed(peers))
}

// DeclareLost declares peers permanently lost, by their addresses, so that a ring goes on without those that its status
// lists in WaitingFor. Otherwise it waits for them: they could still be there, in another part of a split network. If
// you can, start a lost peer again at its address instead: then the ring goes on by itself.
//
// Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two for one key only
// the later one will count.
//
// Errors: [ErrInvalid] if one of them is no member, or has sent a heartbeat in the last two seconds; [ErrUnavailable]
// if the other members do not agree within 30 seconds: all that are left have to answer; [ErrClosed].
// Consistency: when this returns, the ring takes calls again. Keys that only the lost peers had are lost.
// Cost: as long as the others need to copy what they lack.
func (r *Ring) DeclareLost(ctx context.Context, peers []string) error {
	return tell(ctx, r.handle, "ring.declare_lost", listed(peers))
}

// Leave leaves the ring: first, other peers get all that only this one has, so nothing is lost. The last peer of a ring
// takes the data with it, or keeps it in its DataDir; any other empties that. With "lost=silent", the last peer waits
// for members that may only be cut off. The peer takes calls until the others have its keys. Then new reads and writes
// fail, and it waits for those in flight.
//
// Errors: [ErrClosed] if it has left already; [ErrTimeout] after 25 seconds without progress, or after "leave_timeout"
// of the URL: the peer has ended then, as if it had died.
// Cost: as long as the others need to copy the keys of this peer. It does not wait for a dead peer that the ring can do
// without.
func (r *Ring) Leave(ctx context.Context) error {
	return tell(ctx, r.handle, "ring.leave")
}

// Quit leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is logged. A peer
// with a DataDir stays a member instead: it waits for its calls in flight, and ends.
func (r *Ring) Quit(ctx context.Context) error {
	return tell(cleanupContext(ctx), r.handle, "ring.quit")
}

// Close ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds, or after
// ten minutes if they have a DataDir. A second call does nothing.
// The error is always nil.
func (r *Ring) Close() error { return tell(context.Background(), r.handle, "ring.close") }

// Limiter opens a rate limiter that gives each key a count of tokens per period. Peers and clients that open the same
// name share the tokens.
//
// Errors: [ErrInvalid] for a bad name, or if the count, the period or the burst is zero.
// Cost: none.
func (r *Ring) Limiter(ctx context.Context, name string, count int, per time.Duration, options LimiterOptions) (*Limiter, error) {
	return do(ctx, r.handle, "ring.limiter", func(a *answer) *Limiter { return &Limiter{newHandle(a.handle(), "")} }, name, count, per, options.record())
}

// TakeAll takes tokens of several keys or limiters, all or nothing. Each part is a limiter, a key and a cost, which is
// 1 if it is left out.
//
// Errors: [ErrInvalid] without parts; those of a limiter's Take.
// Consistency: it looks at all parts first, so a call that one of them refuses takes nothing from the others. If
// another caller gets the last token in between, they are refunded.
// Cost: that of one Take for a refusal, and else of three.
func (r *Ring) TakeAll(ctx context.Context, parts ...Take) (Decision, error) {
	defer runtime.KeepAlive(parts) // the core knows the limiters by number only
	return do(ctx, r.handle, "ring.take_all", readDecision, packTakes(parts))
}

// Metrics returns the metrics of the ring as this peer sees it, and of its own calls, as text for Prometheus.
//
// Errors: [ErrClosed].
// Cost: none.
func (r *Ring) Metrics(ctx context.Context) (string, error) {
	return do(ctx, r.handle, "ring.metrics", (*answer).text)
}

// ServeMetrics serves the metrics at "host:port", without a login, until this peer has ended. Returns their URL.
//
// Errors: [ErrInvalid] if the address is wrong or in use; [ErrClosed].
func (r *Ring) ServeMetrics(ctx context.Context, listen string) (string, error) {
	return do(ctx, r.handle, "ring.serve_metrics", (*answer).text, listen)
}

// Get returns the value of a key; nothing if it is absent.
//
// Errors: [ErrInvalid] for a bad key (empty, over 64 KiB); [ErrQuorum] if not enough peers answer in time; [ErrClosed].
// Consistency: shows every write that had returned.
// Cost: one round trip to the peers that keep the key.
//
// Options:
//   - [MinVersion]: a version of the key that a write or a read has returned: this read shows that one or a newer one, also
//     with few Answers. If the peers that answer are behind, most peers are asked, and then all: up to three reads. If none
//     has it the error is Quorum, unless the version is more than five minutes old: the key may have been deleted since,
//     and the read returns what the peers have.
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) Get(ctx context.Context, key string, options ...LookupOption) (T, bool, error) {
	reply, err := do(ctx, s.handle, "store.get", readReply, key, named(options))
	if err != nil || reply == nil {
		return *new(T), false, err
	}
	value, err := s.of("store.get").Decode(reply)
	return value, true, err
}

// Entry returns the value of a key with its version; nothing if it is absent.
//
// Errors: as Get.
// Consistency: as Get.
// Cost: as Get.
//
// Options:
//   - [MinVersion]: a version of the key that a write or a read has returned: this read shows that one or a newer one, also
//     with few Answers. If the peers that answer are behind, most peers are asked, and then all: up to three reads. If none
//     has it the error is Quorum, unless the version is more than five minutes old: the key may have been deleted since,
//     and the read returns what the peers have.
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) Entry(ctx context.Context, key string, options ...LookupOption) (*StoreEntry, error) {
	return do(ctx, s.handle, "store.entry", maybe(readStoreEntry), key, named(options))
}

// Owners returns which peers keep a key, or will do so as soon as they have their copies. The key need not be there.
//
// Errors: [ErrInvalid] for a bad key; [ErrClosed].
// Consistency: as this peer knows the ring.
// Cost: none.
//
// Options:
//   - [Live]: only those that have sent a heartbeat in the last two seconds. Default: false.
func (s *Store[T]) Owners(ctx context.Context, key string, options ...OwnersOption) (Owners, error) {
	return do(ctx, s.handle, "store.owners", readOwners, key, named(options))
}

// GetMany returns those of up to 1,000 keys that are there, with their values and versions.
//
// Errors: as Get. If one key cannot be read, there is an error for all.
// Consistency: as Get for each key; others may write some of them between the reads.
// Cost: that of one Get: the keys are asked for together.
//
// Options:
//   - [Answers]: how many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
//     as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) GetMany(ctx context.Context, keys []string, options ...ReadOption) ([]StoreEntry, error) {
	return do(ctx, s.handle, "store.get_many", all(readStoreEntry), listed(keys), named(options))
}

// Count returns how many keys the store has in the whole ring.
//
// Errors: [ErrQuorum] if not enough peers answer in time; [ErrClosed].
// Consistency: keys that are written meanwhile may be counted or not.
// Cost: it lists all keys, with one round trip to all peers for each 1,000.
func (s *Store[T]) Count(ctx context.Context) (int, error) {
	return do(ctx, s.handle, "store.count", (*answer).int)
}

// TotalBytes returns how many bytes the keys and values of the store have in the whole ring. Copies are not counted.
//
// Errors: as Count.
// Consistency: as Count.
// Cost: it reads all values, with one round trip to all peers for each 1,000 keys or megabyte.
func (s *Store[T]) TotalBytes(ctx context.Context) (int, error) {
	return do(ctx, s.handle, "store.total_bytes", (*answer).int)
}

// Page returns up to 1,000 keys with their values and versions: those that follow the key After in the ring's order, or
// the first ones if it is "". Give the last key of a page to get the next one. An empty page is the end.
//
// Errors: [ErrQuorum] if not enough peers answer in time; [ErrClosed].
// Consistency: each key is listed once. One that is there all the time is among them. If a key is written meanwhile, it
// may be shown as it was before or after.
// Cost: one round trip to all peers.
func (s *Store[T]) Page(ctx context.Context, after string) ([]StoreEntry, error) {
	return do(ctx, s.handle, "store.page", all(readStoreEntry), after)
}

// Set sets a key.
//
// Errors: [ErrInvalid] for a bad key or a value over "max_value"; [ErrConflict] if the condition does not hold: nothing
// has changed then; [ErrLimited] if a peer that keeps the key has reached its "max_memory"; [ErrQuorum] if not enough
// peers answer in time: the write may still be applied then; [ErrClosed].
// Consistency: of two writes at the same time, one wins, the same one on all peers. Conditions are exact: nobody else
// writes the key between the check and the write.
// Cost: two round trips to the peers that keep the key, one with fewer Answers than most of them. A condition takes
// three, and needs most of these peers.
//
// Options:
//   - [IfAbsent]: only if the key is absent.
//   - [TTL]: the time to live. Default: for ever.
//   - [IfPresent]: only if the key is present.
//   - [IfVersion]: only if nobody has written the key since it had this version.
//   - [IfValue]: only if the key has exactly this value.
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while, and an earlier write may win over it.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) Set(ctx context.Context, key string, value T, options ...PutOption) (Kept, error) {
	encoded, err := s.of("store.set").Encode(value)
	if err != nil {
		return Kept{}, err
	}
	return do(ctx, s.handle, "store.set", readKept, key, encoded, named(options))
}

// SetMany sets up to 1,000 keys, each to the value at the same place of the other list, and returns the result of each.
// The options hold for each key by itself.
//
// Errors: [ErrInvalid] if one of the keys or values is bad, or if there are not as many values as keys: nothing is
// written then. What fails for a single key is in its result.
// Consistency: as Set for each key; they are not written in one step.
// Cost: that of one Set: the keys are written together.
//
// Options:
//   - [IfAbsent]: only if the key is absent.
//   - [TTL]: the time to live. Default: for ever.
//   - [IfPresent]: only if the key is present.
//   - [IfVersion]: only if nobody has written the key since it had this version.
//   - [IfValue]: only if the key has exactly this value.
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while, and an earlier write may win over it.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) SetMany(ctx context.Context, keys []string, values []T, options ...PutOption) ([]SetResult, error) {
	encoded, err := convert(values, s.of("store.set_many").Encode)
	if err != nil {
		return nil, err
	}
	return do(ctx, s.handle, "store.set_many", all(readSetResult), listed(keys), encoded, named(options))
}

// Delete removes a key. If it is absent, nothing changes.
//
// Errors: as Set.
// Cost: as Set.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfVersion]: only if nobody has written the key since it had this version.
//   - [IfValue]: only if the key has exactly this value.
//   - [Answers]: how many peers have to have it. Default: as the store says.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [StandIn]: other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
//     a while, and an earlier write may win over it.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) Delete(ctx context.Context, key string, options ...WriteOption) (Kept, error) {
	return do(ctx, s.handle, "store.delete", readKept, key, named(options))
}

// Incr adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text, which the
// codecs "json" and "text" read in all languages.
//
// Errors: [ErrInvalid] if the value is no whole number; [ErrConflict] if the sum would leave its bounds; [ErrQuorum] if
// not enough peers answer in time; [ErrClosed].
// Consistency: exact, also if others add at the same time. If the error says MaybeApplied, it may have been added.
// Cost: three round trips to the peers that keep the key. Those who add at the same time wait for each other.
//
// Options:
//   - [AtLeast]: the smallest result that is allowed. Default: no limit.
//   - [AtMost]: the largest result that is allowed. Default: no limit.
//   - [TTL]: how long the counter lives, from the increment that creates it. A counter that expires already keeps its time.
//     Default: for ever.
func (s *Store[T]) Incr(ctx context.Context, key string, by int64, options ...Bound) (int64, error) {
	return do(ctx, s.handle, "store.incr", number[int64], key, by, named(options))
}

// Register registers handlers for commands on keys of this store, one for each name, until what this returns is closed.
// Any peer can Execute them, in any language, and they run on the peers that keep the key. Register them on all peers:
// those without are skipped.
//
// A handler gets an Invocation with the name, the key and the payload, and returns the result. It may also take a Job,
// of which nothing else works for a command. For commands with state, see Define.
//
// Each call of a handler has a goroutine of its own, and a context with the values of ctx that is canceled when the
// handler is to stop. Errors and panics are told to [slog.Default]. When ctx is done, the worker is closed.
//
// Errors: [ErrInvalid] without handlers, or for a bad name; [ErrClosed].
// Cost: none.
//
// Options:
//   - [Concurrency]: how many commands they run at the same time on this peer. Default: 64.
func (s *Store[T]) Register(ctx context.Context, handlers map[string]TaskHandler[T], options ...RegisterOption) (*Worker, error) {
	return s.work(ctx, "store.register", s.handleThrough(handlers), named(options))
}

// Execute runs a command where a key of this store is kept, and returns the results: one, or those of all peers that
// have answered if several have to. The key need not exist.
//
// Errors: [ErrInvalid] for a bad key, or a payload over "max_value"; [ErrNotFound] if no peer that keeps the key has a
// handler of this name; [ErrConflict] if the handler fails, with what it says; [ErrLimited] if too many commands wait
// there; [ErrQuorum] if there are too few answers in time; [ErrClosed].
// Consistency: it may run more than once, if an answer is lost or a peer dies: write handlers so that this does no
// harm.
// Cost: a round trip, none if this peer keeps the key.
//
// Options:
//   - [Answers]: how many of the peers that keep the key have to answer. Default: 1, the first one that is live.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Fanout]: how many of the peers that keep the key run the command: the first live ones. A Level counts among these.
//     Default: 1 if one answer is enough, or else all.
//   - [Timeout]: how long it may take. Default: the "timeout" of the ring, 5 s.
func (s *Store[T]) Execute(ctx context.Context, name string, key string, payload T, options ...ExecuteOption) ([]T, error) {
	encoded, err := s.of("store.execute").Encode(payload)
	if err != nil {
		return nil, err
	}
	replies, err := do(ctx, s.handle, "store.execute", all(readReply), name, key, encoded, named(options))
	if err != nil {
		return nil, err
	}
	return convert(replies, s.of("store.execute").Decode)
}

// Define defines commands with state on keys of this store, one for each name, until the worker is closed. Any peer or
// client can Apply them, in any language. Define them on all peers.
//
// A handler gets a Command and returns the result. The state is the ordinary value of the key, so it is replicated and
// moves with the key. Commands of one key run one at a time. A handler may be run again for the same call, so it must
// have no effect besides its state and its result.
//
// Each call of a handler has a goroutine of its own, and a context with the values of ctx that is canceled when the
// handler is to stop. Errors and panics are told to [slog.Default]. When ctx is done, the worker is closed.
//
// Errors: [ErrInvalid] without handlers, or for a bad name; [ErrClosed].
// Cost: none.
func (s *Store[T]) Define(ctx context.Context, handlers map[string]CommandHandler[T], options DefineOptions) (*Worker, error) {
	return s.work(ctx, "store.define", takingCommands(handlers), options.record())
}

// Apply runs a command of Define on the state of a key, and returns its result; nothing if that is empty. The key need
// not exist.
//
// Errors: [ErrInvalid] for a bad key, or a payload over "max_value"; [ErrNotFound] if no peer has defined the command;
// [ErrConflict] if the handler fails, with its message: the state is unchanged then; [ErrLimited] if too many commands
// wait; [ErrQuorum] if there is no answer in time: it may have been applied; [ErrClosed].
// Consistency: as the Mode of the command says.
// Cost: a round trip to the first peer that keeps the key. "exact" adds an agreement of those peers, which concurrent
// calls for the key share.
func (s *Store[T]) Apply(ctx context.Context, name string, key string, payload T, options ApplyOptions) (T, error) {
	encoded, err := s.of("store.apply").Encode(payload)
	if err != nil {
		return *new(T), err
	}
	reply, err := do(ctx, s.handle, "store.apply", readReply, name, key, encoded, options.record())
	if err != nil || reply == nil {
		return *new(T), err
	}
	return s.of("store.apply").Decode(reply)
}

// All yields the entries of all keys, page by page: see Page. After an error the loop ends.
func (s *Store[T]) All(ctx context.Context) iter.Seq2[StoreEntry, error] { return pages(ctx, s.Page) }

// Decode returns the value of an entry, as the codec reads it.
//
// Errors: [ErrInvalid] if it cannot.
func (s *Store[T]) Decode(entry StoreEntry) (T, error) { return s.of("decode").Decode(entry.Value) }

// ExecuteReconciled runs a command as Execute does, and returns what a function makes of the results. The function gets
// at least one.
//
// Errors: those of Execute, and of the function.
// Consistency: as Execute.
// Cost: as Execute.
func (s *Store[T]) ExecuteReconciled(ctx context.Context, name string, key string, payload T, reconcile func([]T) (T, error), options ...ExecuteOption) (T, error) {
	results, err := s.Execute(ctx, name, key, payload, options...)
	if err != nil {
		var none T
		return none, err
	}
	return reconcile(results)
}

// Peers returns the peers of the ring, including this one.
//
// Errors: [ErrClosed].
// Consistency: as this peer knows the ring.
// Cost: none.
func (c *Channel[T]) Peers(ctx context.Context) ([]ChannelPeer, error) {
	return do(ctx, c.handle, "channel.peers", all(readChannelPeer))
}

// Announcements returns the announcements of all peers, including this one. Those of a dead member stay until the ring
// has given it up.
//
// Errors: [ErrTimeout] if a new peer does not get them in time; [ErrClosed].
// Consistency: shows each Announce and Withdraw that returned while this peer was live.
// Cost: none, once this peer has heard from all live ones.
func (c *Channel[T]) Announcements(ctx context.Context) ([]Announcement[T], error) {
	return do(ctx, c.handle, "channel.announcements", all(c.of("channel.announcements").readAnnouncement))
}

// Receive waits for events, and returns all that have arrived. The first ones name the peers and announcements that
// there are. A call that is cancelled loses none.
//
// Errors: [ErrClosed] when this peer has ended.
// Consistency: 64 MiB of messages may wait; later ones are counted in a gap.
// Cost: none.
func (c *Channel[T]) Receive(ctx context.Context) ([]ChannelEvent[T], error) {
	return do(ctx, c.handle, "channel.receive", all(c.of("channel.receive").readChannelEvent))
}

// Send sends a message to the peer with this id or address.
//
// Errors: [ErrNotFound] if there is no such peer; [ErrInvalid] for a payload over "max_value"; [ErrTimeout];
// [ErrClosed].
// Consistency: at most once, and in order for each sender. The receiver gets a gap in place of lost messages.
// Cost: no round trip; it waits while 2 MiB are on their way.
func (c *Channel[T]) Send(ctx context.Context, peer string, payload T) error {
	encoded, err := c.of("channel.send").Encode(payload)
	if err != nil {
		return err
	}
	return tell(ctx, c.handle, "channel.send", peer, encoded)
}

// Announce announces a small value of this peer under a name, in place of the one before.
//
// Errors: [ErrInvalid] for a bad name, or a value over 64 KiB; [ErrLimited] if this peer has announced 16 MiB;
// [ErrTimeout]: it is announced, and some peer does not know yet; [ErrClosed].
// Consistency: when this returns, all live peers know it. Others learn it when they join or come back.
// Cost: a round trip to all peers.
func (c *Channel[T]) Announce(ctx context.Context, name string, value T) error {
	encoded, err := c.of("channel.announce").Encode(value)
	if err != nil {
		return err
	}
	return tell(ctx, c.handle, "channel.announce", name, encoded)
}

// Withdraw ends an announcement of this peer, if there is one.
//
// Errors: as Announce.
// Consistency: as Announce.
// Cost: as Announce.
func (c *Channel[T]) Withdraw(ctx context.Context, name string) error {
	return tell(ctx, c.handle, "channel.withdraw", name)
}

// Also returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes from all
// limits or from none. This limiter is not changed.
//
// Errors: [ErrInvalid] if the count, the period or the burst is zero, or if it has a limit with this period.
// Cost: none.
func (l *Limiter) Also(count int, per time.Duration, options AlsoOptions) (*Limiter, error) {
	return do(context.Background(), l.handle, "limiter.also", func(a *answer) *Limiter { return &Limiter{newHandle(a.handle(), "")} }, count, per, options.record())
}

// Peek returns whether Take would be allowed, and takes nothing.
//
// Errors: as Take.
// Cost: a round trip to the first peer that keeps the key.
func (l *Limiter) Peek(ctx context.Context, key string, options TakeOptions) (Decision, error) {
	return do(ctx, l.handle, "limiter.peek", readDecision, key, options.record())
}

// Take takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.
//
// Errors: [ErrInvalid] for a bad key, or a cost above the burst; [ErrQuorum], [ErrUnavailable] or [ErrLimited] in an
// outage, unless WhenDown decides; [ErrClosed].
// Consistency: as the Mode of the limiter says.
// Cost: a round trip to the first peer that keeps the key; none for a leased token.
func (l *Limiter) Take(ctx context.Context, key string, options TakeOptions) (Decision, error) {
	return do(ctx, l.handle, "limiter.take", readDecision, key, options.record())
}

// Wait waits until a key has enough tokens, and takes them. It returns a refusal as soon as the timeout cannot suffice.
//
// Errors: as Take.
// Consistency: callers of one process are served in order, and processes take turns. Cancelling it gives its tokens
// back.
// Cost: one to three calls, and one in each second for the first caller of a key.
func (l *Limiter) Wait(ctx context.Context, key string, options WaitOptions) (Decision, error) {
	return do(ctx, l.handle, "limiter.wait", readDecision, key, options.record())
}

// Refund gives tokens back to a key, up to its burst.
//
// Errors: as Take.
// Cost: as Peek.
func (l *Limiter) Refund(ctx context.Context, key string, options TakeOptions) (Decision, error) {
	return do(ctx, l.handle, "limiter.refund", readDecision, key, options.record())
}

// Reset gives a key its whole burst again.
//
// Errors: as Take, but an outage is always an error.
// Cost: as Peek.
func (l *Limiter) Reset(ctx context.Context, key string) error {
	return tell(ctx, l.handle, "limiter.reset", key)
}

// Publish sends a message to the subscribers of a topic, such as "flights.SFO.late".
//
// Errors: [ErrInvalid] for a bad topic, or a payload over "max_value"; [ErrTimeout]; [ErrClosed]. A dead peer is no
// error.
// Consistency: at most once, and in order for each publishing peer.
// Cost: one copy for each peer with a subscriber. Only the first message of this process for a subscription waits for a
// round trip, and the first 100 of a client.
func (p *PubSub[T]) Publish(ctx context.Context, topic string, payload T) (Sent, error) {
	encoded, err := p.of("pubsub.publish").Encode(payload)
	if err != nil {
		return Sent{}, err
	}
	return do(ctx, p.handle, "pubsub.publish", readSent, topic, encoded)
}

// Subscribe subscribes to the topics that a filter matches. In a filter, "*" stands for one word between dots, and ">"
// at its end for one or more.
//
// Errors: [ErrInvalid] for a bad filter, or on a client; [ErrTimeout]; [ErrClosed].
// Consistency: each message that is published after this has returned arrives, or a gap says that it did not.
// Cost: a round trip to all peers.
func (p *PubSub[T]) Subscribe(ctx context.Context, filter string, options SubscribeOptions) (*Subscription[T], error) {
	read := func(a *answer) *Subscription[T] {
		return &Subscription[T]{coded[T]{newHandle(a.handle(), filter), p.codec}}
	}
	return do(ctx, p.handle, "pubsub.subscribe", read, filter, options.record())
}

// Name returns the name that it was defined under.
func (c *Command[T]) Name() string {
	return local(c.handle, "command.name", (*answer).text)
}

// Key returns its key.
func (c *Command[T]) Key() string {
	return local(c.handle, "command.key", (*answer).text)
}

// Payload returns the payload that the caller has sent.
func (c *Command[T]) Payload() (T, error) {
	reply, err := do(context.Background(), c.handle, "command.payload", readReply)
	if err != nil {
		return *new(T), err
	}
	return c.of("command.payload").Decode(reply)
}

// Now returns the time of the command, to the millisecond. Use it in place of the clock of the machine, which may be
// behind that of the peer that had the key before.
func (c *Command[T]) Now() time.Time {
	return local(c.handle, "command.now", (*answer).time)
}

// State returns a copy of the state of the key; nothing if the key is absent. Only Keep and Delete change the state.
func (c *Command[T]) State() (T, bool, error) {
	reply, err := do(context.Background(), c.handle, "command.state", readReply)
	if err != nil || reply == nil {
		return *new(T), false, err
	}
	value, err := c.of("command.state").Decode(reply)
	return value, true, err
}

// TTL returns the time until the key expires, if it does.
func (c *Command[T]) TTL() (time.Duration, bool) {
	if left := local(c.handle, "command.ttl", maybe((*answer).duration)); left != nil {
		return *left, true
	}
	return 0, false
}

// Keep replaces the state of the key.
func (c *Command[T]) Keep(state T, options KeepOptions) error {
	encoded, err := c.of("command.keep").Encode(state)
	if err != nil {
		return err
	}
	return tell(context.Background(), c.handle, "command.keep", encoded, options.record())
}

// Delete removes the key, and its time to live.
func (c *Command[T]) Delete() error {
	return tell(context.Background(), c.handle, "command.delete")
}

// Counts returns how many events are being processed, were done, and failed.
func (s *Serving) Counts() ServeCounts {
	return local(s.handle, "serving.counts", readServeCounts)
}

// SetConcurrency changes how many events may be processed at the same time. Handlers that are already running continue.
// A shared limit changes for all of its consumers.
func (s *Serving) SetConcurrency(events int) error {
	return tell(context.Background(), s.handle, "serving.set_concurrency", events)
}

// Ack acknowledges the event: when this returns, it is not delivered again.
func (d Delivery[T]) Ack(ctx context.Context) error {
	return tell(ctx, d.from, "sink.ack", d.ticket)
}

// Nack gives an event back, because it could not be processed: it is delivered again.
func (d Delivery[T]) Nack(ctx context.Context) error {
	return tell(ctx, d.from, "sink.nack", d.ticket)
}

// Term gives an event up, because it can never be processed. It goes to the dead-letter stream of the group at once,
// with the reason; if there is none, it is dropped.
func (d Delivery[T]) Term(ctx context.Context, reason string) error {
	return tell(ctx, d.from, "sink.term", d.ticket, reason)
}

// AckWith acknowledges an event and does the writes of a step, in one atomic step: both happen, or neither.
//
// Errors: [ErrConflict] if a condition of the step does not hold; then nothing has changed, and the event can still be
// answered in another way; [ErrInvalid] if a part of the step is not in the scope of the event's stream; the errors of
// its parts.
// Cost: one round trip.
func (d Delivery[T]) AckWith(ctx context.Context, step *Step) error {
	return step.tell(ctx, d.from, "sink.ack_with", d.ticket)
}

// Progress tells the group that the program still works on an event: its AckWait starts again.
// Cost: no round trip.
func (d Delivery[T]) Progress() error {
	return tell(context.Background(), d.from, "sink.progress", d.ticket)
}

// Stream returns the name of the stream that an event is from.
func (d Delivery[T]) Stream() string {
	return local(d.from, "sink.stream", (*answer).text, d.ticket)
}

// StopReason returns why the work on an event should stop, if it should: its consumer closes and it may finish
// ("draining"), its grace is over ("cancelled"), or the consumer has lost it ("fenced").
//
// It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect that must
// not be repeated.
func (d Delivery[T]) StopReason() StopReason {
	return local(d.from, "sink.stop_reason", word[StopReason], d.ticket)
}

// Publish publishes an event. If the client has to retry, the event is still published only once. The Topic can have
// levels, separated by dots, such as "created.eu".
//
// Errors: [ErrInvalid] for a bad topic (1 to 255 bytes, no white space or wildcards) or a payload over max_value;
// [ErrConflict] if ExpectLast does not hold; [ErrNotFound] if IfExists is given and there is no stream; [ErrLimited] if
// the stream is full of events that a group has not acknowledged.
// Consistency: when this returns, the event has its number, and every reader and group will get it.
//
// Options:
//   - [Key]: the ordering key, up to 1 KiB. A group with Order by key gets the events of one key one after the other.
//     Default: none.
//   - [Header]: names and values that are sent with the payload, up to 16 KiB.
//   - [DedupID]: an id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
//     remembered for at least two minutes, unless a million newer ones come.
//   - [Delay]: how long to wait before the event is published, up to 365 days. Default: no delay.
//   - [ExpectLast]: only if the last event has this number; 0 means that there is no event.
//   - [IfExists]: only if the stream exists.
func (s *Stream[T]) Publish(ctx context.Context, topic string, payload T, options ...PublishOption) (Published, error) {
	encoded, err := s.of("stream.publish").Encode(payload)
	if err != nil {
		return Published{}, err
	}
	return do(ctx, s.handle, "stream.publish", readPublished, topic, encoded, named(options))
}

// PublishBatch publishes 1 to 1,000 events in order, all or none.
//
// Errors: as Publish. If one event is refused, the whole batch is.
//
// Options:
//   - [ExpectLast]: only if the last event has this number; 0 means that there is no event.
//   - [IfExists]: only if the stream exists.
func (s *Stream[T]) PublishBatch(ctx context.Context, messages []Message[T], options ...PublishCondition) ([]Published, error) {
	encoded, err := s.pack(messages)
	if err != nil {
		return nil, err
	}
	return do(ctx, s.handle, "stream.publish_batch", all(readPublished), encoded, named(options))
}

// Request publishes an event and waits for a reply to it. A consumer sends the reply with Reply.
//
// Errors: as Publish; [ErrInvalid] for a timeout below 1 ms or over 100 years; [ErrTimeout] if no reply came in time,
// and [ErrClosed] if the stream was closed meanwhile: a consumer may still work on the request then.
// Cost: two round trips, and the time of the consumer.
func (s *Stream[T]) Request(ctx context.Context, topic string, payload T, timeout time.Duration) (T, error) {
	encoded, err := s.of("stream.request").Encode(payload)
	if err != nil {
		return *new(T), err
	}
	reply, err := do(ctx, s.handle, "stream.request", readReply, topic, encoded, record{}.with("timeout", timeout))
	if err != nil {
		return *new(T), err
	}
	return s.of("stream.request").Decode(reply)
}

// Reply replies to an event that was published by Request. Returns whether the reply could be delivered: on Redis and
// SQLite, whether the client that asked is still connected, even if the request has timed out; in memory, whether the
// call still waits; on Postgres, true unless the call was of this client.
//
// Errors: [ErrInvalid] if the event is not a request, or for a payload over max_value.
// Cost: one round trip.
func (s *Stream[T]) Reply(ctx context.Context, event Item[T], payload T) (bool, error) {
	encoded, err := s.of("stream.reply").Encode(payload)
	if err != nil {
		return false, err
	}
	return do(ctx, s.handle, "stream.reply", (*answer).flag, listed(event.Headers), encoded)
}

// Remove removes an event: readers and groups that have not read it yet will not get it. Returns whether it was there.
// Its number is not used again.
//
// Errors: [ErrInvalid] for a bad id.
// Cost: three round trips.
func (s *Stream[T]) Remove(ctx context.Context, id EventID) (bool, error) {
	return do(ctx, s.handle, "stream.remove", (*answer).flag, string(id))
}

// Destroy deletes the stream with its events and groups; returns whether it existed. Readers and sinks get an item that
// says so. They stay open, and continue when the next publish or sink creates the stream again.
// Cost: three round trips, and one for each 500 groups after the first 500.
func (s *Stream[T]) Destroy(ctx context.Context) (bool, error) {
	return do(ctx, s.handle, "stream.destroy", (*answer).flag)
}

// DeleteGroup deletes a consumer group, also the events that it has not acknowledged; returns whether it existed. An
// open sink creates the group again, behind the last event that it has taken.
// Cost: two round trips.
func (s *Stream[T]) DeleteGroup(ctx context.Context, group string) (bool, error) {
	return do(ctx, s.handle, "stream.delete_group", (*answer).flag, group)
}

// Disband is the deprecated name of DeleteGroup.
//
// Deprecated: use DeleteGroup.
func (s *Stream[T]) Disband(ctx context.Context, group string) (bool, error) {
	return do(ctx, s.handle, "stream.disband", (*answer).flag, group)
}

// PublishStatement returns the statement that publishes an event in a Postgres transaction of your own. The event is
// appended when that commits, also to a stream that is full, and not at all if it rolls back.
//
// Errors: [ErrInvalid] as for Publish, for ExpectLast and IfExists, and on other engines; [ErrClosed].
// Cost: none; the statement inserts one row.
//
// Options:
//   - [Key]: the ordering key, up to 1 KiB. A group with Order by key gets the events of one key one after the other.
//     Default: none.
//   - [Header]: names and values that are sent with the payload, up to 16 KiB.
//   - [DedupID]: an id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
//     remembered for at least two minutes, unless a million newer ones come.
//   - [Delay]: how long to wait before the event is published, up to 365 days. Default: no delay.
//   - [ExpectLast]: only if the last event has this number; 0 means that there is no event.
//   - [IfExists]: only if the stream exists.
func (s *Stream[T]) PublishStatement(topic string, payload T, options ...PublishOption) (Statement, error) {
	encoded, err := s.of("stream.publish_statement").Encode(payload)
	if err != nil {
		return Statement{}, err
	}
	return do(context.Background(), s.handle, "stream.publish_statement", readStatement, topic, encoded, named(options))
}

// Reader opens a reader. It gets every event from its start on, in order, each once.
//
// Errors: [ErrInvalid] for a bad start, pattern or speed; [ErrNotFound] if the reader is to start after an event, and
// the stream was deleted since then.
// Cost: one round trip to open, one for each 500 past events, none for new ones.
//
// Options:
//   - [FromFirst], [FromEnd], [FromBehind], [FromTime], [FromLast]: where to start. Default: with events that are published
//     from now on.
//   - [Topics]: patterns of the topics to read. * matches one level, > all that follow. Default: all topics.
//   - [Replay]: replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast
//     as possible.
func (s *Stream[T]) Reader(ctx context.Context, options ...ReaderOption) (*Reader[T], error) {
	read := func(a *answer) *Reader[T] { return &Reader[T]{coded[T]{newHandle(a.handle(), s.name()), s.codec}} }
	return do(ctx, s.handle, "stream.reader", read, named(options))
}

// Sink joins a consumer group, and creates it if it does not exist. Each event goes to one consumer of the group, until
// it is acknowledged. The options From, Lease, MaxInFlight and Prefetch are those of this consumer. All others belong
// to the group: its first consumer sets them, and later ones leave them out or give the same. They may add Backoff,
// MaxDeliver and DeadLetter; other changes need EditGroup.
//
// Errors: [ErrInvalid] for a bad name or option, or if the group has other options; [ErrNotFound] as for Reader.
// Consistency: a new group gets every event that is published after this returns.
// Cost: two round trips.
//
// Options:
//   - [FromFirst], [FromEnd], [FromBehind], [FromTime], [FromLast]: where a new group starts. Default: with events that are
//     published from now on.
//   - [Topics]: patterns of the topics to read. * matches one level, > all that follow. Default: all topics.
//   - [InOrder]: which events come in order: None (the default), the events of one Key, or all of them (Total).
//   - [Partitions]: for an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one
//     consumer at a time. Default: 64.
//   - [AckWait]: how long a consumer may take to acknowledge an event; then it is delivered again. Default: 30 s.
//   - [Backoff]: the pauses before the second, third … delivery of an event; the last one is used for all that follow.
//     Default: no pause.
//   - [MaxDeliver]: how often an event is delivered at most; then it is a dead letter. Default: no limit.
//   - [DeadLetter]: the name of the stream that gets the dead letters, with the reason in the header "ponos-reason", and
//     the last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened without
//     a scope, that is the scope with its own name. Default: they are dropped.
//   - [MaxInFlight]: how many events may be delivered and not acknowledged at the same time. Default: 1,000.
//   - [Prefetch]: how many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256.
//   - [ConsumerLease]: how long this consumer keeps its events without a heartbeat, from 1 s to 5 min. Default: 5 s.
//   - [IfStreamExists]: joins only if the stream exists, and never creates it again. Otherwise the error is [ErrNotFound].
func (s *Stream[T]) Sink(ctx context.Context, group string, options ...SinkOption) (*Sink[T], error) {
	read := func(a *answer) *Sink[T] { return &Sink[T]{coded[T]{newHandle(a.handle(), group), s.codec}} }
	return do(ctx, s.handle, "stream.sink", read, group, named(options))
}

// Info returns the length, the size and the settings of the stream, and the state of its groups; nothing if it does not
// exist.
func (s *Stream[T]) Info(ctx context.Context) (*StreamInfo, error) {
	return do(ctx, s.handle, "stream.info", maybe(readStreamInfo))
}

// Release ends this handle: its readers end, and its sinks leave their groups. Other handles of the stream go on, and
// the stream itself stays at the engine. A second call does nothing.
// The error is always nil.
func (s *Stream[T]) Release() error { return tell(context.Background(), s.handle, "stream.release") }

// Close ends all handles of the stream in this client, each as Release does. It warns if that ends a reader or sink of
// another handle. A second call does nothing.
// The error is always nil.
func (s *Stream[T]) Close() error { return tell(context.Background(), s.handle, "stream.close") }

// StoredCodec returns the name of the codec that the stream has. With Inspect it may be another than it was opened
// with.
func (s *Stream[T]) StoredCodec() string {
	return local(s.handle, "stream.stored_codec", (*answer).text)
}

// Events reads a page of up to Max events or about 16 MiB, without waiting for new ones. The next page starts behind
// the last event, and is empty at the end.
//
// Errors: as Reader; [ErrInvalid] unless Max is from 1 to 10,000.
// Cost: a few round trips, and one for each 200 events.
func (s *Stream[T]) Events(ctx context.Context, start Choice, max int) ([]StoredEvent, error) {
	return do(ctx, s.handle, "stream.events", all(readStoredEvent), chosen(start), max)
}

// Group returns the options, the position and the consumers of a group, and why its events wait.
//
// Errors: [ErrNotFound] if there is no such group.
// Cost: three round trips.
func (s *Stream[T]) Group(ctx context.Context, group string) (GroupDetails, error) {
	return do(ctx, s.handle, "stream.group", readGroupDetails, group)
}

// History returns the numbers of a group over the last day, oldest first: one sample a minute for the last hour, and
// four an hour before that. Its consumers store them, so there are none of a time without consumers, or in which
// nothing changed.
//
// Errors: [ErrNotFound] if there is no such group.
// Cost: two round trips.
func (s *Stream[T]) History(ctx context.Context, group string) ([]GroupSample, error) {
	return do(ctx, s.handle, "stream.history", all(readGroupSample), group)
}

// PreviewSeek says how many events Seek would drop, and how many it would deliver again. It changes nothing.
//
// Errors: [ErrNotFound] if there is no such group.
// Cost: a few round trips.
func (s *Stream[T]) PreviewSeek(ctx context.Context, group string, start Choice) (SeekPreview, error) {
	return do(ctx, s.handle, "stream.preview_seek", readSeekPreview, group, chosen(start))
}

// Pending lists the oldest Max events that a group has taken and not settled.
//
// Errors: [ErrNotFound] if there is no such group; [ErrInvalid] unless Max is from 1 to 10,000.
// Cost: two round trips, and one for each run of neighbouring events.
func (s *Stream[T]) Pending(ctx context.Context, group string, max int) ([]PendingEvent, error) {
	return do(ctx, s.handle, "stream.pending", all(readPendingEvent), group, max)
}

// Why says why a group, or one event in it, waits, and what would end the wait.
//
// Errors: [ErrNotFound] if there is no such group or event.
// Cost: as Pending.
func (s *Stream[T]) Why(ctx context.Context, group string, options WhyOptions) (Why, error) {
	return do(ctx, s.handle, "stream.why", readWhy, group, options.record())
}

// EditGroup changes options of a group, also for its running consumers. One that still asks for the old options may
// join, and gets the new ones.
//
// Errors: [ErrNotFound] if there is no such group; [ErrInvalid] for a bad option.
// Cost: three round trips.
func (s *Stream[T]) EditGroup(ctx context.Context, group string, options GroupOptions) error {
	return tell(ctx, s.handle, "stream.edit_group", group, options.record())
}

// Pause stops the delivery to a group until it is resumed. Handlers that run go on.
//
// Errors: [ErrNotFound] if there is no such group.
func (s *Stream[T]) Pause(ctx context.Context, group string) error {
	return tell(ctx, s.handle, "stream.pause", group)
}

// Resume lets a paused group go on.
//
// Errors: [ErrNotFound] if there is no such group.
func (s *Stream[T]) Resume(ctx context.Context, group string) error {
	return tell(ctx, s.handle, "stream.resume", group)
}

// Seek moves a group back or forward, as if it were created with this start. Its pending events are dropped, and their
// handlers cancelled.
//
// Errors: [ErrNotFound] if there is no such group.
// Cost: a few round trips.
func (s *Stream[T]) Seek(ctx context.Context, group string, start Choice) error {
	return tell(ctx, s.handle, "stream.seek", group, chosen(start))
}

// Skip settles a pending event for one group, without a dead letter; returns whether it was pending. Its handler is
// cancelled.
//
// Errors: [ErrNotFound] if there is no such group.
// Cost: three round trips.
func (s *Stream[T]) Skip(ctx context.Context, group string, id EventID) (bool, error) {
	return do(ctx, s.handle, "stream.skip", (*answer).flag, group, string(id))
}

// Redrive delivers the dead letters of a group to that group again, with their old ids and a new count of deliveries.
//
// Errors: [ErrNotFound] if there is no such group; [ErrInvalid] if it has no DeadLetter; [ErrConflict] if events are
// trimmed meanwhile.
// Consistency: at least once, if a failed call is repeated.
// Cost: it reads the dead-letter stream, and takes up to three round trips for each letter.
func (s *Stream[T]) Redrive(ctx context.Context, group string, options RedriveOptions) (Redriven, error) {
	return do(ctx, s.handle, "stream.redrive", readRedriven, group, options.record())
}

// Purge trims all events, and returns how many they were. Groups and delayed events stay. Readers and groups get a gap
// for the events that they had not fetched.
func (s *Stream[T]) Purge(ctx context.Context) (int, error) {
	return do(ctx, s.handle, "stream.purge", (*answer).int)
}

// ID returns the id of its task.
func (j *Job[T]) ID() string {
	return local(j.handle, "job.id", (*answer).text)
}

// Kind returns its kind.
func (j *Job[T]) Kind() string {
	return local(j.handle, "job.kind", (*answer).text)
}

// Name returns its kind, under the name that an Invocation of a command has for it.
func (j *Job[T]) Name() string {
	return local(j.handle, "job.name", (*answer).text)
}

// Payload returns its payload.
func (j *Job[T]) Payload() (T, error) {
	reply, err := do(context.Background(), j.handle, "job.payload", readReply)
	if err != nil {
		return *new(T), err
	}
	return j.of("job.payload").Decode(reply)
}

// Version returns the version of its payload.
func (j *Job[T]) Version() int {
	return local(j.handle, "job.version", (*answer).int)
}

// Remembers returns whether this run or an earlier one has a checkpoint of this name that is done.
func (j *Job[T]) Remembers(name string) bool {
	return local(j.handle, "job.remembers", (*answer).flag, name)
}

// Recall returns the value that Remember or Once has stored under this name.
//
// Errors: [ErrNotFound] if there is none.
func (j *Job[T]) Recall(name string) (T, error) {
	reply, err := do(context.Background(), j.handle, "job.recall", readReply, name)
	if err != nil {
		return *new(T), err
	}
	return j.of("job.recall").decodeStored(name, reply)
}

// Key returns its key; empty if it has none.
func (j *Job[T]) Key() string {
	return local(j.handle, "job.key", (*answer).text)
}

// Tenant returns its tenant; empty if it has none.
func (j *Job[T]) Tenant() string {
	return local(j.handle, "job.tenant", (*answer).text)
}

// Attempt returns the number of this attempt, from 1: one more than the number of failures.
func (j *Job[T]) Attempt() int {
	return local(j.handle, "job.attempt", (*answer).int)
}

// BatchSucceeded returns how many tasks of the batch succeeded, if this task was added to run after them.
func (j *Job[T]) BatchSucceeded() uint64 {
	return local(j.handle, "job.batch_succeeded", (*answer).u64)
}

// BatchFailed returns how many tasks of the batch failed or were cancelled, if this task was added to run after them.
func (j *Job[T]) BatchFailed() uint64 {
	return local(j.handle, "job.batch_failed", (*answer).u64)
}

// Fence returns a fencing token: a number that is higher for each later run in the pool. Send it with writes to other
// systems. If they keep the highest one for each task or key, they can refuse writes of a worker that has lost the
// task.
func (j *Job[T]) Fence() uint64 {
	return local(j.handle, "job.fence", (*answer).u64)
}

// Headers returns the headers that its task was added with, sorted by name.
func (j *Job[T]) Headers() []HeaderField {
	return local(j.handle, "job.headers", all(readHeader))
}

// Header returns the header of this name as text; empty if there is none.
func (j *Job[T]) Header(name string) string {
	return local(j.handle, "job.header", (*answer).text, name)
}

// TimeLeft returns the time until its TimeLimit ends, if it has one.
func (j *Job[T]) TimeLeft() (time.Duration, bool) {
	if left := local(j.handle, "job.time_left", maybe((*answer).duration)); left != nil {
		return *left, true
	}
	return 0, false
}

// StopReason returns why its handler should stop, if it should: the worker closes and it may finish ("draining"), the
// task was cancelled or its grace is over ("cancelled"), its time limit has ended ("deadline"), or the worker has lost
// it or it is suspended ("fenced").
//
// It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an effect that must
// not be repeated.
func (j *Job[T]) StopReason() StopReason {
	return local(j.handle, "job.stop_reason", word[StopReason])
}

// Results returns the results of the tasks that it came After, or of its batch, in their order. There is nothing in the
// place of a task that has failed, was cancelled or has returned nothing.
//
// Errors: [ErrFenced] if another worker has the task by now: stop; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip.
func (j *Job[T]) Results(ctx context.Context) ([]*T, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	replies, err := do(ordered, j.handle, "job.results", all(readReply))
	if err != nil {
		return nil, err
	}
	return convert(replies, func(reply []byte) (*T, error) {
		if reply == nil {
			return nil, nil
		}
		value, err := j.of("job.results").Decode(reply)
		return &value, err
	})
}

// Progress reports the progress of the task; Info and WatchProgress of the task show it. A replay does not report it
// again.
//
// Errors: [ErrFenced] if another worker has the task by now: stop; [ErrInvalid] above max_value; [ErrClosed],
// [ErrTimeout], [ErrUnavailable].
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) Progress(ctx context.Context, text string) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.progress", text)
}

// ReportReady reports that a resident has started well, which WaitReady of its task waits for. One that calls Receive
// need not call this.
//
// Errors: [ErrInvalid] for a task that is no resident; [ErrFenced] if another worker has it by now: stop.
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) ReportReady(ctx context.Context) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.report_ready")
}

// Log adds a line to the log of the task, which Logs of the task and its page in the dashboard show. A line is cut
// after 2,000 bytes. A replay does not add it again.
//
// Errors: [ErrFenced] if another worker has the task by now: stop.
// Consistency: the line is sent at once, and is stored before the task ends. A crash loses at most the last line.
// Cost: one write; the call waits only for earlier lines.
func (j *Job[T]) Log(ctx context.Context, text string) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.log", text)
}

// Enqueue adds a child task to the same pool, unless another worker has this task by now, and returns its id. It has
// the same tenant, if the options name none.
//
// Errors: [ErrFenced] if another worker has the task by now: stop; those of the pool's Enqueue.
// Consistency: when this returns, the child is stored. A replay gets the same id, and adds nothing. A retry adds those
// children again that no checkpoint has followed: give each a TaskID to get it once.
// Cost: one round trip.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (j *Job[T]) Enqueue(ctx context.Context, kind string, payload T, options ...TaskOption) (string, error) {
	add := func(ctx context.Context, options []TaskOption) (string, error) {
		encoded, err := j.of("job.enqueue").Encode(payload)
		if err != nil {
			return "", err
		}
		ordered := j.handle.inOrder(ctx)
		defer ordered.end()
		return do(ordered, j.handle, "job.enqueue", (*answer).text, kind, encoded, named(options))
	}
	return addThrough(ctx, j.middleware(), EnqueueRequest[T]{kind, []T{payload}, options}, add)
}

// Remember stores the result of a finished part of the task, so that a retry can skip that part: see Remembers and
// Recall. Once does all three.
//
// Errors: as Progress.
// Consistency: it is kept until the task is done. If the worker dies before this returns, the part may run again.
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) Remember(ctx context.Context, name string, result T) error {
	encoded, err := j.of("job.remember").Encode(result)
	if err != nil {
		return err
	}
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.remember", name, originOf(ctx), encoded)
}

// Receive waits for the next message to a resident, and returns whether there is one. If not, the resident ends here,
// and its handler returns.
//
// Messages come in order. Several that wait are handed out one after the other, and count together: the answers and the
// kept state are stored with them, in one atomic step, when the handler asks for more. If the handler fails before
// that, its next run gets them again.
//
// Errors: [ErrInvalid] for a task that was not started by Dispatch; [ErrFenced] if another worker has the resident by
// now: that one gets the messages.
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) Receive(ctx context.Context) (bool, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.receive", (*answer).flag)
}

// DoneWith ends the task with this result, together with a step on maps and streams: all is stored, or nothing. What
// the handler returns after that changes nothing.
//
// So the effects of a task are exact, however often it runs. The pool and all maps and streams of the step have to be
// in one scope.
//
// Errors: [ErrFenced] if another worker has the task by now; [ErrConflict] if a condition of the step does not hold;
// [ErrInvalid] if a part of the step is not in the scope of the pool; the errors of its parts. Then nothing was stored,
// and the task continues.
// Cost: one round trip.
func (j *Job[T]) DoneWith(ctx context.Context, result T, step *Step) error {
	encoded, err := j.of("job.done_with").Encode(result)
	if err != nil {
		return err
	}
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return step.tell(ordered, j.handle, "job.done_with", encoded)
}

// AckWith ends the messages that the resident has received so far, together with a step on maps and streams: the kept
// state, the answers and the step are stored, or nothing.
//
// Errors: as DoneWith. After an error, Receive returns the messages again.
func (j *Job[T]) AckWith(ctx context.Context, step *Step) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return step.tell(ordered, j.handle, "job.ack_with")
}

// Message returns the payload of the last message to the resident.
func (j *Job[T]) Message() (T, error) {
	reply, err := do(context.Background(), j.handle, "job.message", readReply)
	if err != nil {
		return *new(T), err
	}
	return j.of("job.message").Decode(reply)
}

// Asks returns whether the last message is a request, which the resident has to Answer.
func (j *Job[T]) Asks() bool {
	return local(j.handle, "job.asks", (*answer).flag)
}

// Answer answers the last message, if it was a request. The caller gets the answer when the handler receives the next
// message.
func (j *Job[T]) Answer(payload T) error {
	encoded, err := j.of("job.answer").Encode(payload)
	if err != nil {
		return err
	}
	return tell(context.Background(), j.handle, "job.answer", encoded)
}

// Keep keeps the state of the resident, together with the last message. Its next run gets it, on whatever worker.
func (j *Job[T]) Keep(state T) error {
	encoded, err := j.of("job.keep").Encode(state)
	if err != nil {
		return err
	}
	return tell(context.Background(), j.handle, "job.keep", encoded)
}

// Kept returns the state that the resident has kept last, also in an earlier run; nothing if there is none.
func (j *Job[T]) Kept() (T, error) {
	reply, err := do(context.Background(), j.handle, "job.kept", readReply)
	if err != nil || reply == nil {
		return *new(T), err
	}
	return j.of("job.kept").Decode(reply)
}

// GiveUp makes the task a dead letter with this reason when the handler returns or fails: it is not retried.
func (j *Job[T]) GiveUp(reason string) error {
	return tell(context.Background(), j.handle, "job.give_up", reason)
}

// Decline says that this worker cannot run the task, for example because a newer program has written its payload. When
// the handler returns or fails, the task goes to another worker without using a retry. If all have declined it, the
// attempt fails with this reason.
//
// A handler that fails because the payload cannot be decoded declines its task without this call.
func (j *Job[T]) Decline(reason string) error {
	return tell(context.Background(), j.handle, "job.decline", reason)
}

// Postpone runs the task again after this time, when the handler has returned. This does not count as a retry.
func (j *Job[T]) Postpone(pause time.Duration) error {
	return tell(context.Background(), j.handle, "job.postpone", pause)
}

// LeaveOpen leaves the task open when the handler returns, and returns a token. Any program can then end the task with
// this token, by Complete or Fail of the pool. If that does not happen within this time, the task is retried.
func (j *Job[T]) LeaveOpen(within time.Duration) string {
	return local(j.handle, "job.leave_open", (*answer).text, within)
}

// Sleep waits for this time, counted from the first run that gets here. Unless that is short, the task is suspended:
// its handler is stopped, it holds no worker, and afterwards the handler is called again from its top.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) Sleep(ctx context.Context, name string, time time.Duration) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.endOutcome()
	return waitUntil(ordered, j.handle, "job.sleep", name, originOf(ctx), time)
}

// Wait waits for the Signal of this name and returns its value; nothing if the timeout is over first. The signal may
// have come earlier. Meanwhile the task is suspended, as in Sleep.
// Consistency: all runs get the same outcome.
// Cost: one round trip, and one more for a time-out.
func (j *Job[T]) Wait(ctx context.Context, name string, options SignalOptions) (T, bool, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.endOutcome()
	reply, err := waitFor(ordered, j.handle, "job.wait", readReply, name, originOf(ctx), options.record())
	if err != nil || reply == nil {
		return *new(T), false, err
	}
	value, err := j.of("job.wait").decodeStored(name, reply)
	return value, true, err
}

// First waits until one of several checkpoints has its outcome, and returns the name of that; empty text if the timeout
// is over first. They are signals, or children of Start. The call that waits for that checkpoint then returns its value
// at once.
// Consistency: all runs get the same name.
// Cost: three round trips; none if it is stored.
func (j *Job[T]) First(ctx context.Context, name string, among []string, options SignalOptions) (string, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.endOutcome()
	return waitFor(ordered, j.handle, "job.first", (*answer).text, name, originOf(ctx), listed(among), options.record())
}

// Start adds a child task, once for all runs, and returns its id. It has the tenant, the priority and the headers of
// this task, unless the options name them. A child that no other task waits for is cancelled when this task is done or
// cancelled, unless it is Detached.
//
// Errors: those of the pool's Enqueue, where each run gets a [ErrConflict] again; [ErrInvalid] for a child with the key
// of this task.
// Cost: one round trip; none if it is stored.
//
// Options:
//   - [TaskID]: its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
//     a random id.
//   - [Key]: tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
//     key's worker. Default: none.
//   - [AtOnce]: how many tasks of its key may run at the same time. Default: 1.
//   - [Tenant]: the tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
//   - [Priority]: the priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
//     waiting. Default: 0, or for the child of a durable function that of its parent.
//   - [Delay]: how long to wait before it may start. Default: no delay.
//   - [NotBefore]: the earliest time at which it may start. With a Delay, the later of both counts. Default: now.
//   - [Expires]: after this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
//     a running handler: see TimeLimit. Default: no limit.
//   - [TimeLimit]: how long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the
//     handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or no limit.
//   - [Retries]: how often it is retried after a failure. Default: as its kind says, or 5.
//   - [RetryAfter]: the pause after the first failure, and the shortest one. It doubles with each failure, up to
//     RetryAfterMax, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
//   - [Unique]: a unique name: until this task has ended, another task of its tenant with the same name is refused.
//     Default: none.
//   - [UniqueUntilStart]: its Unique name is free again as soon as it starts. Default: when it has ended.
//   - [UniqueFor]: how long its Unique name stays taken from now on, whether the task has ended or not. Default: until it
//     has ended.
//   - [Debounce]: how long it waits for another task of its kind with its Unique name. That one is not refused: it replaces
//     the payload and the options, and the wait begins again. Default: it does not wait.
//   - [DebounceMax]: how long Debounce may delay it in all. Default: no limit.
//   - [Park]: it is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
//     Default: it becomes a dead letter, and they continue.
//   - [AtVersion]: the version of its payload. It waits for a worker that runs this version: see Versions. Default: 0.
//   - [WaitForRoom]: how long the call waits if a limit of Waiting tasks is reached, before it fails. Callers that wait are
//     not served in order. Default: it fails at once.
//   - [After]: the ids of tasks that have to be done first. Its handler gets their Results. Default: none.
//   - [Moving]: it matters only for residents: a running task never moves because workers join or leave.
//   - [AnyWorker]: its Key only orders it, and any worker with room may run it. Default: it runs on the key's worker.
//   - [Header]: names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
//     Default: none.
//   - [KeepResult]: whether its result is kept. If not, Result waits for its end and returns nothing. Default: as its kind
//     says, or yes.
//   - [RetryAfterMax]: the longest pause after a failure. The two pauses are one setting: a task that names one gets
//     neither from its kind. Default: 5 min, or RetryAfter if that is longer.
//   - [Detached]: as a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
//   - [ReuseID]: its TaskID is free again when the task that has it has ended. That one is then deleted, also if it is a
//     dead letter. Only Enqueue takes this. Default: the id is taken for as long as its task is kept.
func (j *Job[T]) Start(ctx context.Context, name string, kind string, payload T, options ...TaskOption) (string, error) {
	add := func(ctx context.Context, options []TaskOption) (string, error) {
		encoded, err := j.of("job.start").Encode(payload)
		if err != nil {
			return "", err
		}
		ordered := j.handle.inOrder(ctx)
		defer ordered.end()
		return do(ordered, j.handle, "job.start", (*answer).text, name, originOf(ctx), kind, encoded, named(options))
	}
	return addThrough(ctx, j.middleware(), EnqueueRequest[T]{kind, []T{payload}, options}, add)
}

// OnceWith does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it counts
// exactly once, however often the task runs. The pool and all maps and streams of the step have to be in one scope.
//
// Errors: [ErrConflict] if a condition of the step does not hold: each run gets that.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) OnceWith(ctx context.Context, name string, step *Step) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return step.tell(ordered, j.handle, "job.once_with", name, originOf(ctx))
}

// TokenOf returns a text that is the same for this name in all runs of this task, and for no other. Give it to another
// system as the idempotency key of a request inside Once. It has up to 32 ASCII characters.
func (j *Job[T]) TokenOf(name string) string {
	return local(j.handle, "job.token_of", (*answer).text, name)
}

// Again begins the task again when the handler has returned, with this payload and without checkpoints. It keeps its
// id, its key, its options, and the signals that it has not taken. In a Workflow it ends the run at once, as a
// suspension does.
func (j *Job[T]) Again(payload T) error {
	encoded, err := j.of("job.again").Encode(payload)
	if err != nil {
		return err
	}
	return tell(context.Background(), j.handle, "job.again", encoded)
}

// Output adds a chunk of text to the output of the task, which WatchOutput of the task reads in any program. If its
// step or its attempt does not succeed, readers are told to discard it. A replay does not write it again.
//
// Errors: [ErrLimited] above 4 MiB, where each chunk counts 8 bytes and the name of its step too; [ErrInvalid] for a
// resident.
// Consistency: it is stored before the next checkpoint, and before the task ends.
// Cost: it does not wait. The chunks of 100 ms share one write.
func (j *Job[T]) Output(ctx context.Context, text string) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.output", originOf(ctx), text)
}

// Publish stores a value under a name, in the place of the last one. Published of the task reads it in any program, for
// as long as the task is kept. A replay does not set it back.
//
// Errors: [ErrLimited] if all values and their names have over 64 KiB.
// Cost: one round trip, which sends all values of the task.
func (j *Job[T]) Publish(ctx context.Context, name string, value T) error {
	encoded, err := j.of("job.publish").Encode(value)
	if err != nil {
		return err
	}
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.publish", name, originOf(ctx), encoded)
}

// Spend takes an estimate from a budget of the pool, and returns a receipt for Settle. Call it just before the request
// that it pays for; in a durable function, inside the step.
//
// If the budget is used up, the handler is stopped as in a suspension. The task goes back to its place in the queue,
// and uses no retry. If the next run would repeat an earlier spend or another step, the call waits instead.
//
// Errors: [ErrNotFound] for an unknown budget; [ErrInvalid] for an estimate above its rate.
// Consistency: each call counts once, and a replay does not count. An estimate that is never settled stays spent.
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) Spend(ctx context.Context, budget string, estimate int) (string, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.spend", (*answer).text, originOf(ctx), budget, estimate)
}

// Settle replaces the estimate of a Spend with its true cost. What that frees goes to the tasks that wait.
//
// Errors: [ErrInvalid] for a text that is no receipt.
// Consistency: only the first call for a receipt counts. A later step of its task may make it, unless the worker has
// died in between. If the engine cannot be reached, the estimate stays, with a warning.
// Cost: one round trip, which concurrent calls share.
func (j *Job[T]) Settle(ctx context.Context, receipt string, cost int) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.settle", receipt, cost)
}

// HoldKind keeps all tasks of its kind queued for this time, as the header "Retry-After" asks. The call does not
// return: the handler is stopped as in a suspension, once its other steps have ended. The task goes back to its place
// in the queue, and uses no retry. Resume of the pool ends a hold early.
//
// Errors: [ErrInvalid] for a resident, or for over 366 days.
// Cost: one round trip.
func (j *Job[T]) HoldKind(ctx context.Context, time time.Duration) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.hold_kind", originOf(ctx), time)
}

// HoldTenant keeps all tasks of its tenant queued for this time, as HoldKind does.
func (j *Job[T]) HoldTenant(ctx context.Context, time time.Duration) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.hold_tenant", originOf(ctx), time)
}

// NextMessage waits for the next message in the mailbox of this name, and returns it; nothing if the timeout is over
// first. Meanwhile the task is suspended, as in Sleep.
//
// Errors: as Sleep.
// Consistency: all runs get the same messages and time-outs.
// Cost: a checkpoint, and another for a timeout.
func (j *Job[T]) NextMessage(ctx context.Context, name string, options SignalOptions) (T, bool, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.endOutcome()
	reply, err := waitFor(ordered, j.handle, "job.next_message", readReply, name, originOf(ctx), options.record())
	if err != nil || reply == nil {
		return *new(T), false, err
	}
	value, err := j.of("job.next_message").decodeStored(name, reply)
	return value, true, err
}

// IsNew returns whether this task takes the new way at a change of the code. That is false if an earlier run has
// already gone past this place without asking. The answer is stored, so it is the same in all later runs. If it is
// true, a workflow diverges on code that lacks this call, such as the old code in a rolling deploy: see AssumeNew.
//
// Errors: [ErrInvalid] if another call has this name; as Sleep.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) IsNew(ctx context.Context, name string) (bool, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.is_new", (*answer).flag, name)
}

// AssumeNew takes the place of IsNew once the old way is removed from the code. Keep it while tasks that have called
// IsNew are unfinished.
//
// Errors: as IsNew.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) AssumeNew(ctx context.Context, name string) error {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return tell(ordered, j.handle, "job.assume_new", name)
}

// Now returns the time at which the first run got here, by the engine's clock.
//
// Errors: as Sleep.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) Now(ctx context.Context, name string) (time.Time, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.now", (*answer).time, name)
}

// Uuid returns a UUID that is the same in all runs. It follows from TokenOf, so it is no secret.
//
// Errors: as Sleep.
// Cost: one round trip; none if it is stored.
func (j *Job[T]) Uuid(ctx context.Context, name string) (string, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.uuid", (*answer).text, name)
}

// DeadLetter returns the dead letter for which OnDead has added this task, as it was at its death.
//
// Errors: [ErrInvalid] for any other task; [ErrFenced] if this run is over.
// Cost: two round trips.
func (j *Job[T]) DeadLetter(ctx context.Context) (TaskInfo, error) {
	ordered := j.handle.inOrder(ctx)
	defer ordered.end()
	return do(ordered, j.handle, "job.dead_letter", readTaskInfo)
}

// AnswerTo answers the last message of this mailbox, if its sender has asked. Otherwise it does nothing.
//
// Errors: [ErrInvalid] above max_value, and before the first message of that mailbox.
func (j *Job[T]) AnswerTo(name string, answer T) error {
	encoded, err := j.of("job.answer_to").Encode(answer)
	if err != nil {
		return err
	}
	return tell(context.Background(), j.handle, "job.answer_to", name, encoded)
}

// CancelCause why a task that Compensates ends, once a call has failed for that reason: "cancelled" or "expired".
// Otherwise it is empty.
func (j *Job[T]) CancelCause() string {
	return local(j.handle, "job.cancel_cause", (*answer).text)
}

// Rename says that the step, sleep or child Name was called Earlier before. A task that has a checkpoint with the
// earlier name goes on with that, and TokenOf stays the same. Call it before both, and keep it while tasks with the
// earlier name are unfinished.
//
// Errors: [ErrInvalid] if this run has used Name already.
func (j *Job[T]) Rename(earlier string, name string) error {
	return tell(context.Background(), j.handle, "job.rename", earlier, name)
}

// Messages yields the messages to a resident, until it has to end here: see [Job.Receive].
//
// Errors: [ErrInvalid] with a message that the codec cannot read: the loop goes on if it is not left; those of
// [Job.Receive]: the loop ends.
func (j *Job[T]) Messages(ctx context.Context) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for {
			more, err := j.Receive(ctx)
			if err != nil {
				yield(*new(T), err)
			}
			if !more || !yield(j.Message()) {
				return
			}
		}
	}
}

// Once calls a function and stores its result as a checkpoint. Each later run of the task gets the stored result, and
// does not call it. The result may be empty.
//
// Errors: those of the function. If the handler fails with one, the next attempt calls the function again. If it goes
// on, later runs get a copy of the error, with its class, its text and its simple fields. [ErrInvalid] if its result
// cannot be stored: then it is not; [ErrSuspended] and [ErrFenced] if this run is over: pass these on.
// Consistency: if the worker dies before the result is stored, the function is called again: see TokenOf. A name that
// is used twice gives the first result, and a warning.
// Cost: one round trip, which concurrent calls share; none if it is stored.
//
// This method takes the type of the pool. The function [Once] takes any type.
func (j *Job[T]) Once(ctx context.Context, name string, run func() (T, error)) (T, error) {
	return Once(ctx, j, name, func(context.Context) (T, error) { return run() })
}

// Running returns how many tasks it is running.
func (w *Worker) Running() int {
	return local(w.handle, "worker.running", (*answer).int)
}

// Enqueue does [Pool.Enqueue] for this kind. The task has the type of the result: for its payload, use [Pool.Task].
func (k TaskKind[P, R]) Enqueue(ctx context.Context, pool *Pool[any], payload P, options ...TaskOption) (*Task[R], error) {
	task, err := pool.Enqueue(ctx, k.Name, payload, options...)
	if err != nil {
		return nil, err
	}
	return &Task[R]{codedAsJSON[R](task)}, nil
}

// Dispatch does [Pool.Dispatch] for this kind. The task has the type of the result: for its payload, use [Pool.Task].
func (k TaskKind[P, R]) Dispatch(ctx context.Context, pool *Pool[any], key string, payload P, options ...DispatchOption) (*Task[R], error) {
	task, err := pool.Dispatch(ctx, k.Name, key, payload, options...)
	if err != nil {
		return nil, err
	}
	return &Task[R]{codedAsJSON[R](task)}, nil
}

// EnqueueAndNotify does [Pool.EnqueueAndNotify] for this kind. The task has the type of the result: for its payload, use [Pool.Task].
func (k TaskKind[P, R]) EnqueueAndNotify(ctx context.Context, pool *Pool[any], payload P, name string, message any, options ...TaskOption) (*Task[R], error) {
	task, err := pool.EnqueueAndNotify(ctx, k.Name, payload, name, message, options...)
	if err != nil {
		return nil, err
	}
	return &Task[R]{codedAsJSON[R](task)}, nil
}

// Map opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty; the first write
// creates it. If this client opens the same name again, it gets another handle of the same local copy.
//
// Errors: [ErrInvalid] for a bad name (empty, over 200 bytes, with control characters or braces), if the map has
// another codec; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Consistency: the map shows at least every write that had returned in any process.
// Cost: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500 to 1,000 on
// "memory://"), plus its key and value (twice on "memory://").
//
// Options:
//   - [Ordered]: keeps the keys sorted in a second index. Then Prefix and Range do not have to search all keys, but each
//     change takes about 3 µs longer.
//   - [WatchQueue]: how many events may wait for a slow watcher. After that, waiting events of the same key are merged.
//     Default: 4,096.
//   - [TTL]: the time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys.
//     Default: the stored one, or none.
//   - [SlidingTTL]: a time to live of the whole map that each write renews. Default: the stored one, or none.
//   - [Persist]: removes the time to live of the whole map.
//   - [RisingRevisions]: whenever this handle creates the map, the first revision comes from the clock, and is not 1. So
//     revisions never repeat or fall after a Destroy, an expiry or a loss of the map. Give it in each program that writes.
func (o opener) Map(ctx context.Context, name string, options ...MapOption) (*Map, error) {
	codec, given := o.opening(named(options))
	read := func(a *answer) *Map { return newMap(coded[[]byte]{newHandle(a.handle(), name), codec}) }
	return do(ctx, o.client, "client.map", read, name, codec.Name(), given)
}

// MapOf opens a map with a codec, as [Client.Map], in a client or a scope; the codec's name is the map's.
func MapOf[T any](ctx context.Context, in Opener, name string, codec Codec[T], options ...MapOption) (*TypedMap[T], error) {
	m, err := in.Map(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &TypedMap[T]{Map: m, writes: writes[T]{coded[T]{m.reads.handle, codec}}}, nil
}

// Name is the map's name.
func (m *Map) Name() string { return m.name() }

// Codec is the name of the map's codec.
func (m *Map) Codec() string { return m.codec.Name() }

// Multistore is keys with several values, which the peers of a ring keep together.
//
// A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps both values
// until a program replaces them with one. In other stores, one of the two writes would win. A key can also be a set:
// Add and Remove change one value, whatever others do meanwhile.
//
// No write needs the others to agree. So with Answers of 1, both sides of a split network take writes, and nothing of
// them is lost when it heals.
//
// T is what a codec makes of the payloads: [MultistoreOf] opens a multistore with one, [Ring.Multistore] one of bytes.
type Multistore[T any] struct{ coded[T] }

// Multistore opens a store of this name whose keys can have several values. It has nothing in common with a Store of
// the same name.
//
// Errors: [ErrInvalid] for a bad name (empty, over 200 bytes, with control characters or braces).
// Cost: none.
//
// Options:
//   - [Answers]: how many peers have to answer each call that says nothing else. Default: most of those that keep the key.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Copies]: on how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores
//     of one name with different numbers have no keys in common.
func (r *Ring) Multistore(ctx context.Context, name string, options ...StoreOption) (*Multistore[[]byte], error) {
	codec, given := opener{r.handle, nil}.opening(named(options))
	read := func(a *answer) *Multistore[[]byte] {
		return &Multistore[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}}
	}
	return do(ctx, opener{r.handle, nil}.client, "ring.multistore", read, name, codec.Name(), given)
}

// MultistoreOf opens a multistore with a codec, as [Ring.Multistore]; the codec's name is the multistore's.
func MultistoreOf[T any](ctx context.Context, in *Ring, name string, codec Codec[T], options ...StoreOption) (*Multistore[T], error) {
	m, err := in.Multistore(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &Multistore[T]{coded[T]{m.handle, codec}}, nil
}

// Name is the multistore's name.
func (m *Multistore[T]) Name() string { return m.name() }

// Codec is the name of the multistore's codec.
func (m *Multistore[T]) Codec() string { return m.codec.Name() }

// String tells the multistore's name and codec.
func (m *Multistore[T]) String() string {
	return fmt.Sprintf("ponos.Multistore(%q, %s)", m.Name(), m.Codec())
}

// Pool is a worker pool. Programs add tasks to it, and workers, in the same or in other programs, run them.
//
// An accepted task runs until it has ended, as long as there is a worker with a handler for its kind. Two workers never
// own a task at the same time: a worker that cannot reach the engine stops its handlers before others take over. After
// a failure, or the death of its worker, a handler starts again (at least once), but only the result of one run counts.
//
// T is what a codec makes of the payloads: [PoolOf] opens a pool with one, [Client.Pool] one of bytes.
type Pool[T any] struct{ coded[T] }

// Pool opens a worker pool, and creates it if it does not exist. If one client opens a name twice, it gets another
// handle of it.
//
// Errors: [ErrInvalid] for a bad name (as for streams), another codec than the pool has, or other options than it was
// created with; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips.
//
// Options:
//   - [Slots]: into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default:
//     the stored number, or 1,024.
//   - [Lease]: how long a worker keeps its tasks without a heartbeat. Default: the stored time, or 5 s.
//   - [Inspect]: it is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and
//     also by a user who may only read.
//   - [Parts]: into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the stored
//     number, or 1.
//   - [SpreadTenants]: a pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no
//     tenant. That is for a tenant that is too large for one shard.
func (o opener) Pool(ctx context.Context, name string, options ...PoolOption) (*Pool[[]byte], error) {
	codec, given := o.opening(named(options))
	read := func(a *answer) *Pool[[]byte] { return &Pool[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}} }
	return do(ctx, o.client, "client.pool", read, name, codec.Name(), given)
}

// PoolOf opens a pool with a codec, as [Client.Pool], in a client or a scope; the codec's name is the pool's.
func PoolOf[T any](ctx context.Context, in Opener, name string, codec Codec[T], options ...PoolOption) (*Pool[T], error) {
	p, err := in.Pool(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &Pool[T]{coded[T]{p.handle, codec}}, nil
}

// Name is the pool's name.
func (p *Pool[T]) Name() string { return p.name() }

// Codec is the name of the pool's codec.
func (p *Pool[T]) Codec() string { return p.codec.Name() }

// String tells the pool's name and codec.
func (p *Pool[T]) String() string { return fmt.Sprintf("ponos.Pool(%q, %s)", p.Name(), p.Codec()) }

// Task is a task of a pool.
type Task[T any] struct{ coded[T] }

// Ring is this process as a peer of a ring. Each key is kept on several peers, and any peer takes any call. Peers can
// come, go and die while the ring works: the others make new copies.
type Ring struct{ *handle }

// Store is keys and values that the peers of a ring keep together.
//
// A write returns when most of the peers that keep the key have it, and a read asks as many. So each read shows the
// last write that had returned in any process, and a write survives as long as one peer that has it does.
//
// T is what a codec makes of the payloads: [StoreOf] opens a store with one, [Ring.Store] one of bytes.
type Store[T any] struct{ coded[T] }

// Store opens a store of this name: a part of the ring's keys with names of its own.
//
// Errors: [ErrInvalid] for a bad name (empty, over 200 bytes, with control characters or braces).
// Cost: none.
//
// Options:
//   - [Answers]: how many peers have to answer each call that says nothing else. Default: most of those that keep the key.
//   - [Level]: how many peers have to answer, as a word in place of Answers: One, Quorum or All.
//   - [Copies]: on how many peers each key of a store is kept, up to the "copies" of the ring, which is the default. Stores
//     of one name with different numbers have no keys in common.
func (r *Ring) Store(ctx context.Context, name string, options ...StoreOption) (*Store[[]byte], error) {
	codec, given := opener{r.handle, nil}.opening(named(options))
	read := func(a *answer) *Store[[]byte] {
		return &Store[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}}
	}
	return do(ctx, opener{r.handle, nil}.client, "ring.store", read, name, codec.Name(), given)
}

// StoreOf opens a store with a codec, as [Ring.Store]; the codec's name is the store's.
func StoreOf[T any](ctx context.Context, in *Ring, name string, codec Codec[T], options ...StoreOption) (*Store[T], error) {
	s, err := in.Store(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &Store[T]{coded[T]{s.handle, codec}}, nil
}

// Name is the store's name.
func (s *Store[T]) Name() string { return s.name() }

// Codec is the name of the store's codec.
func (s *Store[T]) Codec() string { return s.codec.Name() }

// String tells the store's name and codec.
func (s *Store[T]) String() string { return fmt.Sprintf("ponos.Store(%q, %s)", s.Name(), s.Codec()) }

// Channel is a named line between the peers of a ring. A message goes to one peer, at most once and in order, and a
// loss is reported as a gap. An announcement is a small value of one peer that all others know, until the peer
// withdraws it or leaves the ring.
//
// T is what a codec makes of the payloads: [ChannelOf] opens a channel with one, [Ring.Channel] one of bytes.
type Channel[T any] struct{ coded[T] }

// Channel opens the channel of this name, for messages between peers and for their announcements. All handles of a peer
// share one inbox.
//
// Errors: [ErrInvalid] for a bad name (empty, over 200 bytes, with control characters or braces); [ErrLimited] for more
// than 1,024 channels; [ErrClosed].
// Cost: none.
func (r *Ring) Channel(ctx context.Context, name string, options ...CodecOption) (*Channel[[]byte], error) {
	codec, given := opener{r.handle, nil}.opening(named(options))
	read := func(a *answer) *Channel[[]byte] {
		return &Channel[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}}
	}
	return do(ctx, opener{r.handle, nil}.client, "ring.channel", read, name, codec.Name(), given)
}

// ChannelOf opens a channel with a codec, as [Ring.Channel]; the codec's name is the channel's.
func ChannelOf[T any](ctx context.Context, in *Ring, name string, codec Codec[T], options ...CodecOption) (*Channel[T], error) {
	c, err := in.Channel(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &Channel[T]{coded[T]{c.handle, codec}}, nil
}

// Name is the channel's name.
func (c *Channel[T]) Name() string { return c.name() }

// Codec is the name of the channel's codec.
func (c *Channel[T]) Codec() string { return c.codec.Name() }

// String tells the channel's name and codec.
func (c *Channel[T]) String() string {
	return fmt.Sprintf("ponos.Channel(%q, %s)", c.Name(), c.Codec())
}

// Limiter is a rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at an
// even rate. A peer that joins or leaves lets nothing extra through.
type Limiter struct{ *handle }

// PubSub is a namespace of topics on a ring. A message goes only to the peers that have a subscriber for it, and is not
// stored.
//
// T is what a codec makes of the payloads: [PubSubOf] opens a pubsub with one, [Ring.PubSub] one of bytes.
type PubSub[T any] struct{ coded[T] }

// PubSub opens publish and subscribe under this name, which is a namespace of topics.
//
// Errors: [ErrInvalid] for a bad name; [ErrTimeout] if a new peer does not learn the subscriptions in time;
// [ErrClosed].
// Cost: a round trip to all peers, the first time.
func (r *Ring) PubSub(ctx context.Context, name string, options ...CodecOption) (*PubSub[[]byte], error) {
	codec, given := opener{r.handle, nil}.opening(named(options))
	read := func(a *answer) *PubSub[[]byte] {
		return &PubSub[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}}
	}
	return do(ctx, opener{r.handle, nil}.client, "ring.pubsub", read, name, codec.Name(), given)
}

// PubSubOf opens a pubsub with a codec, as [Ring.PubSub]; the codec's name is the pubsub's.
func PubSubOf[T any](ctx context.Context, in *Ring, name string, codec Codec[T], options ...CodecOption) (*PubSub[T], error) {
	p, err := in.PubSub(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &PubSub[T]{coded[T]{p.handle, codec}}, nil
}

// Name is the pubsub's name.
func (p *PubSub[T]) Name() string { return p.name() }

// Codec is the name of the pubsub's codec.
func (p *PubSub[T]) Codec() string { return p.codec.Name() }

// String tells the pubsub's name and codec.
func (p *PubSub[T]) String() string { return fmt.Sprintf("ponos.PubSub(%q, %s)", p.Name(), p.Codec()) }

// Subscription is a subscriber's queue of messages and gaps. A payload that the codec cannot read is an error of that
// message alone. It ends when it is closed, or its peer has ended.
type Subscription[T any] struct{ coded[T] }

// Command is a call of a command with the state of its key, as a handler of Define gets it. Its changes are stored when
// the handler returns, and dropped if it fails.
type Command[T any] struct{ coded[T] }

// Serving is a group whose events go to a handler, until this is closed.
type Serving struct{ *handling }

// Sink is a consumer of a group. The consumers of a group share the events of a stream. Acknowledge each event, or give
// it back. Gaps and deletions, as a reader gets them, need no answer.
//
// The AckWait of an event begins when the program gets it, not when it is prefetched. Closing the sink gives all events
// that are not acknowledged to other consumers at once. If the engine cannot be reached for most of its Lease, the sink
// delivers nothing: by then other consumers may have its events.
//
// Errors: [ErrFenced] if the event does not belong to this consumer any more, because it was acknowledged before, or
// not in time; [ErrConflict] while an earlier answer to it is on its way; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: one round trip; concurrent calls share it.
type Sink[T any] struct{ coded[T] }

// Stream is a stream: a log of events that any number of readers and consumer groups can read.
//
// Errors: [ErrInvalid] for a bad topic, key or size, [ErrClosed], [ErrTimeout], [ErrUnavailable], [ErrLimited] if the
// stream is full.
// Cost: one round trip; concurrent calls share it.
//
// T is what a codec makes of the payloads: [StreamOf] opens a stream with one, [Client.Stream] one of bytes.
type Stream[T any] struct{ coded[T] }

// Stream opens a stream. The first publish or the first sink creates it. If this client opens the same name again, it
// gets another handle of it. The limits and the time to live that are given are stored with the stream, and hold for
// all programs. Those that are left out stay as they are.
//
// Errors: [ErrInvalid] for a bad name (empty, over 200 bytes, with control characters or braces), if the stream has
// another codec; [ErrClosed], [ErrTimeout], [ErrUnavailable].
// Cost: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest events.
//
// Options:
//   - [MaxLen]: how many events the stream keeps. Default: the stored limit, or 1,000,000.
//   - [MaxBytes]: how many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
//   - [MaxAge]: how long events are kept; 0 means for ever. Older ones are not delivered, and are reported as a gap. But a
//     group gets all that it has not acknowledged, unless WhenBehind is Skip. Default: the stored limit, or for ever.
//   - [WhenBehind]: what happens if the stream is full and a group has not acknowledged the oldest events. Keep (the
//     default) keeps them, up to four times the limits; then a publish fails with [ErrLimited]. Skip removes them, and the
//     group gets a gap. Reject keeps them, and a publish fails with [ErrLimited] at once.
//   - [Inspect]: it is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and
//     also by a user who may only read.
//   - [TTL]: the time to live of the whole stream, from its creation on. After it, the stream is destroyed with its events
//     and groups. Default: the stored one, or none.
//   - [SlidingTTL]: a time to live of the whole stream that each publish renews. Default: the stored one, or none.
//   - [Persist]: removes the time to live of the whole stream.
//   - [Parts]: divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an event
//     decides its part, and order holds within a key. Another number than the stored one is refused. Default: the stored
//     number, or 1.
//   - [StoreLimits]: stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is
//     lower than the stream's waits until this handle publishes, unless the stream has parts or these options name a time
//     to live.
func (o opener) Stream(ctx context.Context, name string, options ...StreamOption) (*Stream[[]byte], error) {
	codec, given := o.opening(named(options))
	read := func(a *answer) *Stream[[]byte] {
		return &Stream[[]byte]{coded[[]byte]{newHandle(a.handle(), name), codec}}
	}
	return do(ctx, o.client, "client.stream", read, name, codec.Name(), given)
}

// StreamOf opens a stream with a codec, as [Client.Stream], in a client or a scope; the codec's name is the stream's.
func StreamOf[T any](ctx context.Context, in Opener, name string, codec Codec[T], options ...StreamOption) (*Stream[T], error) {
	s, err := in.Stream(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)
	if err != nil {
		return nil, err
	}
	return &Stream[T]{coded[T]{s.handle, codec}}, nil
}

// Name is the stream's name.
func (s *Stream[T]) Name() string { return s.name() }

// Codec is the name of the stream's codec.
func (s *Stream[T]) Codec() string { return s.codec.Name() }

// String tells the stream's name and codec.
func (s *Stream[T]) String() string { return fmt.Sprintf("ponos.Stream(%q, %s)", s.Name(), s.Codec()) }

// Reader is every event of a stream from its start on, in order, each once.
//
// Besides events, a reader returns two other items. A gap says that events were trimmed before they could be read. A
// deletion says that the stream was deleted; what follows belongs to the new stream of that name. If the engine cannot
// be reached, the reader waits. It ends when the stream or the reader is closed.
type Reader[T any] struct{ coded[T] }

// Job is a task that a handler runs. Its writes are refused if another worker has the task by then.
type Job[T any] struct{ coded[T] }

// Worker is a worker of a pool in this program.
type Worker struct{ *handling }

// Opener opens objects by name: a [Client], or a [Scope] of one.
type Opener interface {
	// Map opens a map: see [Client.Map].
	Map(ctx context.Context, name string, options ...MapOption) (*Map, error)
	// Pool opens a pool: see [Client.Pool].
	Pool(ctx context.Context, name string, options ...PoolOption) (*Pool[[]byte], error)
	// Stream opens a stream: see [Client.Stream].
	Stream(ctx context.Context, name string, options ...StreamOption) (*Stream[[]byte], error)
}

// CodecOption is an option of all that is opened by name.
type CodecOption interface {
	MapOption
	PoolOption
	StoreOption
	StreamOption
}

// Open opens a client of the engine that the URL names. "memory://name" keeps the data in this process; it lasts until
// the last client of that name is closed, or dropped with all its maps and streams. "sqlite://ponos.db" is a file that
// the processes of one machine share. "postgres://user:password@host:5432/database" is read as libpq reads it.
// "redis://user:password@host:6379/0" is a Redis server; use "rediss://" for TLS, and "unix:///run/redis.sock?db=0" for
// a socket. The address of any node of a Redis Cluster opens the cluster; "redis+sentinel://host1,host2/name" follows
// the primary that sentinels name.
//
// The URL can have parameters after "?": "timeout" (of each call, such as "5s"), "max_value" (in bytes) and "log_len";
// for SQLite also "sync" and "create"; for Postgres also "schema", "migrate" and "listen_url"; for Redis also "prefix"
// and "connect_timeout"; for "rediss" also "ca", "cert" and "key"; for memory and Postgres also "clock=test", see
// Advance. User, password and parameters can be given as options instead. With "confirm=replica" a write returns when a
// replica has it.
//
// Errors: [ErrInvalid] for a bad URL, an unknown parameter or a refused login; [ErrUnavailable] or [ErrTimeout] if the
// engine does not answer in time.
// Cost: two connections to a primary, however many maps and streams are opened.
func Open(ctx context.Context, url string) (*Client, error) { return OpenWith(ctx, url, OpenOptions{}) }

// OpenWith is as [Open], with options.
func OpenWith(ctx context.Context, url string, o OpenOptions) (*Client, error) {
	start()
	read := func(a *answer) *Client {
		return &Client{opener{newHandle(a.handle(), ""), nil}, strings.SplitN(url, ":", 2)[0]}
	}
	return do(ctx, &nothing, "open", read, url, o.record())
}

// JoinRing makes this process a peer of a ring. "ring://127.0.0.1:7400/name" says where the peer listens, and the name
// of the ring. Give all peers the same list of Peers: the ring begins when more than half of them are there.
//
// A peer without a list begins a ring alone, unless others contact it within two seconds that know its ring: so the
// first peer can be restarted as it was started. At port 0 it does not wait. If two rings of one name meet, they become
// one: the ring that began first takes in the peers of the other, with all that they have. Of a key that both have, the
// later "set" counts; what an "incr" or a condition has created in the later ring does not replace what the other one
// has.
//
// The list can also have "dns:peers.example:7400" for all addresses of a host name, "srv:_ring._tcp.peers.example" for
// the hosts and ports of a service by its SRV records ("…@10.0.0.1:8600" names a name server that knows them, such as
// Consul's), and "file:/etc/peers" for a file with an address in each line; they are looked up every two seconds. Then
// "min_members" in the URL says how many peers begin the ring: more than half of all.
//
// With a registry in the list, the ring also replaces dead members by itself: "k8s:app=shop" for the pods with these
// labels, "etcd:10.0.0.9:2379" or "zk:10.0.0.9:2181". The guide has their logins, and the parameters "lost" and
// "evict".
//
// The URL can have parameters after "?": "peers=10.0.0.5:7400,10.0.0.6:7400", "min_members", "secret", "old_secret",
// "advertise", "copies" (on how many peers each key is kept, default 3), "partitions", "id" (the name of this peer, if
// its address can change), "zone", "weight", "timeout", "join_timeout", "leave_timeout", "max_value" and "max_memory"
// (about how much the keys of this peer may take before writes are refused, such as "512MB"). With "ca", "cert" and
// "key" (PEM files) connections are encrypted, and each peer shows a certificate that the authority "ca" has signed.
//
// Errors: [ErrInvalid] for a bad URL or file of peers, or if the address is in use; [ErrUnavailable] if the peer is not
// in a ring after 30 seconds: the message says who was not there, or why it has refused.
// Consistency: when this returns, the peer is a member and takes calls; it gets the keys that it has to keep later: see
// Ready of its status.
// Cost: a connection to and from each peer.
func JoinRing(ctx context.Context, url string) (*Ring, error) {
	return JoinRingWith(ctx, url, JoinOptions{})
}

// JoinRingWith is as [JoinRing], with options.
func JoinRingWith(ctx context.Context, url string, o JoinOptions) (*Ring, error) {
	start()
	read := func(a *answer) *Ring { return &Ring{newHandle(a.handle(), "")} }
	return do(ctx, &nothing, "join_ring", read, url, o.record())
}

// ConnectRing connects to a ring as a client, which holds no data and does not listen. It is no member: nothing moves
// when it comes or goes. "ring://10.0.0.5:7400/name" names any member and the ring; Peers may name more, or take its
// place: "ring:///name?peers=k8s:app=shop". It needs the secret or the certificates of the ring.
//
// Errors: [ErrInvalid] for a bad URL; [ErrUnavailable] if no ring is found within 30 seconds, unless it has
// StartWhenDown.
// Consistency: its calls are as those of a peer.
// Cost: a connection to each member.
func ConnectRing(ctx context.Context, url string) (*Ring, error) {
	return ConnectRingWith(ctx, url, JoinOptions{})
}

// ConnectRingWith is as [ConnectRing], with options.
func ConnectRingWith(ctx context.Context, url string, o JoinOptions) (*Ring, error) {
	start()
	read := func(a *answer) *Ring { return &Ring{newHandle(a.handle(), "")} }
	return do(ctx, &nothing, "connect_ring", read, url, o.record())
}

// MergedReader is several streams, read as one. Events are ordered by time, then by the number of the stream; events of
// one stream always keep their order. Gaps and deletions come at their place in the stream. It ends when all streams
// are closed, or when this reader is.
type MergedReader[T any] struct {
	*handle
	codecs []coder[T]
}

// Merge reads several streams as one, ordered by time. The streams may belong to several clients, and each has its own
// codec.
//
// An event waits until all other streams have shown a later one, but at most MaxWait. An event that comes too late for
// its place is delivered at once, and marked as Late.
//
// Errors: [ErrInvalid] for no streams or a bad MaxWait; otherwise as Reader.
// Consistency: the order is that of the engine's clock; with several engines, each event has the time of its own
// engine.
// Cost: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait in memory.
//
// Options:
//   - [FromFirst], [FromEnd], [FromBehind], [FromTime], [FromLast]: where to start. Default: with events that are published
//     from now on.
//   - [Topics]: patterns of the topics to read. * matches one level, > all that follow. Default: all topics.
//   - [Replay]: replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as fast
//     as possible.
//   - [MaxWait]: how long an event may wait for earlier events of the other streams. Default: 50 ms.
func Merge[T any](ctx context.Context, streams []*Stream[T], options ...MergeOption) (*MergedReader[T], error) {
	var on list
	var codecs []coder[T]
	for _, stream := range streams {
		on.add(stream.handle)
		codecs = append(codecs, stream.of("merged.next"))
	}
	defer runtime.KeepAlive(streams) // the core knows them by number only
	read := func(a *answer) *MergedReader[T] { return &MergedReader[T]{newHandle(a.handle(), ""), codecs} }
	return do(ctx, &nothing, "stream.merge", read, on, named(options))
}

// Events yields each event as it comes. It ends when this is closed or its peer has ended; or, with an error that
// [errors.Is] the context's, when ctx is done. Leaving the loop loses nothing: the next loop goes on behind the last
// event that was yielded.
//
// Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left.
func (s *Subscription[T]) Events(ctx context.Context) iter.Seq2[TopicEvent[T], error] {
	return each(s.Batches(ctx, 1))
}

func (s *Subscription[T]) item(a *answer) TopicEvent[T] {
	return s.of("subscription.next").readTopicEvent(a)
}

// Batches is as Events, and yields all that is at hand at once, at most max: the fast way for many. A batch is never
// empty, and the caller's: all of it counts as given. What the codec says is in the items' Err.
//
// Errors: also [ErrInvalid] if max is below 1.
func (s *Subscription[T]) Batches(ctx context.Context, max int) iter.Seq2[[]TopicEvent[T], error] {
	return batches(ctx, s.handle, "subscription.next", max, all(s.item))
}

// Close unsubscribes. Unread messages go to the other members of its queue group, or are dropped. A second call does
// nothing. Loops that wait end. The error is always nil.
func (s *Subscription[T]) Close() error {
	return tell(context.Background(), s.handle, "subscription.close")
}

// Events yields what comes next, as it comes: events, and gaps and deletions as news. It waits while there is nothing,
// or while the engine is out of reach. It ends when this or what it reads is closed; or, with an error that [errors.Is]
// the context's, when ctx is done.
//
// An item is taken when the loop gets it, not before. So leaving the loop, by break, by a panic or because ctx is done,
// loses nothing: the next loop goes on behind the last item that was yielded.
//
// Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left;
// [ErrInternal], [ErrInvalid] without an event if the engine holds what is not ours: the loop ends. Cost: no round trip
// for new events.
func (s *Sink[T]) Events(ctx context.Context) iter.Seq2[Delivery[T], error] {
	return each(s.Batches(ctx, 1))
}

func (s *Sink[T]) item(a *answer) Delivery[T] {
	delivery := readDelivery(a, s.of("sink.next"))
	delivery.from = s.handle
	return delivery
}

// Batches is as Events, and yields all that is at hand at once, at most max: the fast way for many. A batch is never
// empty, and the caller's: all of it counts as given. What the codec says is in the items' Err.
//
// Errors: also [ErrInvalid] if max is below 1.
func (s *Sink[T]) Batches(ctx context.Context, max int) iter.Seq2[[]Delivery[T], error] {
	return feed(ctx, s.handle, "sink.next", max, s.item)
}

// Close leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged go to
// other consumers at once. A second call does nothing.
//
// Errors: [ErrTimeout] or [ErrUnavailable] if the engine cannot be reached; then others get the events after its Lease.
// Loops that wait end.
func (s *Sink[T]) Close() error { return tell(context.Background(), s.handle, "sink.close") }

// Events yields what comes next, as it comes: events, and gaps and deletions as news. It waits while there is nothing,
// or while the engine is out of reach. It ends when this or what it reads is closed; or, with an error that [errors.Is]
// the context's, when ctx is done.
//
// An item is taken when the loop gets it, not before. So leaving the loop, by break, by a panic or because ctx is done,
// loses nothing: the next loop goes on behind the last item that was yielded.
//
// Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left;
// [ErrInternal], [ErrInvalid] without an event if the engine holds what is not ours: the loop ends. Cost: no round trip
// for new events.
func (r *Reader[T]) Events(ctx context.Context) iter.Seq2[Item[T], error] {
	return each(r.Batches(ctx, 1))
}

func (r *Reader[T]) item(a *answer) Item[T] {
	return readDelivery(a, r.of("reader.next")).Item
}

// Batches is as Events, and yields all that is at hand at once, at most max: the fast way for many. A batch is never
// empty, and the caller's: all of it counts as given. What the codec says is in the items' Err.
//
// Errors: also [ErrInvalid] if max is below 1.
func (r *Reader[T]) Batches(ctx context.Context, max int) iter.Seq2[[]Item[T], error] {
	return feed(ctx, r.handle, "reader.next", max, r.item)
}

// Position returns the position of the reader. Another reader that starts there continues after the last item that this
// one has returned. In a stream with parts, it has an id for each part.
func (r *Reader[T]) Position() EventID { return local(r.handle, "reader.position", word[EventID]) }

// Close closes the reader. Loops that wait end. The error is always nil.
func (r *Reader[T]) Close() error { return tell(context.Background(), r.handle, "reader.close") }

// Events yields what comes next, as it comes: events, and gaps and deletions as news. It waits while there is nothing,
// or while the engine is out of reach. It ends when this or what it reads is closed; or, with an error that [errors.Is]
// the context's, when ctx is done.
//
// An item is taken when the loop gets it, not before. So leaving the loop, by break, by a panic or because ctx is done,
// loses nothing: the next loop goes on behind the last item that was yielded.
//
// Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left;
// [ErrInternal], [ErrInvalid] without an event if the engine holds what is not ours: the loop ends. Cost: no round trip
// for new events.
func (m *MergedReader[T]) Events(ctx context.Context) iter.Seq2[Merged[T], error] {
	return each(m.Batches(ctx, 1))
}

func (m *MergedReader[T]) item(a *answer) Merged[T] {
	late := a.rest[1]&4 != 0
	of := readDelivery(a, m.codecs...)
	return Merged[T]{of.Item, of.Count, late}
}

// Batches is as Events, and yields all that is at hand at once, at most max: the fast way for many. A batch is never
// empty, and the caller's: all of it counts as given. What the codec says is in the items' Err.
//
// Errors: also [ErrInvalid] if max is below 1.
func (m *MergedReader[T]) Batches(ctx context.Context, max int) iter.Seq2[[]Merged[T], error] {
	return feed(ctx, m.handle, "merged.next", max, m.item)
}

// Close closes the reader. Loops that wait end. The streams stay open. The error is always nil.
func (m *MergedReader[T]) Close() error { return tell(context.Background(), m.handle, "merged.close") }

// Txn is a transaction on the keys of a map: conditions and operations that are done in one atomic step. Nothing
// happens before [Txn.Commit].
//
// If all conditions hold, the operations before Otherwise are done; if not, those after it. Each operation sees the
// results of the ones before it. If one is refused (a limit, a value of the wrong type), nothing of the transaction is
// done.
type Txn struct {
	on     *handle
	parts  [3]list // conditions, and the operations of the two branches
	branch int
}

// Txn begins a transaction.
func (m *Map) Txn() *Txn { return &Txn{on: m.reads.handle, branch: 1} }

// Commit does the first operations if all conditions hold, otherwise the second ones; all in one atomic step.
//
// Errors: [ErrInvalid] if it is empty, has over 1,000 parts, or a part is bad; [ErrConflict] or [ErrInvalid] if an
// operation is refused: then nothing has changed.
// Consistency: all of it has one revision, and no reader sees only a part of it.
func (t *Txn) Commit(ctx context.Context) (TxnDone, error) {
	return do(ctx, t.on, "map.txn", readTxnDone, t.parts[0], t.parts[1], t.parts[2])
}

// Set sets a key, like Set of the map.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
//   - [IfAbsent]: only if the key is absent.
//   - [TTL]: how long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for ever.
func (t *Txn) Set(key string, value []byte, options ...SetOption) *Txn {
	return t.add("set", key, value, named(options))
}

// Delete removes a key, like Delete of the map.
//
// Options:
//   - [IfPresent]: only if the key is present.
//   - [IfRevision]: only if this revision was the last to change the key.
//   - [IfValue]: only if the key has exactly this value.
func (t *Txn) Delete(key string, options ...Condition) *Txn {
	return t.add("delete", key, named(options))
}

// Incr adds to an integer counter.
//
// Options:
//   - [AtLeast]: the smallest result that is allowed. Default: no limit.
//   - [AtMost]: the largest result that is allowed. Default: no limit.
func (t *Txn) Incr(key string, by int64, options ...Bound) *Txn {
	return t.add("incr", key, by, named(options))
}

// IncrFloat adds to a floating-point counter.
//
// Options:
//   - [AtLeast]: the smallest result that is allowed. Default: no limit.
//   - [AtMost]: the largest result that is allowed. Default: no limit.
func (t *Txn) IncrFloat(key string, by float64, options ...Bound) *Txn {
	return t.add("incr_float", key, by, named(options))
}

// ListAppend appends items to a list.
func (t *Txn) ListAppend(key string, items ...[]byte) *Txn {
	return t.add("list_append", key, items)
}

// ListAppendUnique appends only those items that the list does not contain yet.
func (t *Txn) ListAppendUnique(key string, items ...[]byte) *Txn {
	return t.add("list_append_unique", key, items)
}

// ListRemove removes every occurrence of the items from a list.
func (t *Txn) ListRemove(key string, items ...[]byte) *Txn {
	return t.add("list_remove", key, items)
}

// SetAdd adds members to a set.
func (t *Txn) SetAdd(key string, items ...[]byte) *Txn {
	return t.add("set_add", key, items)
}

// SetRemove removes members from a set.
func (t *Txn) SetRemove(key string, items ...[]byte) *Txn {
	return t.add("set_remove", key, items)
}

// Touch gives an entry a new time to live, counted from now, or none.
func (t *Txn) Touch(key string, ttl time.Duration) *Txn {
	return t.add("touch", key, unless(ttl, Forever))
}
