"""The examples of docs/programs: in Python for a page of the repository, and in tabs for the site."""

import os
import re
import textwrap
from pathlib import Path
from typing import NamedTuple

from pages import ROOT


class Language(NamedTuple):
    title: str
    fence: str
    file: str


LANGUAGES = [
    Language("Python", "python", "main.py"),
    Language("TypeScript", "ts", "main.ts"),
    Language("Go", "go", "main.go"),
    Language("Kotlin", "kotlin", "Main.kt"),
    Language("Rust", "rust", "main.rs"),
]
PROGRAMS = ROOT / "docs/programs"


def block(fence: str, file: Path) -> str:
    return f"```{fence}\n{file.read_text()}```\n"


def output(name: str) -> str:
    return f"It prints:\n\n{block('text', PROGRAMS / name / 'printed.txt')}"


def copy_for(page: Path, name: str) -> str:
    """GitHub has neither tabs nor includes, so a page gets one language, and links to the others."""
    first, *others = LANGUAGES
    folder = os.path.relpath(PROGRAMS / name, page.parent)
    links = ", ".join(f"[{language.title}]({folder}/{language.file})" for language in others)
    return (
        f"{block(first.fence, PROGRAMS / name / first.file)}\n{output(name)}\nThe same program in {links}.\n"
    )


def tab(title: str, content: str) -> str:
    return f'=== "{title}"\n\n{textwrap.indent(content.strip(), "    ")}\n\n'


def tabs_of_example(name: str) -> str:
    tabs = [tab(each.title, block(each.fence, PROGRAMS / name / each.file)) for each in LANGUAGES]
    return "".join(tabs) + output(name)


def tabs_of_region(content: str) -> str:
    """In a region `tabs`, a line with only a bold title begins a tab."""
    parts = re.split(r"(?m)^\*\*(\w+)\*\*$", content)
    return "".join(tab(title, text) for title, text in zip(parts[1::2], parts[2::2], strict=True))
