"""The command that starts the example of an order in each language."""

import os
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

from ponos_testing.paths import INSTALLED, ROOT

LANGUAGES = ["rust", "python", "node", "go", "kotlin"]

EXAMPLES = ROOT / "examples"


@cache
def command(language: str) -> list[str | Path]:
    match language:
        case "rust":
            return [ROOT / "target/debug/ponos-example-order"]
        case "node":
            # An import is looked for upwards from the file that has it.
            return ["node", shutil.copy(EXAMPLES / "node/order.mjs", INSTALLED / "node/order.mjs")]
        case "go":
            return [built_in_go()]
        case "kotlin":
            subprocess.run([ROOT / "tools/kotlin.sh", "tests"], check=True)
            return ["java", f"@{INSTALLED}/kotlin/tests/options", "order.OrderKt"]
    return [sys.executable, EXAMPLES / "python/order.py"]


def built_in_go() -> Path:
    folder = INSTALLED / "go/order"
    shutil.copytree(EXAMPLES / "go/order", folder, dirs_exist_ok=True)
    # These would override the file that names the installed module.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(["go", "build", "-o", "order"], cwd=folder, env=environment, check=True)
    return folder / "order"
