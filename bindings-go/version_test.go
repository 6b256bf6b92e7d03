package ponos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestVersionIsThatOfTheWorkspace(t *testing.T) {
	manifest, err := os.ReadFile(filepath.Join(orDefault(os.Getenv("PONOS_ROOT"), ".."), "Cargo.toml"))
	check(t, err)
	if !strings.Contains(string(manifest), "\nversion = \""+Version()+"\"\n") {
		t.Fatalf("Cargo.toml has another version than %q", Version())
	}
}
