"""Python: mypy reads the package's source and stubs, both to list its names and to check their uses."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from listing import Compiled, ToolError, Use, run
from mypy import build, nodes, types
from mypy.expandtype import expand_type_by_instance
from mypy.maptype import map_instance_to_supertype
from mypy.modulefinder import BuildSource
from mypy.options import Options
from mypy.typevars import fill_typevars

MODULES = (
    "ponos",
    "ponos.sync",
    "ponos.otel",
    "ponos.django",
    "ponos.celery",
    "ponos.celery.exceptions",
    "ponos.celery.schedules",
)

#: Special methods that every object has, or that programs do not call themselves.
UNCALLED = {
    *("__init__", "__new__", "__init_subclass__", "__class_getitem__", "__post_init__", "__replace__"),
    *("__eq__", "__hash__", "__repr__", "__str__", "__reduce__", "__getnewargs__", "__copy__"),
}


class Python(Compiled):
    file = "listing.py"
    error = r"(?m)^listing\.py:(\d+): error: (.*)$"

    def compile(self, program: Path) -> subprocess.CompletedProcess[str]:
        flags = ["--strict", "--follow-imports=silent", "--cache-dir=cache", "--config-file="]
        flags += ["--no-warn-return-any", "--disable-error-code=func-returns-value"]
        # mypy knows `__all__` only by what a star import brings, so each module is imported so by another one.
        for module in MODULES:
            (program.parent / f"{starred(module)}.py").write_text(f"from {module} import *\n")
        source = str(self.tree / "bindings-python/python")
        return run(sys.executable, "-m", "mypy", *flags, program.name, cwd=program.parent, MYPYPATH=source)

    def uses(self) -> Iterator[Use]:
        source, options = self.tree / "bindings-python/python", Options()
        options.mypy_path, options.incremental, options.implicit_reexport = [str(source)], False, False
        sources = [BuildSource(None, name) for name in MODULES]
        built = build.build(sources, options)
        yield from Package([built.files[each.module] for each in sources]).uses()


def starred(module: str) -> str:
    return f"star_{module.replace('.', '_')}"


def exports(module: nodes.MypyFile) -> dict[str, nodes.SymbolNode]:
    """What `from module import *` gives, and what else a strict type checker lets a program take from the module."""
    found = {}
    for name, symbol in module.names.items():
        node = symbol.node
        if (
            node is None
            or isinstance(node, nodes.MypyFile)
            or (name.startswith("_") and name != "__version__")
        ):
            continue
        if symbol.module_public or not symbol.module_hidden:
            found[name] = node
    return found


class Package:
    """Writes the uses of what modules export."""

    def __init__(self, modules: list[nodes.MypyFile]) -> None:
        self.modules = modules
        self.public = {
            node.fullname: f"{module.fullname}.{name}"
            for module in reversed(modules)
            for name, node in exports(module).items()
        }
        self.imports = {"typing", *(module.fullname for module in modules)}
        self.declared: dict[str, str] = {}
        #: The classes that some call takes.
        self.taken: set[str] = set()
        #: What `Self` is.
        self.own = ""

    def uses(self) -> Iterator[Use]:
        found: list[Use] = []
        classes: dict[str, nodes.TypeInfo] = {}
        for module in self.modules:
            for name, node in exports(module).items():
                path = f"{module.fullname}.{name}"
                label = path.removeprefix("ponos.")
                if module.names[name].module_public:
                    self.imports.add(star := starred(module.fullname))
                    found.append((f"{label} in __all__", f"def _() -> object: return {star}.{name}"))
                if isinstance(node, nodes.TypeInfo) and self.public[node.fullname] == path:
                    classes[label] = node
                    found += self.members(label, node)
                elif isinstance(node, nodes.TypeInfo | nodes.TypeAlias):
                    found.append((label, f"def _() -> object: return {path}"))
                else:
                    found += self.value(label, "", path, type_of(node))
        for label, info in classes.items():
            found += self.constructor(label, info)
        yield from (("", f"import {name}") for name in sorted(self.imports))
        yield from (("", code) for code in self.declared.values())
        yield from found

    def members(self, label: str, info: nodes.TypeInfo) -> Iterator[Use]:
        if info.typeddict_type:
            for key, of in info.typeddict_type.items.items():
                made = f"{self.public[info.fullname]}({key}=value)"
                yield f"{label}.{key}", f"def _(value: {self.written(of)}) -> object: return {made}"
            return
        own = fill_typevars(info)
        instance = own.partial_fallback if isinstance(own, types.TupleType) else own
        self.own = written = self.written(instance)
        yield label, f"def _(o: {written}) -> object: return {self.public[info.fullname]}"
        for base in info.mro[1:-1]:
            if base.fullname in self.public or (
                not is_ours(base) and base.name not in ("Generic", "Protocol")
            ):
                mapped = self.written(map_instance_to_supertype(instance, base))
                yield f"{label} is {base.name}", f"def _(o: {written}) -> {mapped}: return o"
        owners = {name: base for base in reversed(info.mro) if is_ours(base) for name in base.names}
        for name, owner in owners.items():
            node, special = owner.names[name].node, name.startswith("__") and name.endswith("__")
            if name == "__match_args__":
                yield from self.patterns(label, info, type_of(node))
            if node is None or name in UNCALLED or not (name.isidentifier() and (special or name[0] != "_")):
                continue
            kind, is_method = type_of(node), not isinstance(node, nodes.Var)
            if (special and not is_method) or isinstance(node, nodes.TypeInfo | nodes.TypeAlias):
                continue
            if (
                isinstance(node, nodes.Decorator)
                and node.var.is_property
                and isinstance(kind, types.CallableType)
            ):
                kind, is_method = types.get_proper_type(kind.ret_type), False
            kind = expand_type_by_instance(kind, map_instance_to_supertype(instance, owner))
            yield from self.value(f"{label}.{name}", f"o: {written}", f"o.{name}", kind, bound=is_method)

    def patterns(self, label: str, info: nodes.TypeInfo, names: types.ProperType) -> Iterator[Use]:
        """The fields that `case Class(a, b)` matches, in their order."""
        for at, item in enumerate(names.items if isinstance(names, types.TupleType) else []):
            name = types.get_proper_type(item)
            name = name.last_known_value or name if isinstance(name, types.Instance) else name
            field = f"{self.public[info.fullname]}.__match_args__[{at}]"
            yield f"{label}.__match_args__", f"def _() -> {self.written(name)}: return {field}"

    def constructor(self, label: str, info: nodes.TypeInfo) -> Iterator[Use]:
        """Programs make what needs nothing internal. Results they only read, so those may get more fields."""
        made = info.get("__init__")
        is_result = info.metadata.get("dataclass", {}).get("frozen") and info.fullname not in self.taken
        if (
            made is None
            or made.node is None
            or is_result
            or made.node.fullname.rpartition(".")[0] not in self.public
        ):
            return
        kind = type_of(made.node)
        own = fill_typevars(info)
        if isinstance(kind, types.CallableType) and not any(map(self.is_internal, kind.arg_types[1:])):
            yield from self.value(
                f"{label}()", "", self.public[info.fullname], kind.copy_modified(ret_type=own), bound=True
            )

    def is_internal(self, kind: types.Type) -> bool:
        kind = types.get_proper_type(kind)
        if isinstance(kind, types.UnionType):
            return any(map(self.is_internal, kind.items))
        return (
            isinstance(kind, types.Instance) and is_ours(kind.type) and kind.type.fullname not in self.public
        )

    def value(
        self, label: str, owner: str, path: str, kind: types.ProperType, bound: bool = False
    ) -> Iterator[Use]:
        if isinstance(kind, types.Overloaded):
            for item in kind.items:
                yield from self.value(label, owner, path, item, bound)
        elif isinstance(kind, types.CallableType):
            yield label, self.calls(owner, path, kind.with_unpacked_kwargs(), bound)
        else:
            yield label, f"def _({owner}) -> {self.written(kind, result=True)}: return {path}"
            choices = kind.items if isinstance(kind, types.UnionType) else [kind]
            if words := [
                self.written(each)
                for each in map(types.get_proper_type, choices)
                if isinstance(each, types.LiteralType)
            ]:
                takes = ", ".join(filter(None, [owner, f"word: {' | '.join(words)}"]))
                yield label, f"def _({takes}) -> None: found = [{path}]; found.append(word)"

    def calls(self, owner: str, path: str, kind: types.CallableType, bound: bool) -> str:
        """Calls it with all arguments, with all by their names, and with only those that it needs."""
        takes, by_place, by_name, needed = [owner] if owner else [], [], [], []
        arguments = list(zip(kind.arg_names, kind.arg_kinds, kind.arg_types, strict=True))
        if (
            bound
            and (first := types.get_proper_type(arguments.pop(0)[2]))
            and owner
            and isinstance(first, types.Instance)
        ):
            # A method may be for only some objects of its class.
            takes = [f"o: {self.written(first)}"] if first.type.fullname == self.full(owner) else takes
        for at, (name, how, of) in enumerate(arguments):
            local = f"a{at}" if name is None or how.is_star() else name
            # mypy cannot tell `T` from a value of `V | T`.
            choices = of.items if isinstance(of := types.get_proper_type(of), types.UnionType) else []
            variables = [each for each in choices if isinstance(each, types.TypeVarType)]
            written = self.written(variables[-1] if len(variables) > 1 else of)
            self.taken.update(full for full, public in self.public.items() if public in written)
            if how.is_star():
                is_list = how == nodes.ARG_STAR
                takes.append(f"{local}: list[{written}]" if is_list else f"{local}: dict[str, {written}]")
                by_place.append(f"*{local}" if is_list else f"**{local}")
                continue
            takes.append(f"{local}: {written}")
            by_place.append(local if how.is_positional() else f"{local}={local}")
            by_name.append(local if name is None else f"{local}={local}")
            needed += by_place[-1:] if how.is_required() else []
        calls = dict.fromkeys(f"{path}({', '.join(each)})" for each in (by_place, by_name, needed))
        return f"def _({', '.join(takes)}) -> list[{self.written(kind.ret_type, result=True)}]: return [{', '.join(calls)}]"

    def full(self, owner: str) -> str:
        path = owner.removeprefix("o: ").partition("[")[0]
        return next(full for full, public in self.public.items() if public == path)

    def written(self, given: types.Type, result: bool = False) -> str:
        """A type by public names alone. A result may be a word that comes in a later release."""
        kind = types.get_proper_type(given)
        if isinstance(kind, types.Instance):
            return self.instance(kind)
        if isinstance(kind, types.UnionType):
            return " | ".join(dict.fromkeys(self.written(item, result) for item in kind.items))
        if isinstance(kind, types.LiteralType):
            return self.written(kind.fallback) if result else f"typing.Literal[{kind.value!r}]"
        if isinstance(kind, types.TypeVarType):
            return self.variable(kind)
        # The parameters of a program's own function may be any.
        if isinstance(kind, types.ParamSpecType) and kind.flavor != types.ParamSpecFlavor.BARE:
            return "typing.Any"
        if isinstance(kind, types.ParamSpecType | types.Parameters):
            return "..."
        if isinstance(kind, types.TupleType):
            named = kind.partial_fallback.type.fullname != "builtins.tuple"
            return (
                self.instance(kind.partial_fallback)
                if named
                else f"tuple[{', '.join(map(self.written, kind.items))}]"
            )
        if isinstance(kind, types.TypedDictType) and kind.fallback.type.fullname in self.public:
            return self.public[kind.fallback.type.fullname]
        if isinstance(kind, types.TypedDictType):
            name = kind.fallback.type.name
            fields = ", ".join(f"{key!r}: {self.written(of)}" for key, of in kind.items.items())
            self.declared.setdefault(name, f"{name} = typing.TypedDict({name!r}, {{{fields}}})")
            return name
        if isinstance(kind, types.CallableType):
            takes = (
                "..."
                if kind.is_ellipsis_args or kind.param_spec()
                else f"[{', '.join(map(self.written, kind.arg_types))}]"
            )
            return f"typing.Callable[{takes}, {self.written(kind.ret_type)}]"
        if isinstance(kind, types.TypeType):
            return f"type[{self.written(kind.item)}]"
        simple = {
            types.NoneType: "None",
            types.AnyType: "typing.Any",
            types.UninhabitedType: "typing.NoReturn",
        }
        if type(kind) not in simple:
            raise ToolError(f"there is no form for the type {kind}: teach tools/release/api/python_api.py")
        return simple[type(kind)]

    def instance(self, kind: types.Instance) -> str:
        """An internal class is written as the nearest class that a program can name."""
        if kind.type.is_protocol and self.is_internal(kind):
            return "typing.Any"
        info = next(base for base in kind.type.mro if base.fullname in self.public or not is_ours(base))
        arguments = [self.written(each) for each in map_instance_to_supertype(kind, info).args]
        if info.fullname == "builtins.tuple":
            arguments.append("...")
        if not is_ours(info) and info.module_name != "builtins":
            self.imports.add(info.module_name)
        name = self.public.get(info.fullname, info.fullname.removeprefix("builtins."))
        return f"{name}[{', '.join(arguments)}]" if arguments else name

    def variable(self, kind: types.TypeVarType) -> str:
        if kind.id.is_self():
            return self.own
        if self.is_internal(kind.upper_bound):
            return "typing.Any"
        name = kind.name.strip("_").removesuffix("_co")
        limits = [self.written(each) for each in kind.values]
        if (bound := self.written(kind.upper_bound)) != "object":
            limits.append(f"bound={bound}")
        self.declared.setdefault(name, f"{name} = typing.TypeVar({', '.join([repr(name), *limits])})")
        return name


def is_ours(info: nodes.TypeInfo) -> bool:
    return info.fullname.startswith("ponos.")


def type_of(node: nodes.SymbolNode | None) -> types.ProperType:
    # A decorator such as `contextmanager` changes the type.
    kind = (
        (node.var.type or node.func.type)
        if isinstance(node, nodes.Decorator)
        else getattr(node, "type", None)
    )
    return types.get_proper_type(kind) or types.AnyType(types.TypeOfAny.unannotated)
