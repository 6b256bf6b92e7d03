package ponos

import (
	"bytes"
	"log/slog"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

type guarded struct {
	sync.Mutex
	text bytes.Buffer
}

func (g *guarded) Write(data []byte) (int, error) {
	g.Lock()
	defer g.Unlock()
	return g.text.Write(data)
}

func (g *guarded) String() string {
	g.Lock()
	defer g.Unlock()
	return g.text.String()
}

// ranInOwnProcess runs the test in a new process, and is false only there. It is for tests of all that the default
// logger gets: other tests call SetLogger, and their records may arrive after they have ended.
func ranInOwnProcess(t *testing.T) bool {
	t.Helper()
	if os.Getenv("PONOS_OWN_PROCESS") != "" {
		return false
	}
	child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
	child.Env = append(os.Environ(), "PONOS_OWN_PROCESS=1")
	if output, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return true
}

func TestTheCoreSpeaksToALogger(t *testing.T) {
	var heard guarded
	handler := slog.NewTextHandler(&heard, &slog.HandlerOptions{Level: LevelTrace})
	SetLogger(slog.New(handler), slog.LevelDebug)
	defer SetLogger(nil, 0)
	opened(t)
	becomes(t, "a record arrives", func() bool {
		return strings.Contains(heard.String(), "level=DEBUG") && strings.Contains(heard.String(), "target=ponos")
	})
	SetLogger(slog.New(handler), slog.LevelError)
	before := heard.String()
	opened(t)
	SetLogger(nil, 0)
	opened(t)
	if after := heard.String(); strings.Count(after, "\n") > strings.Count(before, "\n")+1 {
		t.Fatalf("too talkative: %s", after)
	}
}

func TestALossGoesToTheDefaultLogger(t *testing.T) {
	if ranInOwnProcess(t) {
		return
	}
	server := redis(t)
	client := ok(Open(t.Context(), server.url))
	defer client.Close()
	var heard guarded
	slog.SetDefault(slog.New(slog.NewTextHandler(&heard, nil)))
	ok(ok(client.Map(t.Context(), "prices")).Incr(t.Context(), "n", 1))
	same(t, []byte(heard.String()), "")
	admin := ok(net.Dial("tcp", ok(url.Parse(server.url)).Host))
	defer admin.Close()
	ok(admin.Write([]byte("FLUSHALL\r\n")))
	becomes(t, "a warning names the map", func() bool { return strings.Contains(heard.String(), "prices") })
}
