package ponos

import (
	"runtime"
	"testing"
	"time"
)

func TestAThreadIsHeldBackOnlyIfItWantsToRunAndHasNotHadItsShare(t *testing.T) {
	ctx := background(t, time.Minute)
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	hasNeverHadItsShare := func(own thread) threadMark { return threadMark{own, time.Hour} }
	for mark := markOf(currentThread()); mark.isHeldBack(); {
		check(t, ctx.Err())
	}
	equal(t, hasNeverHadItsShare(currentThread()).isHeldBack(), true)

	sleeping := make(chan thread)
	go func() {
		runtime.LockOSThread()
		sleeping <- currentThread()
		<-ctx.Done()
	}()
	for mark := hasNeverHadItsShare(<-sleeping); mark.isHeldBack(); {
		check(t, ctx.Err())
	}
}
