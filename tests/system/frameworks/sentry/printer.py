"""A transport of Sentry that prints events, and sends nothing."""

import json
import os

from sentry_sdk.envelope import Envelope
from sentry_sdk.transport import Transport


class Printer(Transport):
    def capture_envelope(self, envelope: Envelope) -> None:
        if event := envelope.get_event():
            error = event["exception"]["values"][-1]
            function = error["stacktrace"]["frames"][-1]["function"]
            line = {"error": error["value"], "function": function, "user": event.get("user", {}).get("id")}
            os.write(1, f"{json.dumps(line)}\n".encode())  # one write, because processes share the pipe
