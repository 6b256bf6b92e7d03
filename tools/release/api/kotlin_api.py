"""Kotlin: the declarations in the metadata of the installed jar, compared for source compatibility.

The JVM's signatures would not do: they change with each new option, and lack the names of parameters.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cached_property

from listing import ROOT, Broken, Surface, ToolError, lines_of, output, version

PROGRAM = ROOT / "tools/release/api/kotlin"
SHORT_LIVED = f"@{ROOT / 'tools/packaging/short-lived.jvm'}"


@dataclass
class Parameter:
    name: str
    type: str
    is_optional: bool

    @classmethod
    def parse(cls, text: str) -> Parameter:
        name, rest = text.split(": ")
        return cls(name, rest.removesuffix(" = default"), rest.endswith(" = default"))

    def accepts(self, old: Parameter) -> bool:
        return self.type in (old.type, f"{old.type}?") and (self.is_optional or not old.is_optional)


@dataclass
class Declaration:
    name: str
    form: str
    parameters: list[Parameter]

    @classmethod
    def parse(cls, line: str) -> Declaration:
        name, form, *parameters = line.split(" | ")
        return cls(name, form, [Parameter.parse(each) for each in parameters])

    def replaces(self, old: Declaration) -> bool:
        """Whether the calls of an older declaration compile against this one."""
        if (self.name, self.form) != (old.name, old.form):
            return False
        added = {each.name: each for each in self.parameters}
        for was in old.parameters:
            now = added.pop(was.name, None)
            if now is None or not now.accepts(was):
                return False
        return all(each.is_optional for each in added.values()) and self.keeps_positions(old)

    def keeps_positions(self, old: Declaration) -> bool:
        """Required parameters keep their place, and a trailing lambda stays last. Options are given by name."""
        for position, was in enumerate(old.parameters):
            if was is old.parameters[-1] and was.type.startswith("Function"):
                return self.parameters[-1].name == was.name
            if not was.is_optional and self.parameters[position].name != was.name:
                return False
        return True


class Kotlin(Surface):
    def class_path(self) -> str:
        if not (ROOT / "target/installed/kotlin").exists():
            raise ToolError("the jar is not installed: run make package")
        jars = self.scratch / "jars"
        poms = (PROGRAM / "pom.xml", ROOT / "bindings-kotlin/pom.xml")
        if not jars.exists() or any(pom.stat().st_mtime > jars.stat().st_mtime for pom in poms):
            jars.unlink(missing_ok=True)
            goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
            settings = [
                f"-Dmaven.repo.local={ROOT}/target/maven",
                f"-Dponos.version={version()}",
                f"-Dmdep.outputFile={jars}",
            ]
            output("mvn", "--batch-mode", "--quiet", *settings, goal, cwd=PROGRAM)
        return jars.read_text()

    @cached_property
    def lines(self) -> list[str]:
        printed = output("java", SHORT_LIVED, "-cp", self.class_path(), PROGRAM / "Declarations.java")
        return sorted(printed.splitlines())

    def listing(self) -> str:
        """Without the constructors of results: programs only read those, so they may get more fields."""
        declared = {line: Declaration.parse(line) for line in self.lines}
        results = {each.name for each in declared.values() if each.form == "data"}
        for each in declared.values():
            if each.form != "constructor" and not each.name.endswith(".copy"):
                results -= {
                    word for parameter in each.parameters for word in re.findall(r"[\w.]+", parameter.type)
                }
        kept = (
            line for line, each in declared.items() if each.form != "constructor" or each.name not in results
        )
        return "".join(f"{line}\n" for line in kept if not line.endswith("| is Any"))

    def broken(self, listing: str) -> Broken:
        current = [Declaration.parse(line) for line in self.lines]
        broken = Broken()
        for line in sorted(set(lines_of(listing)) - set(self.lines)):
            old = Declaration.parse(line)
            if not any(each.replaces(old) for each in current):
                broken[old.name] = f"the jar has nothing that fits `{line}`"
        return broken
