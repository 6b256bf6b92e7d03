"""The code blocks of the guides."""

import re

from .paths import ROOT


def blocks(page: str, language: str) -> list[str]:
    found = re.findall(r"(?ms)^```(\w*)\n(.*?)^```$", (ROOT / page).read_text())
    return [text for name, text in found if name == language]


def block(page: str, language: str, part: str) -> str:
    """The one block of this language that has this text."""
    [text] = [text for text in blocks(page, language) if part in text]
    return text
