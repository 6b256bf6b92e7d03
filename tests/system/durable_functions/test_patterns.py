"""The examples of a saga, a cart and an agent print the same under replays and crashes."""

import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest
from ponos_testing.paths import INSTALLED, ROOT
from ponos_testing.waiting import HANG_SECONDS

MAX_EXAMPLE_LINES = 60
PRINTED = {
    "saga": [
        "book the flight",
        "book the hotel",
        "waiting for the payment",
        "release the hotel",
        "release the flight",
        "the trip is cancelled",
    ],
    "cart": ["with ink: 700", "with one pen: 550", "ann pays 550"],
    "agent": ["May I refund it?", "You have your money back."],
}
PYTHON = {name: ROOT / f"examples/python/{name}.py" for name in PRINTED}
TYPESCRIPT = [ROOT / f"examples/node/{name}.ts" for name in PRINTED]
TSC_FLAGS = "--ignoreConfig --strict --target es2022 --module nodenext --lib esnext --types node"


@cache
def compiled_typescript() -> Path:
    # An import is looked for upwards from the file that has it.
    folder = INSTALLED / "node/patterns"
    folder.mkdir(exist_ok=True)
    files = [shutil.copy(source, folder) for source in TYPESCRIPT]
    modules = ROOT / "bindings-node/node_modules"
    tsc = ["node", modules / "typescript/bin/tsc", *TSC_FLAGS.split(), "--typeRoots", modules / "@types"]
    subprocess.run([*tsc, *files], cwd=folder, check=True)
    return folder


@pytest.mark.parametrize("url", ["memory://", "memory://?replay=always", "memory://?crash=always"])
@pytest.mark.parametrize("language", ["python", "node"])
@pytest.mark.parametrize("name", PRINTED)
def test_an_example_prints_each_line_once(name: str, language: str, url: str) -> None:
    if language == "python":
        command = [sys.executable, PYTHON[name]]
    else:
        command = ["node", compiled_typescript() / f"{name}.js"]
    ran = subprocess.run([*command, url], capture_output=True, text=True, timeout=HANG_SECONDS, check=False)
    assert (ran.stdout.splitlines(), ran.returncode) == (PRINTED[name], 0), ran.stderr
    # A compensated cancel is no failure. Only the agent has one, of its model.
    assert [line for line in ran.stderr.splitlines() if "the model has hung up" not in line] == []


def test_the_python_examples_have_strict_types() -> None:
    mypy = [sys.executable, "-m", "mypy", "--strict", "--cache-dir", ROOT / "target/mypy-patterns"]
    subprocess.run([*mypy, *PYTHON.values()], check=True)


def test_the_examples_are_short() -> None:
    for source in [*PYTHON.values(), *TYPESCRIPT]:
        assert len(source.read_text().splitlines()) <= MAX_EXAMPLE_LINES, source
