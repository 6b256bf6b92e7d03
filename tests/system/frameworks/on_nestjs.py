"""The example for NestJS, on the npm package. `make test-full` runs this."""

import shutil
import subprocess

from draining import finishes_its_task_after_sigterm
from ponos_testing.pages import block
from ponos_testing.paths import ROOT


def test_it_drains_on_sigterm(own_redis, tmp_path):
    folder = shutil.copytree(ROOT / "examples/nestjs", tmp_path / "nestjs")
    *build, start = block("docs/frameworks.md", "sh", "npm run build").splitlines()
    subprocess.run(["bash", "-ec", "\n".join([f"PONOS={ROOT}", *build])], cwd=folder, check=True)
    finishes_its_task_after_sigterm(start.split(), folder, own_redis)
