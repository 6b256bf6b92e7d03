//go:build cgo

package ponos

// The status of an error of gRPC. This package does not import gRPC, so it uses the types that an error or a target leads to.

import (
	"encoding/json"
	"reflect"
	"runtime"
	"strings"
)

// statusReader takes the status of an error that has the method GRPCStatus, which a copy cannot have. Of any other error it
// takes the status that errors.As finds, but puts the text of the error in place of its message.
var statusReader = "google.golang.org/grpc/status.FromError"

// isCalledByStatusReader is about the caller of its caller.
func isCalledByStatusReader() bool {
	var callers [1]uintptr
	frame, _ := runtime.CallersFrames(callers[:runtime.Callers(3, callers[:])]).Next()
	return frame.Function == statusReader
}

// storedStatus has the keys that error_detail of bindings-core shortens.
type storedStatus struct {
	// Code is that of gRPC.
	Code int32 `json:"code"`
	// Message is the description.
	Message string `json:"text"`
	// Fields are left out if they are large.
	Fields struct {
		// Details have a type and a value each.
		Details []storedDetail `json:"details,omitempty"`
	} `json:"fields"`
}

// storedDetail is a protoDetail under names that suggest no secret.
type storedDetail struct {
	// Type names the message.
	Type string `json:"type"`
	// Value is the encoded message.
	Value []byte `json:"value"`
}

// protoStatus is the JSON of the message google.rpc.Status.
type protoStatus struct {
	// Code is that of gRPC.
	Code int32 `json:"code"`
	// Message is the description.
	Message string `json:"message"`
	// Details are messages of any type.
	Details []protoDetail `json:"details"`
}

type protoDetail struct {
	// Type names the message.
	Type string `json:"type_url"`
	// Value is the encoded message.
	Value []byte `json:"value"`
}

// isStatusType is whether it has the shape of gRPC's *Status: a struct around one message, which can make an error.
func isStatusType(of reflect.Type) bool {
	if of.Kind() != reflect.Pointer || of.Elem().Kind() != reflect.Struct || of.Elem().NumField() != 1 {
		return false
	}
	return strings.HasSuffix(of.Elem().Name(), "Status") && of.Implements(reflect.TypeFor[interface{ Err() error }]())
}

// statusOfError is nil if the error itself has no status.
func statusOfError(err error) *storedStatus {
	defer func() { recover() }() // of a method that has only the name of gRPC's
	method := reflect.ValueOf(err).MethodByName("GRPCStatus")
	if !method.IsValid() {
		return nil
	}
	status := method.Call(nil)[0]
	if !isStatusType(status.Type()) || status.IsNil() {
		return nil
	}
	var message protoStatus
	encoded, _ := json.Marshal(unlocked(status.Elem().Field(0)).Interface())
	if json.Unmarshal(encoded, &message) != nil {
		return nil
	}
	stored := &storedStatus{Code: message.Code, Message: message.Message}
	for _, detail := range message.Details {
		stored.Fields.Details = append(stored.Fields.Details, storedDetail(detail))
	}
	return stored
}

// restore makes a value of a type of which isStatusType is true.
func (s *storedStatus) restore(statusType reflect.Type) reflect.Value {
	message := protoStatus{Code: s.Code, Message: s.Message}
	for _, detail := range s.Fields.Details {
		message.Details = append(message.Details, protoDetail(detail))
	}
	status := reflect.New(statusType.Elem())
	encoded, _ := json.Marshal(message)
	json.Unmarshal(encoded, unlocked(status.Elem().Field(0)).Addr().Interface())
	return status
}

// fill gives an error of gRPC to an interface with the method GRPCStatus, which is what status.Code asks for.
func (s *storedStatus) fill(place reflect.Value) bool {
	if place.Kind() != reflect.Interface {
		return false
	}
	method, hasMethod := place.Type().MethodByName("GRPCStatus")
	if !hasMethod || method.Type.NumOut() != 1 || !isStatusType(method.Type.Out(0)) {
		return false
	}
	err := s.restore(method.Type.Out(0)).Interface().(interface{ Err() error }).Err()
	if err == nil || !reflect.TypeOf(err).AssignableTo(place.Type()) {
		return false
	}
	place.Set(reflect.ValueOf(err))
	return true
}
