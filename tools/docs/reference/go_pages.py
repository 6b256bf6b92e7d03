"""Writes the reference of the Go module with pkgsite: `go_pages.py PKGSITE FOLDER`.

pkgsite is a server. This script starts it, and saves its pages without the parts that need a server.
"""

# The libraries are in the environment of tools/docs/reference.sh alone.
# mypy: disable-error-code="import-not-found"

from __future__ import annotations

import os
import re
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, build_opener

from bs4 import BeautifulSoup

SOURCE = Path(__file__).parents[3] / "bindings-go"
MODULE = "/github.com/ponos-dev/ponos-go"
#: The file of each package.
PAGES = {MODULE: "index.html", f"{MODULE}/otelponos": "otelponos.html"}
#: Opens and closes the branches of the outline.
SCRIPT = "/static/frontend/unit/main/main.js"
#: The frame of pkg.go.dev, and the links and buttons that call the server.
UNWANTED = """script, link:not([rel=stylesheet]), body > :not(main), .go-Main-banner, .go-Main-header, .go-Main-aside,
    .UnitOutline-jumpTo, .UnitReadme, .UnitFiles, .UnitDirectories, .UnitBuildContext-titleContext, .Documentation-exampleButtonsContainer,
    li:has(> a[href="#section-readme"]), li:has(> a[href="#section-sourcefiles"]), li:has(> a[href="#section-directories"])"""


class Site:
    def __init__(self, address: str, folder: Path) -> None:
        self.address = address
        self.folder = folder

    def read(self, path: str) -> bytes:
        with build_opener(ProxyHandler({})).open(f"http://{self.address}{path}") as answer:
            return bytes(answer.read())

    def save_asset(self, url: str) -> str:
        """Returns its path within the folder."""
        path = urlsplit(url).path
        file = self.folder / path.lstrip("/")
        if not file.exists():
            content = self.read(path)
            if file.suffix == ".css":
                up = "../" * (path.count("/") - 1)
                text = re.sub(
                    r"url\((/static/[^)]+)\)",
                    lambda it: f"url({up}{self.save_asset(it[1])})",
                    content.decode(),
                )
                content = text.encode()
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
        return path.lstrip("/")

    def save_page(self, path: str) -> None:
        page = BeautifulSoup(self.read(path), "html.parser")
        if not page.select(".Documentation-function"):
            sys.exit(f"pkgsite shows no functions of {path}")
        for part in page.select(UNWANTED):
            part.extract()
        for link in page.select('a[href^="/"]'):
            redirect(link)
        for style in page.select("link"):
            style["href"] = self.save_asset(style["href"])
        for picture in page.select('img[src^="/"]'):
            picture["src"] = self.save_asset(picture["src"])
        links = " · ".join(f'<a href="{file}">{package[1:]}</a>' for package, file in PAGES.items())
        page.select_one(".UnitDoc").insert(0, BeautifulSoup(f"<p>{links}</p>", "html.parser"))
        page.body.append(page.new_tag("script", type="module", src=self.save_asset(SCRIPT)))
        (self.folder / PAGES[path]).write_text(str(page))


def redirect(link: Any) -> None:
    """Points a link to a saved page, or to the docs of another module."""
    path, mark, name = link["href"].partition("#")
    package = re.sub(r"@[^/]+", "", path)
    if path.startswith("/files/"):
        link.unwrap()
    else:
        link["href"] = PAGES.get(package, f"https://pkg.go.dev{package}") + mark + name


@contextmanager
def server(program: str) -> Iterator[str]:
    """Yields the address of a pkgsite that listens."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        host, port = free.getsockname()
    command = [program, "-list=false", f"-http={host}:{port}", ".", "otelponos"]
    # For each page, pkgsite asks two other sites whether they know the module. As its own proxy, it reaches none.
    offline = {"HTTPS_PROXY": f"http://{host}:{port}", "NO_PROXY": "", "no_proxy": "", "GOPROXY": "off"}
    environment = os.environ | offline | {"GOWORK": "off"}
    with subprocess.Popen(command, cwd=SOURCE, env=environment) as process:
        try:
            while not listens(host, port):
                if process.poll() is not None:
                    sys.exit("pkgsite has ended")
                time.sleep(0.2)
            yield f"{host}:{port}"
        finally:
            process.terminate()


def listens(host: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


if __name__ == "__main__":
    with server(sys.argv[1]) as address:
        site = Site(address, Path(sys.argv[2]))
        for path in PAGES:
            site.save_page(path)
