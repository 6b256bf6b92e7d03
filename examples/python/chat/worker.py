"""The tasks that call the provider. Run any number of workers in this folder: `ponos worker worker:app`."""

import json
from http.client import HTTPResponse
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import ponos
from ponos.sync import Job
from settings import PONOS_URL, PROVIDER_URL, QUOTA_SECONDS, QUOTA_TOKENS

MAX_ANSWER_TOKENS = 200
# The estimate of a full call has to fit into the quota of one period, or `spend` fails.
MAX_TEXT_BYTES = 300
TEXTS_PER_CALL = 16
# The budget counts tokens at `spend`, and the provider only when the request arrives.
MAX_TRAVEL_SECONDS = 1

# Output and results go with their task, so enough tasks have to be kept for the largest upload.
app = ponos.App[Any](PONOS_URL, "chat", codec=ponos.json, keep_done=10_000)


@app.on_start
def set_budget() -> None:
    app.open_sync().pool.limit_budget("tokens", rate=QUOTA_TOKENS, period=QUOTA_SECONDS + MAX_TRAVEL_SECONDS)


@app.task(retries=3)
def answer(job: Job[str]) -> str:
    receipt = job.spend("tokens", estimate(job.payload) + MAX_ANSWER_TOKENS)
    words: list[str] = []
    with post(job, receipt, "/answers", prompt=job.payload, max_tokens=MAX_ANSWER_TOKENS) as response:
        for line in map(json.loads, response):
            if "tokens" in line:
                job.settle(receipt, line["tokens"])
                job.publish("tokens", line["tokens"])
                return "".join(words)
            job.output(line["text"])  # if this attempt does not succeed, readers are told to discard it
            words.append(line["text"])
    raise ConnectionError("the provider has hung up in the middle of an answer")


@app.task(together=TEXTS_PER_CALL, retries=3)
def embed(jobs: list[Job[str]]) -> list[list[int]]:
    texts = [job.payload for job in jobs]
    payer = jobs[0]  # any job can spend or hold for the whole call
    receipt = payer.spend("tokens", sum(map(estimate, texts)))
    with post(payer, receipt, "/embeddings", texts=texts) as response:
        reply = json.load(response)
    payer.settle(receipt, reply["tokens"])
    return list(reply["vectors"])


def estimate(text: str) -> int:
    """Only the provider knows the true number of tokens. Too many are safe, and `settle` gives them back."""
    return len(text.encode()) // 3 + 1


def post(job: Job[str], receipt: str, path: str, **body: object) -> HTTPResponse:
    request = Request(PROVIDER_URL + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
    try:
        response: HTTPResponse = urlopen(request, timeout=60)
    except HTTPError as error:
        error.close()
        if error.code == 429:  # the budget does not know of other programs that use the same quota
            job.settle(receipt, 0)
            job.hold_kind(float(error.headers["Retry-After"]))  # does not return, and uses no retry
        raise
    return response
