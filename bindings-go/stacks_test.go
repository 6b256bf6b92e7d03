package ponos

import (
	"reflect"
	"testing"
	"time"
)

// InLongTier is for the tests whose handlers have to be outside of this package.
var InLongTier = inLongTier

func TestTheCodeOfAFunctionShowsItsTimers(t *testing.T) {
	for _, each := range []struct {
		code       func() any
		makesTimer bool
	}{
		{func() any { return time.After(time.Second) }, true},
		{func() any { return time.NewTimer(time.Second) }, true},
		{func() any { return time.Tick(time.Second) }, true},
		{func() any { return time.NewTicker(time.Second) }, true},
		{func() any { return time.Now() }, false},
	} {
		equal(t, callsTimerConstructor(reflect.ValueOf(each.code).Pointer()), each.makesTimer)
	}
	equal(t, callsTimerConstructor(0), false)
}

func TestACallOfARM64IsDecoded(t *testing.T) {
	code := []byte{0x1f, 0x20, 0x03, 0xd5, 0xfd, 0xff, 0xff, 0x97} // NOP; BL -12
	_, isCall := decodeCall("arm64", code, 0)
	equal(t, isCall, false)
	distance, isCall := decodeCall("arm64", code, 4)
	equal(t, isCall && distance == -8, true)
}
