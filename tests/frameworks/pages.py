"""The code blocks of the guides."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]


def blocks(page, language):
    found = re.findall(r"(?ms)^```(\w*)\n(.*?)^```$", (ROOT / page).read_text())
    return [text for name, text in found if name == language]


def block(page, language, part):
    """The one block of this language that has this text."""
    [text] = [text for text in blocks(page, language) if part in text]
    return text
