"""Rust: rustdoc's JSON lists the items, through re-exports of the workspace's other crates too, and rustc checks their uses."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path
from typing import Any

from listing import Compiled, ToolError, Use, output, run, version

Json = dict[str, Any]

#: The crates that programs depend on, and those whose items they re-export.
PUBLIC = ("ponos", "ponos_apps", "ponos_cli")
INNER = (
    "ponos_base",
    "ponos_engine",
    "ponos_model",
    "ponos_pool_model",
    "ponos_postgres",
    "ponos_ring",
    "ponos_ring_model",
    "ponos_store",
)
#: Features for the tests of the crates, which add no API.
TEST_FEATURES = ("simulation", "testkit")
#: Modules that are no API, also in a release that has not hidden them.
INTERNAL = ("ponos::engine", "ponos::model")
#: Crates whose traits and types the API names.
FOREIGN = ("futures_core", "serde")
#: Traits that the compiler implements, and that programs do not rely on or cannot name.
UNNAMED = {"Freeze", "RefUnwindSafe", "StructuralPartialEq", "UnsafeUnpin", "UnwindSafe"}


class Rust(Compiled):
    file = "listing.rs"
    error = r"(?m)^listing\.rs:(\d+):\d+: error(?:\[\w+\])?: (.*)$"

    @cached_property
    def artifacts(self) -> dict[str, Json]:
        """What cargo says about the public crates and all that they depend on, by package id.

        These are the artifacts of `make test`, so nothing is compiled twice.
        """
        flags = ["--locked", "--test", "*", "--message-format=json-render-diagnostics"]
        said = output("cargo", "build", *flags, cwd=self.tree)
        messages = [
            each for each in map(json.loads, said.splitlines()) if each["reason"] == "compiler-artifact"
        ]
        built = [each for each in messages if each["target"]["kind"][0] in ("lib", "proc-macro")]
        # Macros and build scripts have their own builds of some crates, so a name alone is ambiguous.
        used = {name for each in built if each["target"]["name"] in PUBLIC for name in crates_in(each)}
        return {each["package_id"]: each for each in built if crate_of(each) in used}

    @cached_property
    def libraries(self) -> dict[str, Path]:
        return {each["target"]["name"]: Path(each["filenames"][0]) for each in self.artifacts.values()}

    @cached_property
    def search_paths(self) -> list[str]:
        """The flags with which the compiler finds the dependencies of dependencies. Each has a folder of its own."""
        return [f"-Ldependency={library_of(each).parent}" for each in self.artifacts.values()]

    def compile(self, program: Path) -> subprocess.CompletedProcess[str]:
        flags = [
            "--edition=2024",
            "--crate-type=lib",
            "--emit=metadata",
            "--cap-lints=allow",
            "--error-format=short",
        ]
        flags += [f"--extern={name}={self.libraries[name]}" for name in (*PUBLIC, *FOREIGN)]
        return run(
            "rustc",
            *flags,
            *self.search_paths,
            program.name,
            cwd=program.parent,
        )

    def uses(self) -> Iterator[Use]:
        host = output("rustc", "--print=host-tuple").strip()
        said = output("cargo", "metadata", "--format-version=1", f"--filter-platform={host}", cwd=self.tree)
        dependencies = {node["id"]: node["deps"] for node in json.loads(said)["resolve"]["nodes"]}
        crates = {
            artifact["target"]["name"]: self.described(artifact, dependencies[package])
            for package, artifact in self.artifacts.items()
            if artifact["target"]["name"] in (*PUBLIC, *INNER)
        }
        yield from Api(crates).uses()

    def described(self, artifact: Json, dependencies: list[Json]) -> Json:
        """Runs rustdoc on a crate. `cargo doc` would check all dependencies again, with other features."""
        target = artifact["target"]
        # A hidden module may define what a public one re-exports.
        flags = ["-Zunstable-options", "--output-format=json", "--document-hidden-items"]
        flags.append("--deny=warnings")  # a broken link in the docs, for example
        flags += [
            f"--crate-name={target['name']}",
            f"--edition={target['edition']}",
            f"--out-dir={self.scratch}",
        ]
        flags += [f'--cfg=feature="{name}"' for name in artifact["features"] if name not in TEST_FEATURES]
        flags += self.search_paths
        for each in dependencies:
            is_normal = any(use["kind"] is None for use in each["dep_kinds"])
            if is_normal and each["pkg"] in self.artifacts:
                flags.append(f"--extern={each['name']}={self.artifacts[each['pkg']]['filenames'][0]}")
        # The sources read these variables, which cargo would set.
        variables = {"CARGO_CRATE_NAME": target["name"], "CARGO_PKG_VERSION": version()}
        output("rustdoc", *flags, target["src_path"], RUSTC_BOOTSTRAP="1", **variables)
        return dict(json.loads((self.scratch / f"{target['name']}.json").read_text()))


def library_of(artifact: Json) -> Path:
    """A file of a compiled crate, in the folder where cargo has built it."""
    return next(Path(file) for file in artifact["filenames"] if Path(file).parent.name == "out")


def crate_of(artifact: Json) -> str:
    """The name of a compiled crate with its hash, such as `serde-0123456789abcdef`."""
    return library_of(artifact).stem.removeprefix("lib")


def crates_in(artifact: Json) -> list[str]:
    """A compiled crate and all that it was compiled against, each as `crate_of` names it."""
    said = output("rustc", "-Zls=root", artifact["filenames"][0], RUSTC_BOOTSTRAP="1")
    return re.findall(r"(?m)^(?:name|\d+) (\S+)", said)


class UnnamedError(Exception):
    """A signature has a type that programs cannot name."""


def variant(of: Json | str) -> tuple[str, Any]:
    """The name and the content of one of rustdoc's enums."""
    return (of, None) if isinstance(of, str) else next(iter(of.items()))


def is_hidden(item: Json) -> bool:
    return {"other": "#[doc(hidden)]"} in item["attrs"]


def angled(parts: list[str]) -> str:
    return f"<{', '.join(parts)}>" if parts else ""


class Api:
    """The items that the paths of the public crates lead to."""

    def __init__(self, crates: dict[str, Json]) -> None:
        self.crates = crates
        self.defined = {
            (tuple(summary["path"]), summary["kind"]): (name, int(number))
            for name, crate in crates.items()
            for number, summary in crate["paths"].items()
            if summary["crate_id"] == 0
        }
        reached = (item for name in PUBLIC for item in self.walk(name, crates[name]["root"], name))
        found = sorted(reached, key=lambda it: (it[0].count("::"), it[0]))
        self.items = found
        self.paths = {place: path for path, place in reversed(found)}

    def place(self, crate: str, number: int) -> tuple[str, int] | None:
        """Where the workspace defines an item that a crate names."""
        if self.crates[crate]["index"].get(str(number), {}).get("crate_id") == 0:
            return crate, number
        summary = self.crates[crate]["paths"].get(str(number))
        return summary and self.defined.get((tuple(summary["path"]), summary["kind"]))

    def walk(self, crate: str, module: int, path: str) -> Iterator[tuple[str, tuple[str, int]]]:
        index = self.crates[crate]["index"]
        for number in index[str(module)]["inner"]["module"]["items"]:
            kind, inner = variant(index[str(number)]["inner"])
            if kind == "impl" or is_hidden(index[str(number)]):
                continue
            name = inner["name"] if kind == "use" else index[str(number)]["name"]
            place = self.place(crate, inner["id"]) if kind == "use" else (crate, number)
            target = place and self.crates[place[0]]["index"].get(str(place[1]))
            if not place or not target:
                summary = self.crates[crate]["paths"].get(str(inner["id"]), {"path": [crate]})
                if summary["path"][0] in self.crates:
                    raise ToolError(
                        f"rustdoc does not describe {path}::{name}, which is a re-export of {inner['source']}"
                    )
                yield f"{path}::{name}", (crate, inner["id"])
            elif "module" not in target["inner"]:
                yield f"{path}::{name}", place
            elif f"{path}::{name}" not in INTERNAL:
                inside = path if kind == "use" and inner["is_glob"] else f"{path}::{name}"
                yield from self.walk(place[0], place[1], inside)

    def uses(self) -> Iterator[Use]:
        for path, (crate, number) in self.items:
            label, first = path.removeprefix("ponos::"), self.paths[crate, number]
            yield label, f"const _: () = {{ use {path}; }};"
            item = self.crates[crate]["index"].get(str(number))
            if item and item["crate_id"] == 0 and path == first:
                for name, code in Item(self, crate, path, item).uses():
                    yield label + name, f"const _: () = {{ {code} }};"


class Item:
    """Writes the uses of one item, each with what follows the item's path in its name."""

    def __init__(self, api: Api, crate: str, path: str, item: Json) -> None:
        self.api, self.crate, self.path, self.item = api, crate, path, item
        self.index: Json = api.crates[crate]["index"]
        #: What `Self` is, and the lifetime of references that have none.
        self.own, self.elided = "", ""

    def uses(self) -> Iterator[Use]:
        kind, inner = variant(self.item["inner"])
        if kind == "function":
            yield "", self.call(self.path, inner, [])
        elif kind in ("constant", "static"):
            self.elided = "'static"
            yield "", self.function([], "", self.type(inner["type"]), self.path)
        elif kind == "type_alias":
            yield (
                "",
                self.function(
                    [inner["generics"]], f"o: {self.applied(inner)}", self.type(inner["type"]), "o"
                ),
            )
        elif kind == "trait":
            yield from self.trait(inner)
        elif kind in ("struct", "enum"):
            self.own = self.applied(inner)
            yield from self.structure(inner) if kind == "struct" else self.variants(inner)
            for number in inner["impls"]:
                if not is_hidden(self.index[str(number)]):
                    yield from self.implementation(self.index[str(number)]["inner"]["impl"])
        else:
            raise ToolError(
                f"there is no form for the {kind} {self.path}: teach tools/release/api/rust_api.py"
            )

    def applied(self, inner: Json) -> str:
        return self.path + angled([each["name"] for each in inner["generics"]["params"]])

    def shown(self, numbers: list[int | None]) -> list[Json]:
        items = (self.index.get(str(number)) for number in numbers)
        return [item for item in items if item and not is_hidden(item)]

    def fields(self, shape: Json | str) -> tuple[dict[str, Json], bool]:
        """The public fields of a struct or variant, and whether it has no others."""
        _, inner = variant(shape)
        numbers = inner["fields"] if isinstance(inner, dict) else inner or []
        items = self.shown(numbers)
        whole = len(items) == len(numbers) and not (isinstance(inner, dict) and inner["has_stripped_fields"])
        return {item["name"]: item["inner"]["struct_field"] for item in items}, whole

    def pointer(self, field: Json) -> str:
        """The type of a pointer to a field: a reference would be converted, from `&String` to `&str`, say."""
        try:
            return f"*const {self.type(field)}"
        except UnnamedError:
            return "_"

    def structure(self, inner: Json) -> Iterator[Use]:
        fields, whole = self.fields(inner["kind"])
        for name, kind in fields.items():
            yield (
                f".{name}",
                self.function(
                    [inner["generics"]],
                    f"o: &{self.own}",
                    "()",
                    f"let _: {self.pointer(kind)} = &raw const o.{name};",
                ),
            )
        if whole and "non_exhaustive" not in self.item["attrs"]:
            # Programs may write all its fields, so one more breaks them.
            pattern = ", ".join(f"{name}: _" for name in fields)
            yield (
                " {}",
                self.function(
                    [inner["generics"]], f"o: &{self.own}", "()", f"let {self.path} {{ {pattern} }} = o;"
                ),
            )

    def variants(self, inner: Json) -> Iterator[Use]:
        arms = []
        for item in self.shown(inner["variants"]):
            shape, path = item["inner"]["variant"]["kind"], f"{self.path}::{item['name']}"
            fields, whole = self.fields(shape)
            names = [f"a{at}" for at in range(len(fields))]
            given = [f"{field}: {name}" for field, name in zip(fields, names, strict=True)]
            given += [] if whole and "non_exhaustive" not in item["attrs"] else [".."]
            forms = {
                "plain": path,
                "tuple": f"{path}({', '.join(names)})",
                "struct": f"{path} {{ {', '.join(given)} }}",
            }
            read = [
                f"let _: {self.pointer(of)} = &raw const *{name};"
                for name, of in zip(names, fields.values(), strict=True)
            ]
            body = f"if let {forms[variant(shape)[0]]} = o {{ {' '.join(read)} }}"
            yield f"::{item['name']}", self.function([inner["generics"]], f"o: &{self.own}", "()", body)
            arms.append(f"{path} {{ .. }} => (),")
        if len(arms) == len(inner["variants"]) and "non_exhaustive" not in self.item["attrs"]:
            yield (
                " {}",
                self.function(
                    [inner["generics"]], f"o: &{self.own}", "()", f"match *o {{ {' '.join(arms)} }}"
                ),
            )

    def implementation(self, inner: Json) -> Iterator[Use]:
        if (
            inner["blanket_impl"]
            or inner["is_negative"]
            or (inner["trait"] and inner["trait"]["path"] in UNNAMED)
        ):
            return
        items = self.shown(inner["items"])
        try:
            self.own = self.type(inner["for"])
            if inner["trait"]:
                self.elided = "'static"
                types = [
                    (it["name"], it["inner"]["assoc_type"]["type"])
                    for it in items
                    if "assoc_type" in it["inner"]
                ]
                trait = self.named(inner["trait"], [f"{name} = {self.type(kind)}" for name, kind in types])
                self.own = self.type(inner["for"])
                label = re.sub(r"\w+::|'static ", "", self.named(inner["trait"]))
                yield f": {label}", self.function([inner["generics"]], f"o: {self.own}", f"impl {trait}", "o")
                return
        except UnnamedError:
            return
        finally:
            self.elided = ""
        for item in items:
            kind, member = variant(item["inner"])
            path = f"<{self.own}>::{item['name']}"
            try:
                if kind == "function":
                    yield f"::{item['name']}", self.call(path, member, [inner["generics"]])
                else:
                    yield (
                        f"::{item['name']}",
                        self.function([inner["generics"]], "", self.type(member["type"]), path),
                    )
            except UnnamedError:
                # What takes or gives an internal type is internal.
                print(f"left out: {path}, which has an internal type")
                continue

    def trait(self, inner: Json) -> Iterator[Use]:
        """Calls each method, and implements the trait with only what it asked for."""
        trait, required = self.applied(inner), []
        bound = {
            "params": [{"name": f"S: {trait}", "kind": {"type": {"bounds": []}}}],
            "where_predicates": [],
        }
        for item in self.shown(inner["items"]):
            (kind, member), name = variant(item["inner"]), item["name"]
            self.own = "S"
            if kind == "function":
                yield f"::{name}", self.call(f"<S as {trait}>::{name}", member, [inner["generics"], bound])
            self.own = "Self"
            if kind == "function" and not member["has_body"]:
                takes = ", ".join(
                    f"{'self' if arg == 'self' else '_'}: {self.type(of)}"
                    for arg, of in member["sig"]["inputs"]
                )
                code = self.function(
                    [member["generics"]], takes, self.type(member["sig"]["output"]), "panic!()"
                )
                required.append(
                    "async " * member["header"]["is_async"] + code.replace("fn f", f"fn {name}", 1)
                )
            elif kind == "assoc_const" and member["value"] is None:
                required.append(f"const {name}: {self.type(member['type'])} = panic!();")
            elif kind == "assoc_type":
                raise ToolError(
                    f"there is no form for the type {trait}::{name}: teach tools/release/api/rust_api.py"
                )
        parameters, where = self.generics([inner["generics"]])
        yield " {}", f"struct S; impl{parameters} {trait} for S{where} {{ {' '.join(required)} }}"

    def call(self, path: str, inner: Json, around: list[Json]) -> str:
        takes, inputs = [], inner["sig"]["inputs"]
        is_borrowed = (
            bool(inputs)
            and inputs[0][0] == "self"
            and self.type(inputs[0][1]).startswith("&")
            and not inputs[0][1]["borrowed_ref"]["lifetime"]
        )
        for at, (_, kind) in enumerate(inputs):
            # Outside an `impl` no argument is `self`, so the result has to name the lifetime that it has from it.
            self.elided = "'s" if is_borrowed and at == 0 else ""
            takes.append(f"a{at}: {self.type(kind)}")
        self.elided = "'s" if is_borrowed else ""
        try:
            result = self.type(inner["sig"]["output"])
        finally:
            self.elided = ""
        lifetime = {
            "params": [{"name": "'s", "kind": {"lifetime": {"outlives": []}}}],
            "where_predicates": [],
        }
        named = [
            it["name"]
            for it in inner["generics"]["params"]
            if not (it["name"][0] == "'" or it["name"].startswith("impl "))
        ]
        call = f"{path}{'::' * bool(named)}{angled(named)}({', '.join(f'a{at}' for at in range(len(takes)))})"
        header = inner["header"]
        marks: str = "const " * header["is_const"] + "async " * header["is_async"]
        generics = [lifetime] * is_borrowed + [*around, inner["generics"]]
        return marks + self.function(generics, ", ".join(takes), result, call + ".await" * header["is_async"])

    def function(self, generics: list[Json], takes: str, result: str, body: str) -> str:
        parameters, where = self.generics(generics)
        return f"fn f{parameters}({takes}) -> {result}{where} {{ {body} }}"

    def generics(self, all: list[Json]) -> tuple[str, str]:
        parameters, where = [], []
        for parameter in (it for each in all for it in each["params"] if not it["name"].startswith("impl ")):
            kind, inner = variant(parameter["kind"])
            if kind == "const":
                parameters.append(f"const {parameter['name']}: {self.type(inner['type'])}")
            else:
                bounds = " + ".join(inner["outlives"]) if kind == "lifetime" else self.bounds(inner["bounds"])
                parameters.append(parameter["name"] + f": {bounds}" * bool(bounds))
        for kind, inner in (variant(it) for each in all for it in each["where_predicates"]):
            if kind == "bound_predicate":
                where.append(f"{higher(inner)}{self.type(inner['type'])}: {self.bounds(inner['bounds'])}")
            else:
                where.append(f"{inner['lifetime']}: {' + '.join(inner['outlives'])}")
        parameters.sort(key=lambda parameter: not parameter.startswith("'"))
        return angled(parameters), f" where {', '.join(where)}" * bool(where)

    def bounds(self, bounds: list[Json]) -> str:
        written = []
        for kind, inner in map(variant, bounds):
            if kind == "trait_bound":
                written.append(
                    f"{higher(inner)}{'?' * (inner['modifier'] == 'maybe')}{self.named(inner['trait'])}"
                )
            elif kind == "outlives":
                written.append(self.lifetime(inner))
            else:
                written.append(f"use<{', '.join(self.lifetime(variant(each)[1]) for each in inner)}>")
        return " + ".join(written)

    def lifetime(self, name: str | None) -> str:
        return self.elided or name or "" if name in (None, "'_") else name or ""

    def named(self, path: Json, more: list[str] | None = None) -> str:
        """A type or a trait by a path that programs can write, with its arguments."""
        crate, number = self.api.place(self.crate, path["id"]) or (self.crate, path["id"])
        name = self.api.paths.get((crate, number))
        alias = self.api.crates[crate]["index"].get(str(number), {"inner": {}})["inner"].get("type_alias")
        if name is None and alias and not alias["generics"]["params"]:
            return Item(self.api, crate, self.path, self.item).type(alias["type"])
        if name is None:
            parts = self.api.crates[self.crate]["paths"].get(str(path["id"]), {"path": [""]})["path"]
            crate = {"core": "std", "alloc": "std", "serde_core": "serde"}.get(parts[0], parts[0])
            if crate == "bytes" and parts[-1] == "Bytes":
                parts, crate = ["", "Bytes"], "ponos"
            elif crate not in ("std", *FOREIGN):
                raise UnnamedError(f"{self.path} has {path['path']}")
            # These crates define an item in a private module below the one that exports it.
            name = "::".join([crate, *parts[1:-1][: 2 if "atomic" in parts else 1], parts[-1]])
        kind, inner = variant(path["args"] or {"angle_bracketed": {"args": [], "constraints": []}})
        if kind == "parenthesized":
            return name + self.signature(inner["inputs"], inner["output"])
        arguments = []
        for kind, argument in map(variant, inner["args"]):
            if kind == "type":
                arguments.append(self.type(argument))
            else:
                arguments.append(self.lifetime(argument) if kind == "lifetime" else argument["expr"])
        for each in inner["constraints"]:
            kind, binding = variant(each["binding"])
            arguments.append(
                f"{each['name']} = {self.type(binding['type'])}"
                if kind == "equality"
                else f"{each['name']}: {self.bounds(binding)}"
            )
        return name + angled(arguments + (more or []))

    def signature(self, inputs: list[Json], result: Json | None) -> str:
        """That of a closure or a function pointer, whose references have lifetimes of their own."""
        outer, self.elided = self.elided, ""
        written = f"({', '.join(map(self.type, inputs))})" + f" -> {self.type(result)}" * bool(result)
        self.elided = outer
        return written

    def type(self, of: Json | None) -> str:
        kind, inner = variant(of or {"tuple": []})
        match kind:
            case "resolved_path":
                return self.named(inner)
            case "generic" | "primitive":
                return self.own if inner == "Self" else {"never": "!"}.get(inner, str(inner))
            case "tuple":
                return f"({''.join(f'{self.type(each)}, ' for each in inner).removesuffix(' ')})"
            case "slice":
                return f"[{self.type(inner)}]"
            case "array":
                return f"[{self.type(inner['type'])}; {inner['len']}]"
            case "borrowed_ref":
                target = self.type(inner["type"])
                marks = f"{self.lifetime(inner['lifetime'])} {'mut ' * inner['is_mutable']}".lstrip()
                return f"&{marks}({target})" if " + " in target else f"&{marks}{target}"
            case "impl_trait":
                return f"impl {self.bounds(inner)}"
            case "dyn_trait":
                traits = [higher(each) + self.named(each["trait"]) for each in inner["traits"]]
                return f"dyn {' + '.join(filter(None, [*traits, inner['lifetime']]))}"
            case "function_pointer":
                return (
                    higher(inner)
                    + "fn"
                    + self.signature([of for _, of in inner["sig"]["inputs"]], inner["sig"]["output"])
                )
            case "qualified_path":
                return f"<{self.type(inner['self_type'])} as {self.named(inner['trait'])}>::{inner['name']}"
        raise ToolError(
            f"there is no form for the {kind} in {self.path}: teach tools/release/api/rust_api.py"
        )


def higher(of: Json) -> str:
    """The `for<'a>` of a bound."""
    return f"for{angled([each['name'] for each in of['generic_params']])} " if of["generic_params"] else ""
