"""The story and the guide's programs on the drivers of Node, Go and Kotlin."""

import json
import os
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import guide
import pytest
import story
from ponos_testing.paths import ROOT
from ponos_testing.waiting import HANG_SECONDS
from shop import Shop

pytestmark = pytest.mark.tier("ci")

HERE = Path(__file__).parent
INSTALLED = ROOT / "target/installed"
Command = list[str | Path]


def environment(shop: Shop) -> dict[str, str]:
    return os.environ | {"DATABASE_URL": shop.url, "TRACEPARENT": story.TRACEPARENT}


def check_story(shop: Shop, command: Command) -> None:
    """A producer prints a line when it pauses, and goes on at the end of its input."""

    def produce(pause: Callable[[], None]) -> None:
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        with subprocess.Popen(command, env=environment(shop), text=True, **pipes) as process:
            try:
                assert process.stdout.readline() == "paused\n"
                pause()
                process.communicate(timeout=HANG_SECONDS)
                assert process.returncode == 0
            finally:
                process.kill()

    story.check(shop, produce)


def check_recipe(shop: Shop, command: Command) -> None:
    subprocess.run(command, env=environment(shop), check=True, timeout=HANG_SECONDS)
    guide.check_invoices(shop, 1)


@pytest.fixture(scope="module")
def node_project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The installed package beside the drivers."""
    folder = tmp_path_factory.mktemp("node")
    shutil.copytree(
        INSTALLED / "node/node_modules/@ponos", folder / "node_modules/@ponos", copy_function=link
    )
    for package in (HERE / "node_modules").iterdir():
        (folder / "node_modules" / package.name).symlink_to(package)
    shutil.copy(HERE / "package.json", folder)
    shutil.copy(HERE / "producer.mjs", folder)
    guide.write_files("ts", folder)
    return folder


def link(source: str, target: str) -> None:
    """Node looks for imports from the real path of a script, so only the large library can be a link."""
    (os.symlink if source.endswith(".node") else shutil.copy)(source, target)


@pytest.fixture(scope="module")
def prisma(node_project: Path, tmp_path_factory: pytest.TempPathFactory) -> None:
    folder = tmp_path_factory.mktemp("prisma")
    shutil.copytree(HERE / "prisma", folder, dirs_exist_ok=True)
    subprocess.run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=folder, check=True)
    # Prisma would download its engine for migrations, which `generate` does not use, and look for updates.
    offline = os.environ | {"PRISMA_SCHEMA_ENGINE_BINARY": shutil.which("false"), "CHECKPOINT_DISABLE": "1"}
    subprocess.run(["node_modules/.bin/prisma", "generate"], cwd=folder, env=offline, check=True)
    (node_project / "node_modules/@prisma").symlink_to(folder / "node_modules/@prisma")


@pytest.fixture(
    params=[
        "pg",
        *(
            pytest.param(name, marks=pytest.mark.tier("full"))
            for name in ("drizzle", "knex", "postgres", "prisma")
        ),
    ]
)
def node_driver(request: pytest.FixtureRequest) -> str:
    if request.param == "prisma":
        request.getfixturevalue("prisma")
    return request.param


def test_a_driver_of_node(shop: Shop, node_project: Path, node_driver: str) -> None:
    check_story(shop, ["node", node_project / "producer.mjs", node_driver])


def test_a_recipe_for_node_passes_strict_checks_and_runs(
    shop: Shop, node_project: Path, node_driver: str
) -> None:
    options = {
        "strict": True,
        "skipLibCheck": True,
        "module": "nodenext",
        "target": "es2022",
        "types": ["node"],
    }
    project = {"compilerOptions": options, "files": [f"with_{node_driver}.ts"]}
    (node_project / "tsconfig.json").write_text(json.dumps(project))
    subprocess.run([ROOT / "bindings-node/node_modules/.bin/tsc", "--project", node_project], check=True)
    check_recipe(shop, ["node", node_project / f"with_{node_driver}.js"])


@pytest.fixture(scope="module")
def go_producer(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("go")
    guide.write_files("go", folder)
    overlay = {"Replace": {str(HERE / "go/order.go"): str(folder / "order.go")}}
    (folder / "overlay.json").write_text(json.dumps(overlay))
    build = ["go", "build", "-overlay", folder / "overlay.json", "-o", folder / "producer"]
    subprocess.run(build, cwd=HERE / "go", check=True)
    return folder / "producer"


@pytest.mark.tier("full")
@pytest.mark.parametrize("driver", ["pgx", "sql"])
def test_a_driver_of_go(shop: Shop, go_producer: Path, driver: str) -> None:
    check_story(shop, [go_producer, driver])


@pytest.mark.tier("full")
def test_the_recipe_for_go(shop: Shop, go_producer: Path) -> None:
    check_recipe(shop, [go_producer, "guide"])


@pytest.fixture(scope="module")
def kotlin_producer(tmp_path_factory: pytest.TempPathFactory) -> Command:
    folder = tmp_path_factory.mktemp("kotlin")
    guide.write_files("kotlin", folder)
    shutil.copy(HERE / "kotlin/Producer.kt", folder)
    subprocess.run([ROOT / "tools/packaging/kotlin.sh", "compile", "transactions", folder], check=True)
    return ["java", f"@{INSTALLED}/kotlin/transactions/options", "ProducerKt"]


@pytest.mark.tier("full")
def test_jdbc(shop: Shop, kotlin_producer: Command) -> None:
    check_story(shop, [*kotlin_producer, "jdbc"])


@pytest.mark.tier("full")
def test_the_recipe_for_kotlin(shop: Shop, kotlin_producer: Command) -> None:
    check_recipe(shop, [*kotlin_producer, "guide"])
