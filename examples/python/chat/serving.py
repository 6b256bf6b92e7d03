"""JSON over HTTP on loopback, for the provider and the web server."""

import json
from collections.abc import Callable
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

MAX_BODY_BYTES = 1 << 20


class JsonHandler(BaseHTTPRequestHandler):
    timeout = 60

    def handle(self) -> None:
        with suppress(ConnectionError):  # a reader may leave in the middle of a stream
            super().handle()

    def read_json(self) -> Any:
        size = int(self.headers.get("Content-Length", 0))
        # A page of another site cannot send this type without asking first.
        if self.headers.get_content_type() != "application/json" or not 0 <= size <= MAX_BODY_BYTES:
            raise ValueError(f"send application/json, at most {MAX_BODY_BYTES} bytes")
        return json.loads(self.rfile.read(size))

    def begin(self, content_type: str, status: int = 200, retry_after: int | None = None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Cache-Control", "no-store")
        if retry_after is not None:
            self.send_header("Retry-After", str(retry_after))
        self.end_headers()

    def write_json(self, value: object) -> None:
        self.wfile.write(f"{json.dumps(value)}\n".encode())

    def reply(self, value: object, status: int = 200, retry_after: int | None = None) -> None:
        self.begin("application/json", status, retry_after)
        self.write_json(value)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """A line for each request would hide what the worker logs."""


class Server(ThreadingHTTPServer):
    request_queue_size = 128  # with the default of 5, some of a worker's requests would arrive a second late


def serve(name: str, handler: Callable[..., JsonHandler], port: int) -> None:
    with Server(("127.0.0.1", port), handler) as server, suppress(KeyboardInterrupt):
        print(f"The {name} is at http://127.0.0.1:{server.server_port}", flush=True)
        server.serve_forever()
