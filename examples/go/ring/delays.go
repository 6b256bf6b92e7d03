package main

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strconv"
	"strings"

	ponos "github.com/ponos-dev/ponos-go"
)

// longDelay is the number of minutes from which a delay is counted.
const longDelay = 60

// delays counts the long delays of each airport, and publishes the counts.
type delays struct {
	store *ponos.Store[[]byte] // of bytes, because states and payloads have different types
	news  *ponos.PubSub[int]
}

// airport is the state of a key. A restarted peer repeats its last call, so the state has the last flight of each peer.
type airport struct {
	Count int    `json:"count"`
	Last  [4]int `json:"last"`
}

func openDelays(ctx context.Context, ring *ponos.Ring) (d delays, err error) {
	if d.store, err = ring.Store(ctx, "delays"); err != nil {
		return d, err
	}
	handlers := map[string]ponos.CommandHandler[[]byte]{"count": countDelay}
	if _, err = d.store.Define(ctx, handlers, ponos.DefineOptions{}); err != nil {
		return d, err
	}
	d.news, err = ponos.PubSubOf(ctx, ring, "news", ponos.JSON[int]())
	return d, err
}

// countDelay counts a flight for its airport.
func countDelay(_ context.Context, command *ponos.Command[[]byte]) ([]byte, error) {
	var state airport
	kept, found, err := command.State()
	if found {
		err = json.Unmarshal(kept, &state)
	}
	if err != nil {
		return nil, err
	}
	payload, _ := command.Payload() // bytes always decode
	number, err := strconv.Atoi(string(payload))
	if err != nil {
		return nil, err
	}
	if peer := number % len(peers); number > state.Last[peer] {
		state.Count, state.Last[peer] = state.Count+1, number
		if kept, err = json.Marshal(state); err == nil {
			err = command.Keep(kept, ponos.KeepOptions{})
		}
	}
	return []byte(strconv.Itoa(state.Count)), err
}

// report counts a flight if its delay is long, and publishes the count.
func (d delays) report(ctx context.Context, number int, row flight) error {
	if row.delay < longDelay {
		return nil
	}
	result, err := d.store.Apply(ctx, "count", row.origin, []byte(strconv.Itoa(number)), ponos.ApplyOptions{})
	if err != nil {
		return err
	}
	count, err := strconv.Atoi(string(result))
	if err == nil {
		_, err = d.news.Publish(ctx, "delays."+row.origin, count)
	}
	return err
}

func (d delays) stored(ctx context.Context) (map[string]int, error) {
	counts := map[string]int{}
	for entry, err := range d.store.All(ctx) {
		var state airport
		if err == nil {
			err = json.Unmarshal(entry.Value, &state)
		}
		if err != nil {
			return nil, err
		}
		counts[entry.Key] = state.Count
	}
	return counts, nil
}

// follow keeps a board of the delays until it is as wanted. It reads the store at the start, and after each gap.
func (d delays) follow(ctx context.Context, wanted map[string]int) error {
	subscription, err := d.news.Subscribe(ctx, "delays.*", ponos.SubscribeOptions{})
	if err != nil {
		return err
	}
	defer subscription.Close()
	board, err := d.stored(ctx)
	if err != nil || maps.Equal(board, wanted) {
		return err
	}
	for event, err := range subscription.Events(ctx) {
		switch event.Kind {
		case ponos.TopicMessage:
			origin := strings.TrimPrefix(event.Topic, "delays.")
			board[origin] = max(board[origin], event.Payload) // publishers overtake each other
		case ponos.TopicGap:
			board, err = d.stored(ctx)
		}
		if err != nil || maps.Equal(board, wanted) {
			return err
		}
	}
	return errors.New("the subscription has ended")
}

// longDelays counts those of each airport in the file.
func longDelays(rows []flight) map[string]int {
	counts := map[string]int{}
	for _, row := range rows {
		if row.delay >= longDelay {
			counts[row.origin]++
		}
	}
	return counts
}
