"""Remembers with which inputs each stage has passed, so that a resumed run can leave it out."""

import hashlib
import json
import os
import re
import subprocess
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from functions import used_code
from table import Stage, Table

INPUTS = Path("tools/test/inputs.toml")
#: It is a part of the tree, so that another machine can go on.
PASSES = Path("tools/release/passes.json")
#: Every stage sources these scripts, and calls few of their functions.
SUITES = ["tools/test/suites/*.sh", "tools/lint/lints.sh"]


@dataclass(frozen=True)
class Inputs:
    """The table of the files that stages read."""

    lists: dict[str, list[str]]
    #: A regular expression of the names of stages, with their patterns.
    entries: dict[str, list[str]]

    @classmethod
    def read(cls, path: Path) -> Inputs:
        """Reads the table."""
        data = tomllib.loads(path.read_text())
        return cls(data["lists"], {entry["stages"]: entry["reads"] for entry in data["inputs"]})

    def patterns_of(self, stage: str) -> list[str]:
        """The patterns of a stage, in their order."""
        for names, patterns in self.entries.items():
            if found := re.fullmatch(names, stage):
                folder = "".join(found.groups("")).replace(" ", "_")
                return [pattern.replace("{}", folder) for pattern in self.expanded(patterns)]
        return ["*"]

    def expanded(self, patterns: list[str]) -> Iterator[str]:
        """The patterns, with each list in the place of its name."""
        for pattern in patterns:
            yield from self.expanded(self.lists[pattern[1:]]) if pattern.startswith("@") else [pattern]

    def files_of(self, stage: str, files: list[str]) -> list[str]:
        """Those of the files that a stage reads."""
        patterns = self.patterns_of(stage)
        return [file for file in files if is_selected(file, patterns)]


def is_selected(file: str, patterns: list[str]) -> bool:
    """Whether the last pattern that matches a file includes it."""
    matching = (pattern for pattern in reversed(patterns) if fnmatchcase(file, pattern.removeprefix("!")))
    return not next(matching, "!").startswith("!")


def summary(path: Path) -> str:
    """The text of a suite, or a hash of another file."""
    if is_selected(str(path), SUITES):
        return path.read_text()
    return hashlib.sha256(path.read_bytes()).hexdigest()


def read_tree() -> dict[str, str]:
    """The summary of each file that git does not ignore, committed or not."""
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"])
    paths = sorted({Path(os.fsdecode(name)) for name in listed.split(b"\0") if name} - {PASSES})
    return {str(path): summary(path) for path in paths if path.is_file()}


class Passes:
    """The passes so far, and the tree as it was when the run began."""

    def __init__(self, table: Table) -> None:
        self.table = table
        self.inputs = Inputs.read(INPUTS)
        self.tree = read_tree()

    def has(self, tier: str, stage: Stage) -> bool:
        """Whether a stage has passed in a tier with its present inputs."""
        return stored().get(f"{tier}: {stage.name}") == self.fingerprint(tier, stage.name, self.tree)

    def add(self, stage: Stage) -> None:
        """Notes the pass of a stage of a run, unless its inputs have changed meanwhile."""
        name = stage.name.removesuffix(f" ({stage.tier})")
        if not any(row.name == name and stage.tier in row.tiers for row in self.table.stages):
            return
        fingerprint = self.fingerprint(stage.tier, name, self.tree)
        if fingerprint != self.fingerprint(stage.tier, name, read_tree()):
            return
        passes = stored() | {f"{stage.tier}: {name}": fingerprint}
        # A run that is stopped here must not lose the earlier passes.
        draft = Path("target", PASSES.name)
        draft.write_text(json.dumps(passes, indent=0, sort_keys=True) + "\n")
        draft.replace(PASSES)

    def fingerprint(self, tier: str, name: str, tree: dict[str, str]) -> str:
        """A hash of all that decides the result of a stage: its files, its commands and its settings."""
        files = {file: tree[file] for file in self.inputs.files_of(name, list(tree))}
        stages = self.table.select([tier], f"^{re.escape(name)}$")
        commands = [[stage.run, stage.expected_skips] for stage in stages]
        suites = [files.pop(file) for file in list(files) if is_selected(file, SUITES)]
        code = used_code(suites, [stage.run for stage in stages])
        settings = self.table.tiers[tier]
        # Such variables select tests, or make them smaller.
        given = {key: value for key, value in os.environ.items() if key.startswith(("PONOS_", "STRICT"))}
        decisive = [files, commands, code, given | settings.environment, settings.expected_skips]
        return hashlib.sha256(json.dumps(decisive, sort_keys=True).encode()).hexdigest()[:20]


def stored() -> dict[str, str]:
    """The fingerprint of each stage's last pass."""
    return dict(json.loads(PASSES.read_text())) if PASSES.exists() else {}
