"""Where handlers run, and the command that starts the service there."""

import os
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

from ponos_testing.paths import INSTALLED, ROOT

HOSTS = ["rust", "python", "python-threads", "python-children", "node", "go", "kotlin"]

HERE = Path(__file__).parent


@cache
def command(host: str) -> list[str | Path]:
    match host:
        case "rust":
            return [ROOT / "target/debug/handler_service"]
        case "node":
            # An import is looked for upwards from the file that has it.
            return ["node", shutil.copy(HERE / "service.mjs", INSTALLED / "node/handler-service.mjs")]
        case "go":
            return [built_in_go()]
        case "kotlin":
            subprocess.run([ROOT / "tools/packaging/kotlin.sh", "tests"], check=True)
            return ["java", f"@{INSTALLED}/kotlin/tests/options", "service.ServiceKt"]
    return [sys.executable, HERE / "service.py"]


def built_in_go() -> Path:
    folder = INSTALLED / "go/handler-service"
    shutil.copytree(HERE / "go", folder, dirs_exist_ok=True)
    # These would override the file that names the installed module.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("GOPROXY", "GOFLAGS", "GONOSUMDB")
    }
    environment["GOENV"] = str(INSTALLED / "go/goenv")
    subprocess.run(["go", "build", "-o", "service"], cwd=folder, env=environment, check=True)
    return folder / "service"
