"""The cargo features of the public crates. The listing of Rust is compiled with all of them, so it misses a renamed one."""

from __future__ import annotations

import json
from collections.abc import Iterator

from listing import Enumerated, output
from rust_api import PUBLIC

#: Only the simulator of this workspace uses it.
INTERNAL_FEATURES = ("simulation",)


class Features(Enumerated):
    def names(self) -> Iterator[str]:
        metadata = output("cargo", "metadata", "--format-version=1", "--no-deps", cwd=self.tree)
        for package in json.loads(metadata)["packages"]:
            if package["name"].replace("-", "_") in PUBLIC:
                yield from feature_facts(package["name"], package["features"])


def feature_facts(crate: str, features: dict[str, list[str]]) -> Iterator[str]:
    for feature, enabled in features.items():
        if feature in INTERNAL_FEATURES:
            continue
        yield f"{crate}/{feature}"
        yield from (f"{crate}/{feature} enables {other}" for other in enabled if other in features)
