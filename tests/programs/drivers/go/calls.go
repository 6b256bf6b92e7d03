package main

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"reflect"
	"slices"

	ponos "github.com/ponos-dev/ponos-go"
)

// call names a method, or a function if there is one. What it is on, and the arguments, may be calls themselves.
type call struct {
	Do   string
	On   *json.RawMessage
	Args []json.RawMessage
}

// functions are those that need no object, and those of this driver.
var functions = map[string]any{
	"ConnectRing":           ponos.ConnectRingWith,
	"JoinRing":              ponos.JoinRingWith,
	"Merge":                 ponos.Merge[[]byte],
	"NewStep":               ponos.NewStep,
	"Open":                  ponos.OpenWith,
	"Watch":                 watch,
	"cancel_on_stop bool":   ponos.CancelOnStop,
	"keep_checkpoints bool": ponos.KeepCheckpoints,
	"compensates bool":      ponos.Compensates,
	"on_dead String":        ponos.OnDead,
	"exact_replay bool":     ponos.ExactReplay,
	"together usize":        ponos.Together,
	"gather Duration":       ponos.Gather,
	"filter key":            ponos.Exactly,
	"filter prefix":         ponos.Prefix,
	"part": func(l *ponos.Limiter, key string, cost int) ponos.Take {
		return ponos.Take{Limiter: l, Key: key, Cost: cost}
	},
	"start position": ponos.FromPosition,
	"start revision": ponos.FromRevision,
	"start snapshot": ponos.FromSnapshot,
}

// withOptions are the methods that take the options which a released method lacks.
var withOptions = map[string]string{"Resume": "ResumeForgetting", "ResumeWith": "ResumeWithForgetting", "Join": "JoinWithin", "Call": "CallWithin"}

// withTimeoutApart gives the arguments of CallWithin, which takes the time-out in a struct before the other options.
func withTimeoutApart(args []json.RawMessage) []json.RawMessage {
	last := len(args) - 1
	var given []call
	json.Unmarshal(args[last], &given)
	wait := []byte("{}")
	if at := slices.IndexFunc(given, func(option call) bool { return option.Do == "timeout Duration" }); at >= 0 {
		wait, _ = json.Marshal(record{"Timeout": given[at].Args[0]})
		given = slices.Delete(given, at, at+1)
	}
	others, _ := json.Marshal(given)
	return append(args[:last], wait, others)
}

func (c call) run() []reflect.Value {
	function, args := reflect.ValueOf(cmp.Or(options[c.Do], functions[c.Do])), c.Args
	if !function.IsValid() {
		function = cmp.Or(c.on().MethodByName(withOptions[c.Do]), c.on().MethodByName(c.Do))
	}
	if c.Do == "Call" {
		args = withTimeoutApart(args)
	}
	var given []reflect.Value
	for at := range function.Type().NumIn() {
		if kind := function.Type().In(at); kind == reflect.TypeFor[context.Context]() {
			given = append(given, reflect.ValueOf(ctx))
		} else {
			given = append(given, read(args[0], kind))
			args = args[1:]
		}
	}
	if len(args) > 0 && string(args[0]) != "[]" {
		panic(c.Do + " has no option " + string(args[0]))
	}
	if function.Type().IsVariadic() {
		return function.CallSlice(given)
	}
	return function.Call(given)
}

func (c call) on() reflect.Value { return read(*c.On, reflect.TypeFor[any]()) }

// read gives what JSON stands for, as a value of this type.
func read(given json.RawMessage, kind reflect.Type) reflect.Value {
	var of struct {
		call
		Object, Handler string
	}
	var items []json.RawMessage
	var fields map[string]json.RawMessage
	made := reflect.New(kind)
	switch {
	case json.Unmarshal(given, &of) == nil && of.Do != "":
		if own := of.Do + " of " + kind.Name(); options[own] != nil {
			of.Do = own
		}
		return of.run()[0]
	case of.Object != "":
		found, _ := objects.Load(of.Object)
		return reflect.ValueOf(found)
	case of.Handler != "":
		return handler(of.Handler, kind)
	case json.Unmarshal(given, &items) == nil:
		for _, item := range items {
			made.Elem().Set(reflect.Append(made.Elem(), read(item, kind.Elem())))
		}
	case kind.Kind() == reflect.Map && json.Unmarshal(given, &fields) == nil:
		made.Elem().Set(reflect.MakeMap(kind))
		for name, field := range fields {
			made.Elem().SetMapIndex(reflect.ValueOf(name), read(field, kind.Elem()))
		}
	case json.Unmarshal(given, made.Interface()) != nil:
		panic(string(given) + " is no " + kind.String())
	}
	return made.Elem()
}

// result is what a call gives; nothing if it says that there is none.
func result(made []reflect.Value) (any, error) {
	var err error
	if last := len(made) - 1; last >= 0 && made[last].Type() == reflect.TypeFor[error]() {
		err, _ = made[last].Interface().(error)
		made = made[:last]
	}
	if len(made) == 0 || len(made) == 2 && !made[1].Bool() {
		return nil, err
	}
	if entries, are := made[0].Interface().(iter.Seq2[string, ponos.Entry]); are {
		return maps.Collect(entries), err
	}
	return made[0].Interface(), err
}
