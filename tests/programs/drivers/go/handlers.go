package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
)

// ending says how a handler ends.
type ending chan []reflect.Value

// handler is one of this type: it says that it is called, and ends as a request says.
func handler(by string, kind reflect.Type) reflect.Value {
	return reflect.MakeFunc(kind, func(args []reflect.Value) []reflect.Value {
		ctx, given := args[0].Interface().(context.Context), args[1].Interface()
		end := make(ending, 2)
		name := fmt.Sprintf("%s/%p", by, end)
		objects.Store(name, given)
		objects.Store(name+"/end", end)
		say(record{"called": name, "event": given})
		defer context.AfterFunc(ctx, func() { end.End(nil, "it was canceled") })()
		return (<-end)[2-kind.NumOut():] // that of an event has no result
	})
}

// End ends it with a result, or with a failure.
func (e ending) End(result []byte, failure string) {
	var err error
	if failure != "" {
		err = errors.New(failure)
	}
	e <- []reflect.Value{reflect.ValueOf(result), reflect.ValueOf(&err).Elem()}
}
