"""Finds the shell functions that a command uses, so that a change of another function repeats no stage."""

import re

#: A function with its comment. It has one line, or ends at a line that has only a bracket.
FUNCTION = re.compile(r"^(?:#.*\n)*(?P<name>\w+)\(\) (?:\{ .*\}|[{(]\n(?:.*\n)*?[})])$\n*", re.MULTILINE)


def used_code(scripts: list[str], commands: list[str]) -> list[str]:
    """The code of the scripts outside functions, and each function that is named by used code or by a command."""
    unused = {found["name"]: found[0] for script in scripts for found in FUNCTION.finditer(script)}
    used = [FUNCTION.sub("", script) for script in scripts]
    unread = [*used, *commands]
    while unread:
        called = [unused.pop(word) for word in re.findall(r"\w+", unread.pop()) if word in unused]
        used += called
        unread += called
    return used
