"""The tests of Kotlin, as `tools/packaging/kotlin.sh tests` compiles them. The classes of the copy hide those of the jar."""

import os
import re
from pathlib import Path

from commands import ROOT, NoAnswer, output_of, run
from mutant import Test
from suite import HANG_SECONDS, BindingSuite, Verdict, read_verdict, source_of

COMPILED_TESTS = ROOT / "target/installed/kotlin/tests"
SHORT_LIVED = f"@{ROOT / 'tools/packaging/short-lived.jvm'}"
LONG_TAG = '@Tag("long")'


class KotlinSuite(BindingSuite):
    sources = "bindings-kotlin/src"
    copied = ("bindings-kotlin/pom.xml",)

    def in_ci(self, tests: set[Test]) -> set[Test]:
        return set(filter(is_in_ci, tests))

    def build(self) -> None:
        if not (COMPILED_TESTS / "options").exists():
            raise NoAnswer("the tests of Kotlin are not compiled: run `make ci ONLY='kotlin: tests'`")
        maven = ["env", f"MAVEN_OPTS={SHORT_LIVED}", "mvn", "--batch-mode", "--quiet"]
        settings = [f"-Dmaven.repo.local={ROOT}/target/maven", "-Dkotlin.compiler.daemon=false"]
        output_of([*maven, *settings, "kotlin:compile"], self.copy / "bindings-kotlin")

    def run_test(self, test: Test) -> Verdict:
        jars = (COMPILED_TESTS / "jars").read_text().strip()
        class_path = [str(self.copy / "target/kotlin/classes"), str(COMPILED_TESTS / "classes"), jars]
        java = ["java", SHORT_LIVED, "--class-path", os.pathsep.join(class_path)]
        junit = ["org.junit.platform.console.ConsoleLauncher", "execute", "--disable-ansi-colors"]
        method = f"--select-method=tests.{Path(test.program).stem}#{test.name}"
        ended = run([*java, *junit, method], limit_seconds=HANG_SECONDS)
        return read_verdict(test, ended, passed=r"^\[ +1 tests successful", failed=r"^\[ +1 tests failed")


def is_in_ci(test: Test) -> bool:
    """Whether the test exists, and neither it nor its class has the tag."""
    source = source_of(test)
    of_test = re.search(rf"(?m)^((?: +@.*\n)+) +fun `{re.escape(test.name)}`\(", source)
    of_class = re.search(rf"(?m)^((?:@.*\n)*)class {Path(test.program).stem}\b", source)
    if of_test is None or of_class is None:
        return False
    return LONG_TAG not in of_test[1] + of_class[1]
