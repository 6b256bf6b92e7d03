"""Writes the reference of the installed Python package with pdoc: `python_pages.py FOLDER`.

pdoc reads objects at run time, and lists a member only under the class that defines it. This script adds what an editor also shows:
members of internal bases, names outside `__all__`, and the docs and types of stubs.
"""

# The libraries are in the environment of tools/docs/reference.sh alone.
# mypy: disable-error-code="import-not-found"

from __future__ import annotations

import ast
import importlib
import inspect
import re
import sys
import warnings
from pathlib import Path
from typing import Any

import django
import ponos
from django.conf import settings
from pdoc import doc, render
from python_docs import Definition, Module, Package


def document(name: str, source: Module) -> Any:
    module = importlib.import_module(name)
    vars(module)["__all__"] = sorted(source.exports(), key=lambda each: (each[0].isupper(), each))
    page = doc.Module(module)
    for member in page.members.values():
        complete(member, source.find(member.name))
    return page


def complete(member: Any, definitions: list[Definition]) -> None:
    first = definitions[0]
    if member.kind == "variable":
        member.docstring = inspect.cleandoc(first.doc)
        if isinstance(first.node, ast.AnnAssign) and member.annotation is doc.empty:
            member.annotation_str = ": " + re.sub(r"\b_V\b", "V", ast.unparse(first.node.annotation))
        if type(member.default_value).__module__.startswith("ponos"):
            member.default_value_str = ""  # that of a codec is only an address
    if isinstance(first.node, ast.ClassDef) and member.kind == "class":
        known = first.module.members(first.node)
        shown = [each for each in member.members.values() if each.name in known]
        for each in shown:
            complete(each, known[each.name])
        # A constructor without a doc is not for programs.
        member.own_members = [each for each in shown if each.name != "__init__" or known[each.name][0].doc]
        member.inherited_members = {}
        member.bases = [
            base for base in member.bases if not base[0].startswith("ponos") or hasattr(ponos, base[1])
        ]
    # Markdown would join these lines into one paragraph.
    member.docstring = re.sub(r"(?m)^(Errors|Consistency|Cost):", r"\n**\1:**", member.docstring)


def main(folder: Path) -> None:
    # `ponos.django` can be imported only in a project.
    settings.configure()
    django.setup()
    # pdoc runs the imports that are meant for type checkers, and only a stub has this name.
    vars(ponos.events)["_MapEvent"] = ponos.Event
    render.configure(docformat="google", show_source=False, footer_text=f"Ponos {ponos.__version__}")
    sources = Package(Path(ponos.__file__).parents[1]).public()
    pages = {name: document(name, source) for name, source in sources.items()}
    pages["ponos"].submodules = [page for name, page in pages.items() if name != "ponos"]
    for name, page in pages.items():
        file = folder / f"{name.replace('.', '/')}.html"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(render.html_module(page, pages))
    (folder / "search.js").write_text(render.search_index(pages))


if __name__ == "__main__":
    with warnings.catch_warnings(record=True) as caught:
        # Django's classes are generic only for type checkers, so pdoc shows those annotations as they are written.
        warnings.filterwarnings(
            "ignore", r"Error parsing type annotation .* for ponos\.django\..*not subscriptable"
        )
        main(Path(sys.argv[1]))
    sys.exit("\n".join(str(each.message) for each in caught) or None)
