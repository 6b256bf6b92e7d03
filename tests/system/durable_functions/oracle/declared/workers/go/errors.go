package main

import (
	"errors"
	"fmt"
	"net/url"
)

// These errors have the shapes that libraries give theirs. A handler reads the code of each from its fields.

type paymentIntent struct {
	LastPaymentError *struct{ DeclineCode string }
}

type cardError struct {
	Intent *paymentIntent `json:"payment_intent"`
}

func (e *cardError) Error() string { return "the card was declined" }

type httpError struct {
	Status int
	Errors []map[string]string
}

func (e httpError) Error() string { return "client error" }

// rpcError shows its code only by a method.
type rpcError struct{ code int }

func (e *rpcError) Error() string { return "the call has failed" }
func (e *rpcError) Code() int     { return e.code }

// Two sentinels with one text.
var (
	errReset   = errors.New("connection lost")
	errTimeout = errors.New("connection lost")
)

func errorOf(family, code string) error {
	switch family {
	case "card":
		intent := &paymentIntent{&struct{ DeclineCode string }{code}}
		return fmt.Errorf("charge: %w", &cardError{intent})
	case "http":
		return errors.Join(errors.New("no answer is cached"), httpError{402, []map[string]string{{"code": code}}})
	case "rpc":
		return &rpcError{map[string]int{"soft": 6, "hard": 10}[code]}
	}
	cause := map[string]error{"soft": errReset, "hard": errTimeout}[code]
	return &url.Error{Op: "Post", URL: "https://shop.example/pay", Err: cause}
}

// describe returns nothing for any other error.
func describe(err error) string {
	var card *cardError
	var http httpError
	var rpc *rpcError
	var network *url.Error
	switch {
	case errors.As(err, &card):
		return "card " + card.Intent.LastPaymentError.DeclineCode
	case errors.As(err, &http) && http.Status == 402:
		return "http " + http.Errors[0]["code"]
	case errors.As(err, &rpc):
		return "rpc " + map[int]string{6: "soft", 10: "hard"}[rpc.Code()]
	case errors.As(err, &network) && errors.Is(err, errReset):
		return "network soft"
	case errors.Is(err, errTimeout):
		return "network hard"
	}
	return ""
}
