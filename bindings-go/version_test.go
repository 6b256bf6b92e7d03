package ponos

import (
	"os"
	"strings"
	"testing"
)

func TestVersionIsThatOfTheWorkspace(t *testing.T) {
	manifest, err := os.ReadFile(InRepository("Cargo.toml"))
	check(t, err)
	if !strings.Contains(string(manifest), "\nversion = \""+Version()+"\"\n") {
		t.Fatalf("Cargo.toml has another version than %q", Version())
	}
}
