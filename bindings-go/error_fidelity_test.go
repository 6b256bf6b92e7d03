package ponos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"
)

// inWorkflow gives the copy of the error to caught. It returns the task when that has ended or diverged.
func inWorkflow(t *testing.T, thrown error, caught func(error)) TaskInfo {
	ctx := background(t, time.Minute)
	pool := ok(PoolOf(ctx, open(t), "p", JSON[int]()))
	order := func(ctx context.Context, job *Job[int]) (int, error) {
		_, err := OnceRetried(ctx, job, "pay", 0, func(context.Context) (int, error) { return 0, thrown })
		caught(err)
		return Once(ctx, job, "ship", func(context.Context) (int, error) { return 1, nil })
	}
	ok(pool.Work(ctx, map[string]TaskHandler[int]{"order": order}, Defaults("order", Workflow())))
	task := ok(pool.Enqueue(ctx, "order", 0))
	for {
		if info := ok(task.Info(ctx)); info.State == TaskDone || info.State == TaskDiverged {
			return info
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// apiError has the shape of the error of OpenAI's library.
type apiError struct {
	Request  *http.Request
	Response *http.Response
	Body     struct {
		Extra map[string]int
		raw   string
	}
}

func (e *apiError) Error() string {
	return fmt.Sprintf("%s %q: %d %s", e.Request.Method, e.Request.URL, e.Response.StatusCode, e.Body.raw)
}

func limitedRequest() *apiError {
	original := &apiError{Request: ok(http.NewRequest("POST", "https://api.example/chat", nil))}
	original.Request.Header.Set("Authorization", "hunter2")
	original.Response = &http.Response{StatusCode: 429, Header: http.Header{"Retry-After": {"2"}, "Set-Cookie": {"hunter2"}}}
	original.Body.raw = `{"code":"slow_down"}`
	return original
}

func TestACopyHasHarmlessHeadersAndItsText(t *testing.T) {
	told := quiet(t)
	var found *apiError
	info := inWorkflow(t, limitedRequest(), func(err error) { errors.As(err, &found) })
	equal(t, info.State, TaskDone)
	equal(t, fmt.Sprint(found.Response.Header, found.Request.Header), "map[Retry-After:[2]] map[]")
	equal(t, found.Error(), limitedRequest().Error())
	equal(t, strings.Contains(told.String(), "the copy"), false)
}

func TestACopyHasHeadersAboutLimitsOnTokens(t *testing.T) {
	quiet(t)
	original := limitedRequest()
	original.Response.Header = http.Header{"X-Ratelimit-Reset-Tokens": {"6m0.5s"}, "X-Ratelimit-Bypass-Tokens": {"hunter2"}}
	var found *apiError
	inWorkflow(t, original, func(err error) { errors.As(err, &found) })
	equal(t, fmt.Sprint(found.Response.Header), "map[X-Ratelimit-Reset-Tokens:[6m0.5s]]")
}

func TestACopyOfAURLErrorIsATimeout(t *testing.T) {
	quiet(t)
	for _, cause := range []error{context.DeadlineExceeded, os.ErrDeadlineExceeded} {
		original := &url.Error{Op: "Get", URL: "https://api.example/chat", Err: cause}
		var found *url.Error
		var isTimeout bool
		inWorkflow(t, original, func(err error) { isTimeout = errors.As(err, &found) && os.IsTimeout(err) })
		equal(t, isTimeout && found.Timeout(), true)
		equal(t, found.Error(), original.Error())
	}
}

func TestACopyOfAnErrorOfJSONHasItsText(t *testing.T) {
	original := json.Unmarshal([]byte(`"a"`), new(int))
	var found *json.UnmarshalTypeError
	equal(t, errors.As(copyOf(original), &found), true)
	equal(t, found.Error(), original.Error())
}

func TestWhatAnEarlierReleaseHasStoredDoesNotPanic(t *testing.T) {
	told := quiet(t)
	incompleteErrors.Clear()
	var found *apiError
	stored := fmt.Sprintf(`{"go":{"type":%q,"text":"POST","fields":{"Response":{"fields":{"StatusCode":429}}}}}`, qualifiedName(reflect.TypeOf(found)))
	equal(t, errors.As(restoreError(stored, warnOfCopy), &found), true)
	equal(t, strings.Contains(found.Error(), "429"), true)
	equal(t, strings.Contains(told.String(), "differs after errors.As"), true)
}

type lazyError struct{ Describe func() string }

func (e lazyError) Error() string { return e.Describe() }

type probingError struct{ Probe func() bool }

func (e probingError) Error() string { return "slow" }
func (e probingError) Timeout() bool { return e.Probe != nil && e.Probe() }

func TestAWorkflowStopsIfTheMethodsOfACopyFail(t *testing.T) {
	quiet(t)
	info := inWorkflow(t, lazyError{func() string { return "late" }}, func(err error) { errors.As(err, new(lazyError)) })
	equal(t, info.State, TaskDiverged)
	info = inWorkflow(t, probingError{func() bool { return true }}, func(err error) { errors.As(err, new(probingError)) })
	equal(t, info.State, TaskDiverged)
}

func TestATypeThatIsGoneStopsAWorkflowAndWarnsOthers(t *testing.T) {
	told := quiet(t)
	incompleteErrors.Clear()
	name := qualifiedName(reflect.TypeFor[*cardError]())
	ask := func(err error) { errors.As(err, new(*apiError)) }
	equal(t, inWorkflow(t, &storedError{Type: name}, ask).State, TaskDone)
	for _, gone := range []string{name[:len(name)-1], strings.Replace(name, "ponos-go", "earlier", 1)} {
		equal(t, inWorkflow(t, &storedError{Type: gone}, ask).State, TaskDiverged)
		ask(copyOf(&storedError{Type: gone}))
		equal(t, strings.Contains(told.String(), "because its type "+gone+" is gone"), true)
	}
}

// messageOf does what gRPC's FromError does with an error that lacks the method GRPCStatus.
func messageOf(err error) string { return err.Error() }

func TestACopyHasTheMessageOfGRPC(t *testing.T) {
	defer func(usual string) { statusReader = usual }(statusReader)
	statusReader = runtime.FuncForPC(reflect.ValueOf(messageOf).Pointer()).Name()
	original := (&rpcStatus{&protoStatus{Code: 6, Message: "paid"}}).Err()
	equal(t, messageOf(copyOf(original)), "paid")
	equal(t, copyOf(original).Error(), "rpc error: paid")
	equal(t, messageOf(copyOf(fmt.Errorf("pay: %w", original))), "pay: rpc error: paid")
}
