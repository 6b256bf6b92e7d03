"""Node: the TypeScript compiler writes the package's declarations, and checks the uses that are made of them.

Each member is used by itself. To assign a whole old type to a new one would miss too much: an option that is gone, a last argument that
is gone, and a narrower argument of a method are all assignable.
"""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from listing import ROOT, Compiled, ToolError, Use, output, run

MODULES = ROOT / "bindings-node/node_modules"
TSC = MODULES / "typescript/bin/tsc"

HEAD = (
    'import * as ponos from "./dist/index.js";',
    "type Keys<T> = T extends object ? keyof T : never;",
)


class Node(Compiled):
    file = "listing.ts"
    error = r"(?m)^listing\.ts\((\d+),\d+\): error (.*)$"

    def __init__(self, tree: Path) -> None:
        super().__init__(tree)
        if not TSC.exists():
            raise ToolError(f"there is no {TSC}: run make setup")
        shutil.rmtree(self.scratch / "dist", ignore_errors=True)
        flags = ["--emitDeclarationOnly", "--removeComments", "--outDir", str(self.scratch / "dist")]
        output("node", TSC, "--project", tree / "bindings-node", "--typeRoots", MODULES / "@types", *flags)

    def compile(self, program: Path) -> subprocess.CompletedProcess[str]:
        options = {"strict": True, "exactOptionalPropertyTypes": True, "noEmit": True, "skipLibCheck": True}
        target = {"module": "NodeNext", "target": "ES2025", "lib": ["ES2025", "ESNext.Disposable"]}
        types = {"types": ["node"], "typeRoots": [str(MODULES / "@types")]}
        project = {"compilerOptions": options | target | types, "files": [program.name]}
        (program.parent / "tsconfig.json").write_text(json.dumps(project))
        return run("node", TSC, "--pretty", "false", cwd=program.parent)

    def uses(self) -> Iterator[Use]:
        yield from (("", line) for line in HEAD)
        yield from Package(self.scratch / "dist").uses()


def levels(text: str) -> Iterator[tuple[int, str, int]]:
    """Each character with its place and the number of brackets around it."""
    depth = 0
    for at, letter in enumerate(text):
        depth -= letter in ")]}" or (letter == ">" and text[at - 1] != "=")
        yield at, letter, depth
        depth += letter in "([{<"


def split(text: str, separator: str) -> list[str]:
    """The parts between the separators that are in no bracket."""
    cuts = [at for at, letter, depth in levels(text) if letter == separator and depth == 0]
    parts = (
        text[start + 1 : end].strip() for start, end in zip([-1, *cuts], [*cuts, len(text)], strict=True)
    )
    return [part for part in parts if part]


def enclosed(text: str, bracket: str) -> tuple[str, str]:
    """What is in the bracket that a text begins with, if it does, and what follows it."""
    if not text.startswith(bracket):
        return "", text
    end = next(at for at, _, depth in levels(text) if at and depth == 0)
    return text[1:end], text[end + 1 :].strip()


def angled(*parts: str) -> str:
    return f"<{', '.join(filter(None, parts))}>" if any(parts) else ""


@dataclass
class Declaration:
    """What a file declares: `class`, `Map`, `T`, and all that follows."""

    kind: str
    name: str
    generics: str
    rest: str

    @property
    def parameters(self) -> list[str]:
        return [each.split()[0] for each in split(self.generics, ",")]

    @property
    def bounds(self) -> str:
        """Its type parameters without their defaults."""
        return ", ".join(each.partition(" = ")[0] for each in split(self.generics, ","))

    @property
    def parts(self) -> tuple[str, str]:
        """Of a class or an interface: what it extends and implements, and its members."""
        start = next(at for at, letter, depth in levels(self.rest) if letter == "{" and depth == 0)
        return self.rest[:start], enclosed(self.rest[start:], "{")[0]


class Package:
    """Writes the uses of what `index.d.ts` exports."""

    def __init__(self, folder: Path) -> None:
        self.files = {
            str(file.relative_to(folder)).removesuffix(".d.ts"): file.read_text()
            for file in folder.rglob("*.d.ts")
            if file.name != "otel.d.ts"  # another entry point, whose private names collide
        }
        self.declared = {name: list(declarations(text)) for name, text in self.files.items()}
        self.exported = list(self.exports("index", values=True))
        self.public = {each.name for each, _ in self.exported if each.kind in ("class", "interface", "type")}
        every = [each for file in self.declared.values() for each in file] + [
            each for each, _ in self.exported
        ]
        self.types = {each.name: each for each in every if each.kind in ("class", "interface", "type")}
        self.needed: dict[str, str] = {}

    def exports(self, file: str, values: bool) -> Iterator[tuple[Declaration, bool]]:
        """What a file exports, each with whether a program gets its value, too."""
        text = self.files[file]
        for each in self.declared[file]:
            if re.search(rf"(?m)^export [a-z ]*{each.name}\b", text) and (
                values or each.kind not in ("const", "function")
            ):
                yield each, values
        for only, names, source in re.findall(
            r'(?m)^export (type )?(\*|\{[^}]*\}) from "\./([\w/]+)\.js"', text
        ):
            wanted = split(names.strip("{}"), ",")
            for each, value in self.exports(str(Path(file).parent / source), values and not only):
                if names == "*" or each.name in wanted or f"type {each.name}" in wanted:
                    yield each, value and f"type {each.name}" not in wanted

    def uses(self) -> Iterator[Use]:
        found = [
            (name, self.written(code)) for each, value in self.exported for name, code in self.of(each, value)
        ]
        yield from (("", code) for code in self.needed.values())
        yield from found

    def written(self, code: str) -> str:
        """Code in which public types are the package's. Others are declared as the release had them."""

        def name(found: re.Match[str]) -> str:
            each = self.types.get(found[0])
            if found[0] in self.public:
                return f"ponos.{found[0]}"
            if each and each.kind != "class" and each.name not in self.needed:
                self.needed[each.name] = ""
                head = f"{each.kind} {each.name}{angled(each.generics)} "
                self.needed[each.name] = head + self.written(self.without_internal_bases(each))
            return found[0]

        code = re.sub(r'\b(Options|HandlerOptions|records)\.|import\("[^"]*"\)\.', "", code)
        return re.sub(r'(?<![\w."])[A-Z]\w*', name, code)

    def without_internal_bases(self, each: Declaration) -> str:
        """An interface gets the members of those bases that a program cannot name."""
        if each.kind != "interface":
            return each.rest
        members, bases = self.inherited(each)
        heritage = f"extends {', '.join(bases)} " if bases else ""
        return f"{heritage}{{ {'; '.join(members)} }}"

    def of(self, each: Declaration, value: bool) -> Iterator[Use]:
        name, own = each.name, each.name + angled(*each.parameters)
        if each.kind == "function":
            yield name, call("", "", f"ponos.{name}", angled(each.generics) + each.rest.rstrip(";"))
            return
        if each.kind == "const":
            yield name, f"((): {each.rest.strip(':; ')} => ponos.{name});"
            return
        head = angled(each.bounds)
        needed = [part.split()[0] for part in split(each.generics, ",") if " = " not in part]
        yield name, f"({head}(o: {own}, least: {name}{angled(*needed)}) => [o, least]);"
        if each.kind == "type":
            was = each.rest.strip("=; ")
            # A program reads a result, which may get more fields. It gives anything else, which may get more forms.
            have, want = (own, was) if re.match(r"\{ readonly", was) else (was, own)
            yield name, f"({head}(o: {have}): {want} => o);"
            yield name, f"({head}(key: Keys<{was}>): Keys<{own}> => key);"
            return
        if each.kind == "class" and value:
            yield name, f"ponos.{name};"
            if "constructor(" not in each.rest and not each.parts[0].strip():
                yield f"new {name}", f"new ponos.{name}();"
        members, bases = self.inherited(each)
        for base in bases:
            yield f"{name} is {base.partition('<')[0]}", f"({head}(o: {own}): {base} => o);"
        for member in members:
            yield from self.member(each, member, value)
        if (
            each.kind == "interface"
            and members
            and not any(member.startswith("readonly ") for member in members)
        ):
            # Options need no more than they did.
            was = " & ".join([*bases, f"{{ {'; '.join(members)} }}"])
            yield name, f"({head}(o: {was}): {own} => o);"

    def inherited(self, each: Declaration) -> tuple[list[str], list[str]]:
        """Its members with those of its bases, and the bases that a program can name."""
        heritage, body = each.parts
        members, bases = split(body, ";"), []
        extended, _, implemented = heritage.partition("implements ")
        for base in split(extended.strip().removeprefix("extends "), ","):
            name = base.partition("<")[0].rpartition(".")[2]
            known = self.types.get(name)
            if name in self.public or known is None:
                bases.append(base)
            if known and known.kind != "type":
                given = dict(
                    zip(known.parameters, split(enclosed(base[base.find("<") :], "<")[0], ","), strict=False)
                )
                more, further = ([replaced(text, given) for text in texts] for texts in self.inherited(known))
                own = {MEMBER.match(member)[2] for member in members if MEMBER.match(member)}  # type: ignore[index]
                members += [
                    it for it in more if (found := MEMBER.match(it)) and found[2] not in own | {"constructor"}
                ]
                bases += further
        return members, bases + split(implemented, ",")

    def member(self, each: Declaration, member: str, value: bool) -> Iterator[Use]:
        found = MEMBER.match(member)
        if found is None or {"private", "protected", "set"} & set(marks := found[1].split()):
            return
        name, rest, own = found[2], found[4], each.name + angled(*each.parameters)
        label, head = f"{each.name}.{name.strip('[]')}", angled(each.bounds)
        path = (f"ponos.{each.name}" if "static" in marks else "o") + (name if name[0] == "[" else f".{name}")
        rest = re.sub(r": this$", f": {own}", rest)
        if name == "constructor":
            if value:
                yield f"new {each.name}", call(each.bounds, "", f"new ponos.{each.name}", f"{rest}: {own}")
        elif rest[0] in "(<" and "get" not in marks:
            yield label, call(each.bounds, f"o: {own}", path + "!" * bool(found[3]), rest)
        else:
            kind = rest.removeprefix("()").removeprefix(":").strip()
            if each.kind == "class" or "readonly" in marks:
                yield (
                    label,
                    f"({head}(o: {own}): {f'({kind})' if '=>' in kind else kind}{' | undefined' * bool(found[3])} => {path});",
                )
            else:
                yield label, f"({head}(o: {own}, value: {kind}) => {{ {path} = value; }});"


#: A member: its marks, its name, whether it is optional, and what follows.
MEMBER = re.compile(
    r"((?:(?:private|protected|abstract|static|readonly|get|set) )*)(\w+|\[Symbol\.\w+\])(\??)([(<:].*)"
)


def replaced(text: str, names: dict[str, str]) -> str:
    return re.sub(r"\w+", lambda found: names.get(found[0], found[0]), text)


def call(bounds: str, owner: str, path: str, signature: str) -> str:
    """Calls a function with any arguments that its signature allows, as a tuple."""
    generics, rest = enclosed(signature, "<")
    takes, result = enclosed(rest, "(")
    labelled = [f"options{enclosed(each, '{')[1]}" if each[0] == "{" else each for each in split(takes, ",")]
    parameters = ", ".join(filter(None, [owner, f"...given: [{', '.join(labelled)}]"]))
    return f"({angled(bounds, generics)}({parameters}){result} => {path}(...given));"


def declarations(text: str) -> Iterator[Declaration]:
    """The compiler begins each declaration in the first column, and indents the rest of it."""
    for statement in re.split(r"\n(?=[a-z])", text):
        head = r"(?:export )?(?:declare )?(?:abstract )?(class|interface|type|function|const) (\w+)(.*)"
        if found := re.match(head, " ".join(statement.split())):
            yield Declaration(found[1], found[2], *enclosed(found[3].strip(), "<"))
