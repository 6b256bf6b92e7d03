"""HTTP routes: those that the installed dashboard and sidecar answer, with the dashboard's pages and the sidecar's parameters."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from itertools import product
from urllib.parse import urlsplit

import installed
from installed import request
from listing import UNKNOWN, Probed

METHODS = ("GET", "HEAD", "PUT", "POST", "DELETE")
NO_ROUTE = (404, 405)


class Dashboard(Probed):
    def candidates(self) -> Iterator[str]:
        yield "GET /"
        for method, file in (("GET", "routes"), ("GET", "reads"), ("POST", "actions")):
            words = self.literals(f"cli/src/dashboard/{file}.rs")
            yield from (f"{method} /api/{word}" for word in words)
            yield from (f"{method} /api/{first}/{second}" for first, second in product(words, words))
        yield from pages((self.tree / "cli/web/main.js").read_text())

    def offered(self, names: Iterable[str]) -> set[str]:
        with installed.module("ponos.sync").open("memory://") as client:
            # The dashboard opens the object before it looks at the rest of the path.
            client.pool("a").enqueue("kind", b"")
            client.stream("a").publish("topic", b"")
            address = urlsplit(client.dashboard(listen="0")).netloc
            routes = {name for name in names if not name.startswith("page") and has_endpoint(address, name)}
            return routes | pages(request(address, "GET", "/main.js").body)


def pages(script: str) -> set[str]:
    """The addresses that operators bookmark, from the router's table."""
    table = script.partition("const PAGES = {")[2].partition("\n};")[0]
    return {f"page {name}" for name in re.findall(r'(?m)^  "?([\w/-]+)"?:', table)}


def has_endpoint(address: str, route: str) -> bool:
    """A missing task is a 404 too, so the answer is compared with that for an unknown path."""
    method, path = route.split()
    parent = path.rpartition("/")[0]
    answer = request(address, method, path, "scope=a&name=a")
    return answer != request(address, method, f"{parent}/{UNKNOWN}", "scope=a&name=a")


class Sidecar(Probed):
    def candidates(self) -> Iterator[str]:
        yield from (f"probes GET /{word}" for word in self.literals("cli/src/sidecar/probes.rs"))
        kinds = self.literals("cli/src/sidecar/rest/routes.rs")
        for method, kind, rest in product(METHODS, kinds, ("", "/NAME", "/NAME/KEY")):
            yield f"http {method} /v1/{kind}{rest}"

    def offered(self, names: Iterable[str]) -> set[str]:
        routes = {name.partition("?")[0] for name in names}
        with installed.sidecar() as addresses:
            return {name for route in routes for name in with_parameters(addresses, route)}


def with_parameters(addresses: dict[str, str], route: str) -> Iterator[str]:
    """A route refuses an unknown parameter before it does anything, and lists those that it takes."""
    port, method, path = route.split()
    answer = request(addresses[port], method, f"{path}?{UNKNOWN}=1")
    if answer.status in NO_ROUTE:
        return
    yield route
    if known := re.search(r"takes the parameters \[(.*?)\]", answer.body):
        yield from (f"{route}?{name}" for name in re.findall(r"\w+", known[1]))
