"""Records what tasks do. `effects.py MODULE…` runs the stories of these modules, and prints what each has seen."""

import importlib
import json
import os
import sys
import traceback
from pathlib import Path

from ponos_testing.waiting import HANG_SECONDS, until

FOLDER = Path(os.environ["EFFECTS"])


def note(topic, value=None):
    with open(FOLDER / f"{topic}.notes", "a") as file:
        file.write(f"{value!r}\n")


def notes(topic):
    file = FOLDER / f"{topic}.notes"
    return file.read_text().split("\n")[:-1] if file.exists() else []


def wait_for(topic, count=1):
    until(lambda: len(notes(topic)) >= count, f"{count} notes of {topic}")
    return notes(topic)


def raised(function, *args, **kwargs):
    """The name of the exception of a call."""
    try:
        function(*args, **kwargs)
    except Exception as error:  # noqa: BLE001 (any is an effect)
        return type(error).__name__
    return None


def value(result):
    return result.get(timeout=HANG_SECONDS, interval=0.01)


def end(result):
    """The last state of a task, with its result or the name of its exception."""
    until(result.ready, f"the end of {result.id}")
    found = result.result
    return result.state, type(found).__name__ if isinstance(found, Exception) else repr(found)


def main():
    seen = {}
    for module in map(importlib.import_module, sys.argv[1:]):
        for name, story in list(vars(module).items()):
            if name.startswith("story_"):
                try:
                    seen[name] = {"effects": story()}
                except Exception:  # noqa: BLE001 (the test of this story shows it)
                    seen[name] = {"error": traceback.format_exc()}
    print(json.dumps(seen, default=repr))


if __name__ == "__main__":
    main()
