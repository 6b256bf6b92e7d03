"""The build files of Kotlin's README, and the example for Spring Boot, with Maven and Gradle. `make test-full` runs this."""

import os
import shutil
import subprocess

import pytest
from draining import finishes_its_task_after_sigterm
from ponos_testing.pages import block, blocks
from ponos_testing.paths import ROOT

README = "bindings-kotlin/README.md"
#: Not the user's own, so that a test never replaces a jar that they have installed.
REPOSITORY = ROOT / "target/frameworks/maven"
GRADLE_HOME = ROOT / "target/frameworks/gradle-home"
SHORT_LIVED = " ".join(
    line
    for line in (ROOT / "tools/packaging/short-lived.jvm").read_text().splitlines()
    if line.startswith("-")
)
#: No daemon may outlive the test.
GRADLE_PROPERTIES = f"""
org.gradle.daemon=false
org.gradle.jvmargs=-Xmx1g {SHORT_LIVED}
kotlin.compiler.execution.strategy=in-process
systemProp.maven.repo.local={REPOSITORY}
"""


def shell(line, folder):
    variables = {
        "PONOS": str(ROOT),
        "MAVEN_OPTS": f"{SHORT_LIVED} -Dmaven.repo.local={REPOSITORY} -Dkotlin.compiler.daemon=false",
        "GRADLE_USER_HOME": str(GRADLE_HOME),
    }
    done = subprocess.run(
        ["bash", "-ec", line],
        cwd=folder,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
    return done.stdout


@pytest.fixture(scope="module", autouse=True)
def installed(tmp_path_factory):
    GRADLE_HOME.mkdir(parents=True, exist_ok=True)
    (GRADLE_HOME / "gradle.properties").write_text(GRADLE_PROPERTIES)
    shutil.rmtree(REPOSITORY / "io/github/ponos-dev", ignore_errors=True)
    shell(block(README, "sh", "install-file"), tmp_path_factory.mktemp("empty"))


def test_the_sources_are_installed_too():
    assert list(REPOSITORY.glob("io/github/ponos-dev/ponos/*/ponos-*-sources.jar"))


@pytest.mark.parametrize("tool", ["mvn", "gradle"])
def test_the_build_files_of_the_readme_run_its_first_program(tool, tmp_path):
    files = {"src/main/kotlin/Main.kt": blocks(README, "kotlin")[0]}
    if tool == "mvn":
        files["pom.xml"] = block(README, "xml", "<project>")
    else:
        files |= {
            name: block(README, "", f"// {name}") for name in ("settings.gradle.kts", "build.gradle.kts")
        }
    (tmp_path / "src/main/kotlin").mkdir(parents=True)
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert blocks(README, "text")[0] in shell(block(README, "sh", f"{tool} --quiet"), tmp_path)


@pytest.mark.parametrize("tool", ["mvn", "gradle"])
def test_spring_boot_drains_on_sigterm(tool, own_redis, tmp_path):
    folder = shutil.copytree(ROOT / "examples/spring-boot", tmp_path / "spring-boot")
    lines = block("docs/frameworks.md", "sh", "bootJar").splitlines()
    [line] = [line for line in lines if line.startswith(tool)]
    build, start = line.split(" && ")
    shell(build, folder)
    finishes_its_task_after_sigterm(start.split(), folder, own_redis)
