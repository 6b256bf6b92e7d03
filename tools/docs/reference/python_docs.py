"""Finds the public names of the Python package that have no doc.

It reads sources and stubs, as an editor does: a doc that exists only at run time is not shown there.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

#: The modules that programs import from. One that the package does not have is skipped.
MODULES = (
    "ponos",
    "ponos.sync",
    "ponos.otel",
    "ponos.django",
    "ponos.celery",
    "ponos.celery.exceptions",
    "ponos.celery.schedules",
)


@dataclass
class Definition:
    module: Module
    node: ast.stmt
    doc: str


#: A name has several definitions if it has overloads, or is assigned again.
Names = dict[str, list[Definition]]


class Module:
    def __init__(self, package: Package, file: Path) -> None:
        self.package = package
        self.file = file
        self.tree = ast.parse(file.read_text())

    @cached_property
    def names(self) -> Names:
        return self.defined(self.tree.body)

    @cached_property
    def imports(self) -> list[tuple[ast.ImportFrom, ast.alias]]:
        own = [each for each in flat(self.tree.body) if isinstance(each, ast.ImportFrom) and each.level]
        return [(statement, alias) for statement in own for alias in statement.names]

    def exports(self) -> set[str]:
        """The names in `__all__`, those imported `as` themselves, and those that a package or a module without `__all__` defines."""
        lists = [each.node for each in self.names.get("__all__", [])]
        constants = [node for each in lists for node in ast.walk(each) if isinstance(node, ast.Constant)]
        found = {str(each.value) for each in constants}
        if not lists or self.file.stem == "__init__":
            found |= set(self.names)
        found |= {alias.name for _, alias in self.imports if alias.asname == alias.name}
        return {name for name in found if not name.startswith("_")}

    def find(self, name: str) -> list[Definition]:
        """Follows the imports within the package."""
        if name in self.names:
            return self.names[name]
        for statement, alias in self.imports:
            if name == (alias.asname or alias.name) or alias.name == "*":
                path = self.file.parents[statement.level - 1].joinpath(*(statement.module or "").split("."))
                source = self.package.module(path)
                original = name if alias.name == "*" else alias.name
                if source and (found := source.find(original)):
                    return found
        return []

    def defined(self, body: list[ast.stmt]) -> Names:
        names: Names = {}
        statements = list(flat(body))
        for node, following in zip(statements, [*statements[1:], None], strict=True):
            if isinstance(node, ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef):
                names.setdefault(node.name, []).append(Definition(self, node, ast.get_docstring(node) or ""))
            for name in assigned(node):
                names.setdefault(name, []).append(Definition(self, node, text_of(following)))
        return names

    def members(self, of: ast.ClassDef) -> Names:
        """Also the inherited ones, and the attributes that `__init__` sets."""
        names = self.defined(of.body)
        others = [
            self.defined(each.body)
            for each in of.body
            if isinstance(each, ast.FunctionDef) and each.name == "__init__"
        ]
        others = [
            {name: found for name, found in each.items() if name.startswith("self.")} for each in others
        ]
        for base in of.bases:
            for each in self.find(ast.unparse(base).partition("[")[0]):
                if isinstance(each.node, ast.ClassDef):
                    others.append(each.module.members(each.node))
        for other in others:
            for name, found in other.items():
                names.setdefault(name.removeprefix("self."), found)
        return names


class Package:
    def __init__(self, folder: Path) -> None:
        """`folder` has the package `ponos`."""
        self.folder = folder
        self.read: dict[Path, Module] = {}

    def module(self, path: Path) -> Module | None:
        files = (path.with_suffix(".pyi"), path.with_suffix(".py"), path / "__init__.py")
        file = next(filter(Path.exists, files), None)
        if file and file not in self.read:
            self.read[file] = Module(self, file)
        return self.read[file] if file else None

    def public(self) -> dict[str, Module]:
        found = {path: self.module(self.folder.joinpath(*path.split("."))) for path in MODULES}
        return {path: module for path, module in found.items() if module}

    def undocumented(self) -> Iterator[str]:
        for path, module in self.public().items():
            for name in sorted(module.exports()):
                yield from gaps(f"{path}.{name}", module.find(name))


def gaps(label: str, definitions: list[Definition]) -> Iterator[str]:
    """The name itself, its options and its members, as far as they have no doc."""
    if not any(each.doc for each in definitions):
        yield label
    yield from options(label, definitions)
    for each in definitions:
        if isinstance(each.node, ast.ClassDef):
            members = each.module.members(each.node)
            constructors = [it for it in members.get("__init__", []) if it.node in each.node.body]
            yield from options(label, constructors)
            for name, found in members.items():
                if not name.startswith("_"):
                    yield from gaps(f"{label}.{name}", found)


def options(label: str, definitions: list[Definition]) -> Iterator[str]:
    """The keyword-only parameters without a line under `Args:`.

    Pyright reads the first overload that has the parameter, and shows the first line that has its name before a colon or a bracket.
    """
    docs: dict[str, str] = {}
    for each in definitions:
        if isinstance(each.node, ast.FunctionDef | ast.AsyncFunctionDef):
            for argument in each.node.args.kwonlyargs:
                docs.setdefault(argument.arg, each.doc)
    for name, doc in docs.items():
        shown = re.search(rf"(?m)^.*{name}(: | \().*", doc)
        if not shown or not shown[0].startswith(f"    {name}: "):
            yield f"{label}({name}=)"


def flat(body: list[ast.stmt]) -> Iterator[ast.stmt]:
    """The statements that a type checker sees."""
    for node in body:
        if isinstance(node, ast.If) and ast.unparse(node.test).endswith("TYPE_CHECKING"):
            yield from flat(node.body)
        else:
            yield node


def assigned(node: ast.stmt) -> list[str]:
    if isinstance(node, ast.AnnAssign | ast.AugAssign):
        return [ast.unparse(node.target)]
    targets = node.targets if isinstance(node, ast.Assign) else []
    single = [
        each for target in targets for each in (target.elts if isinstance(target, ast.Tuple) else [target])
    ]
    return [name for name in map(ast.unparse, single) if "." not in name.removeprefix("self.")]


def text_of(node: ast.stmt | None) -> str:
    return (
        str(node.value.value) if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) else ""
    )
