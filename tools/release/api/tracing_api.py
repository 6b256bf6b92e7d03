"""The OpenTelemetry adapters of Node and Go, by name only: their types need libraries that the other listings do without."""

from __future__ import annotations

import re
from collections.abc import Iterator

from listing import Enumerated


class Tracing(Enumerated):
    def names(self) -> Iterator[str]:
        source = (self.tree / "bindings-node/ts/otel.ts").read_text()
        for name in re.findall(r"(?m)^export (?:(?:async )?\w+|\{ \w+ as) (\w+)", source):
            yield f"@ponos/ponos/otel {name}"
        for file in self.tree.glob("bindings-go/otelponos/*.go"):
            for name in re.findall(r"(?m)^(?:func|type|var|const) ([A-Z]\w*)", file.read_text()):
                yield f"otelponos {name}"
