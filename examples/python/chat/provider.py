"""Stands for the provider of a language model, with a real quota: `python provider.py [PORT]`.

POST /answers     {"prompt", "max_tokens"} -> a line {"text"} for each word, and then {"tokens"}
POST /embeddings  {"texts"} -> {"vectors", "tokens"}
GET  /stats       -> how many requests it has served and refused, and their tokens
"""

import hashlib
import math
import random
import sys
import threading
import time
from collections import deque

from serving import JsonHandler, serve
from settings import QUOTA_SECONDS, QUOTA_TOKENS

WORDS = ["a", "patient", "worker", "keeps", "every", "promise", "while", "the", "queue", "slowly", "turns"]
SECONDS_PER_WORD = 0.1

lock = threading.Lock()
charges = deque[tuple[float, int]]()  # when each leaves the period, and its tokens
stats = {"answers": 0, "embeddings": 0, "refused": 0, "tokens": 0}


def tokens_of(text: str) -> int:
    return math.ceil(len(text.encode()) / 4)


def charge(endpoint: str, tokens: int) -> float:
    """Returns 0 if the tokens fit into the quota, or else the seconds until they do."""
    with lock:
        now = time.monotonic()
        while charges and charges[0][0] <= now:
            charges.popleft()
        excess = sum(charged for _, charged in charges) + tokens - QUOTA_TOKENS
        if excess <= 0:
            charges.append((now + QUOTA_SECONDS, tokens))
            stats[endpoint] += 1
            stats["tokens"] += tokens
            return 0
        stats["refused"] += 1
        for leaves, charged in charges:
            excess -= charged
            if excess <= 0:
                return leaves - now
        return QUOTA_SECONDS


class Provider(JsonHandler):
    def do_GET(self) -> None:
        if self.path == "/stats":
            self.reply(stats)
        else:
            self.send_error(404)

    def do_POST(self) -> None:
        if self.path == "/answers":
            self.answer(**self.read_json())
        elif self.path == "/embeddings":
            self.embed(**self.read_json())
        else:
            self.send_error(404)

    def answer(self, prompt: str, max_tokens: int) -> None:
        # A model never says the same twice, so the halves of two answers do not make one.
        wording = random.choices(WORDS, k=random.randint(40, 60))
        words = [f"Take {random.randrange(10**6)},", f"on “{prompt}”:", *wording][:max_tokens]
        tokens = tokens_of(prompt) + len(words)
        if self.admit("answers", tokens):
            self.begin("application/x-ndjson")
            for word in words:
                self.write_json({"text": f"{word} "})
                time.sleep(SECONDS_PER_WORD)
            self.write_json({"tokens": tokens})

    def embed(self, texts: list[str]) -> None:
        tokens = sum(map(tokens_of, texts))
        if self.admit("embeddings", tokens):
            vectors = [list(hashlib.sha256(text.encode()).digest()[:8]) for text in texts]
            self.reply({"vectors": vectors, "tokens": tokens})

    def admit(self, endpoint: str, tokens: int) -> bool:
        if wait := charge(endpoint, tokens):
            self.reply({"error": "the quota is used up"}, 429, retry_after=math.ceil(wait))
        return not wait


if __name__ == "__main__":
    serve("provider", Provider, int(sys.argv[1]) if len(sys.argv) > 1 else 8001)
