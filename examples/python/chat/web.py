"""Serves the page, adds its tasks, and passes their output on: `python web.py [PORT]`.

It keeps nothing itself, so a browser can go on with any such server. It has no login.
"""

import json
import sys
from pathlib import Path
from urllib.parse import unquote

import ponos
from serving import JsonHandler, serve
from worker import MAX_TEXT_BYTES, app

PAGE = Path(__file__).with_name("page.html")
MAX_DOCUMENTS = 1_000


def checked(text: object) -> str:
    if not isinstance(text, str) or not 0 < len(text.encode()) <= MAX_TEXT_BYTES:
        raise ValueError(f"give a text of 1 to {MAX_TEXT_BYTES} bytes")
    return text


class Web(JsonHandler):
    def do_GET(self) -> None:
        if self.path == "/":
            self.begin("text/html; charset=utf-8")
            self.wfile.write(PAGE.read_bytes())
        elif self.path.startswith("/answers/"):
            self.stream_answer(unquote(self.path.removeprefix("/answers/")))
        else:
            self.send_error(404)

    def do_POST(self) -> None:
        try:
            if self.path == "/questions":
                self.reply(pool.enqueue("answer", checked(self.read_json())).id)
            elif self.path == "/documents":
                self.embed(self.read_json())
            else:
                self.send_error(404)
        except ponos.PonosError as error:
            self.reply({"error": str(error)}, 503)
        except ValueError as error:
            self.reply({"error": str(error)}, 400)

    def embed(self, documents: object) -> None:
        if not isinstance(documents, list) or not 0 < len(documents) <= MAX_DOCUMENTS:
            raise ValueError(f"give 1 to {MAX_DOCUMENTS} documents")
        # Each document is a task of its own. It is the worker that puts them together.
        batch = pool.enqueue_many("embed", [checked(document) for document in documents])
        self.reply([pool.task(task_id).result() for task_id in batch.tasks])

    def stream_answer(self, task_id: str) -> None:
        self.begin("text/event-stream")
        try:
            task = pool.task(task_id)
            # A browser that reconnects sends the last id that it has seen. A new page reads from the start.
            for item in task.watch_output(self.headers.get("Last-Event-ID")):
                name = "discard" if item.is_discard else "chunk"
                self.send_event(name, {"index": item.index, "text": item.text}, item.cursor)
            self.send_event("end", f"Done, for {task.published('tokens')} tokens.")
        except (ponos.ConflictError, ponos.InvalidError, ponos.NotFoundError) as error:
            # Asking again cannot help. After any other error the connection just ends, and the browser does ask.
            self.send_event("end", f"Failed: {error}")

    def send_event(self, name: str, data: object, cursor: str | None = None) -> None:
        id_line = f"id: {cursor}\n" if cursor else ""
        # As JSON, a line break in the text cannot end the event.
        self.wfile.write(f"{id_line}event: {name}\ndata: {json.dumps(data)}\n\n".encode())


if __name__ == "__main__":
    pool = app.open_sync().pool
    serve("chat", Web, int(sys.argv[1]) if len(sys.argv) > 1 else 8000)
