"""Go: the program in tools/release/api/go lists the package's declarations, and compares them by apidiff."""

from __future__ import annotations

from pathlib import Path

from listing import ROOT, Broken, Surface, output


class Go(Surface):
    def __init__(self, tree: Path) -> None:
        super().__init__(tree)
        self.program = self.scratch / "api"
        output(
            "go",
            "build",
            "-buildvcs=false",
            "-o",
            self.program,
            cwd=ROOT / "tools/release/api/go",
            GOWORK="off",
        )

    def listing(self) -> str:
        return output(self.program, "list", self.tree / "bindings-go")

    def broken(self, listing: str) -> Broken:
        old, new = self.scratch / "old.txt", self.scratch / "new.txt"
        old.write_text(listing)
        new.write_text(self.listing())
        lines = output(self.program, "compare", old, new).splitlines()
        changes = (line.removeprefix("- ").partition(": ") for line in lines if line.startswith("- "))
        return {name: why for name, _, why in changes}
