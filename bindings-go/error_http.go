//go:build cgo

package ponos

// The headers and the request within an error. This package does not import net/http, so it knows its types by name.

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
)

// These follow the name of a field. error_detail of bindings-core drops a "Header" and a "Request", and of "headers" it keeps
// those that are harmless.
const (
	headersSuffix = ".headers"
	requestSuffix = ".line"
)

// storedHeaders are the values by their names.
type storedHeaders struct {
	// Fields has the key below which error_detail of bindings-core looks for them.
	Fields map[string][]string `json:"fields"`
}

// requestLine is all that is stored of a request.
type requestLine struct {
	// Method is such as GET.
	Method string `json:"method"`
	// Target is empty unless the text of the error quotes the URL.
	Target quotation `json:"target"`
}

func isHeaders(of reflect.Type) bool {
	return qualifiedName(of) == "net/http.Header" || qualifiedName(of) == "net/textproto.MIMEHeader"
}

func isRequest(of reflect.Type) bool { return qualifiedName(of) == "*net/http.Request" }

func headersOf(field reflect.Value) storedHeaders {
	stored := storedHeaders{make(map[string][]string)}
	for name, values := range field.Seq2() {
		stored.Fields[name.String()] = values.Interface().([]string)
	}
	return stored
}

func restoreHeaders(field reflect.Value, encoded json.RawMessage) {
	var stored storedHeaders
	json.Unmarshal(encoded, &stored)
	field.Set(reflect.ValueOf(stored.Fields))
}

func lineOf(request reflect.Value, text string) requestLine {
	target := fmt.Sprint(request.Elem().FieldByName("URL").Interface())
	return requestLine{request.Elem().FieldByName("Method").String(), quotationOf(target, text)}
}

func restoreRequest(field reflect.Value, encoded json.RawMessage, text string) {
	var line requestLine
	json.Unmarshal(encoded, &line)
	field.Set(reflect.New(field.Type().Elem()))
	field.Elem().FieldByName("Method").SetString(line.Method)
	address := field.Elem().FieldByName("URL")
	address.Set(reflect.New(address.Type().Elem()))
	address.Interface().(encoding.BinaryUnmarshaler).UnmarshalBinary([]byte(line.Target.in(text)))
}
