package ponos

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

func copyOf(err error) error { return restoreError(storeError(err), warnOfCopy) }

type centAmount struct{ cents int }

type errorOrigin struct{ line int }

type privateError struct {
	errorOrigin
	Amount  centAmount
	code    int
	reason  string
	account string
	at      time.Time
	limit   centAmount
	cause   error
	stack   []uintptr
}

func (e privateError) Error() string { return "refused for " + e.account }
func (e privateError) Unwrap() error { return e.cause }

func TestACopyHasPrivateScalars(t *testing.T) {
	told := quiet(t)
	at := time.Unix(7, 0).UTC()
	original := privateError{errorOrigin{3}, centAmount{5}, 6, "paid", "ann", at, centAmount{9}, errDeclined, []uintptr{1}}
	var found privateError
	equal(t, errors.As(copyOf(fmt.Errorf("pay: %w", original)), &found), true)
	equal(t, found.errorOrigin == original.errorOrigin && found.Amount == original.Amount && found.limit == original.limit, true)
	equal(t, found.code == 6 && found.reason == "paid" && found.account == "ann" && found.at.Equal(at), true)
	equal(t, errors.Is(found.cause, errDeclined), true)
	equal(t, told.String(), "")
}

func TestACopyHasTheExitCodeOfAProcess(t *testing.T) {
	told := quiet(t)
	var exit *exec.ExitError
	equal(t, errors.As(copyOf(exec.Command("sh", "-c", "exit 3").Run()), &exit), true)
	equal(t, exit.ExitCode(), 3)
	equal(t, told.String(), "")
}

type clientError struct {
	sync.Mutex
	Status int
	key    string
	tags   []string
	login  struct{ Key string }
}

func (e *clientError) Error() string { return "refused" }

func TestPrivateFieldsThatAreNotStoredCauseOneWarning(t *testing.T) {
	told := quiet(t)
	incompleteErrors.Clear()
	original := &clientError{Status: 402, key: "hunter2", tags: []string{"hunter2"}}
	original.login.Key = "hunter2"
	original.Lock()
	equal(t, strings.Contains(storeError(original), "hunter2"), false)
	equal(t, errors.Is(copyOf(original), &clientError{}), true)
	equal(t, told.String(), "")
	var found *clientError
	for range 2 {
		equal(t, errors.As(copyOf(original), &found) && found.Status == 402 && found.TryLock(), true)
	}
	equal(t, strings.Count(told.String(), `fields="[key tags Key login]"`), 1)
}

type sentinelError struct{ text string }

func (e *sentinelError) Error() string { return e.text }

var errNoUser, errNoCard error = &sentinelError{"not found"}, &sentinelError{"not found"}

func TestSentinelsWithOneTextAreToldApartInOneExecutable(t *testing.T) {
	needsProc(t)
	stored := storeError(fmt.Errorf("pay: %w", errNoCard))
	equal(t, errors.Is(restoreError(stored, warnOfCopy), errNoCard), true)
	equal(t, errors.Is(restoreError(stored, warnOfCopy), errNoUser), false)
	equal(t, errors.Is(copyOf(&sentinelError{"not found"}), errNoUser), false)
	// Another executable has its sentinels elsewhere.
	moved := strings.ReplaceAll(storeError(errNoUser), executableChecksum(), "another")
	equal(t, errors.Is(restoreError(moved, warnOfCopy), errNoCard), true)
}

// rpcStatus and rpcError have the shapes of those of gRPC.
type rpcStatus struct{ message *protoStatus }

func (s *rpcStatus) Err() error { return &rpcError{s} }

type rpcError struct{ status *rpcStatus }

func (e *rpcError) Error() string          { return "rpc error: " + e.status.message.Message }
func (e *rpcError) GRPCStatus() *rpcStatus { return e.status }

func TestACopyHasTheStatusOfGRPC(t *testing.T) {
	told := quiet(t)
	message := protoStatus{6, "paid", []protoDetail{{"type.googleapis.com/google.rpc.ErrorInfo", []byte{1, 2}}}}
	copied := copyOf(fmt.Errorf("pay: %w", (&rpcStatus{&message}).Err()))
	var asked interface{ GRPCStatus() *rpcStatus }
	var typed *rpcError
	equal(t, errors.As(copied, &asked) && errors.As(copied, &typed), true)
	equal(t, fmt.Sprint(*asked.GRPCStatus().message), fmt.Sprint(message))
	equal(t, fmt.Sprint(*typed.status.message), fmt.Sprint(message))
	equal(t, errors.As(copyOf(errDeclined), &asked), false)
	equal(t, told.String(), "")
}
