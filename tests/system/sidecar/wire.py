"""A RESP client that keeps the types of the wire apart."""

import socket
from typing import Any

Word = bytes | str | int


class Error(str):
    """An error reply."""


def encode(*words: Word) -> bytes:
    parts = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%b\r\n" % (len(part), part) for part in parts)


class Connection:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.input = self.socket.makefile("rb")

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def read(self) -> Any:
        """A push is a tuple, and the null of RESP3 is `...`."""
        line = self.input.readline()
        marker, text = line[:1], line[1:-2].decode()
        match marker:
            case b"":
                raise EOFError
            case b"+":
                return text
            case b"-":
                return Error(text)
            case b":":
                return int(text)
            case b"_":
                return ...
            case b"$":
                return None if text == "-1" else self.input.read(int(text) + 2)[:-2]
            case b"*" | b">":
                items = [self.read() for _ in range(int(text))]
                return items if marker == b"*" else tuple(items)
            case b"%":
                return {self.read(): self.read() for _ in range(int(text))}
        raise AssertionError(line)

    def call(self, *words: Word) -> Any:
        return self.pipeline([list(words)])[0]

    def pipeline(self, commands: list[list[Word]]) -> list[Any]:
        self.socket.sendall(b"".join(encode(*words) for words in commands))
        return [self.read() for _ in commands]

    def script(self, lines: str) -> list[Any]:
        """A pipeline of commands with semicolons between them."""
        return self.pipeline([list(line.split()) for line in lines.split(";")])
