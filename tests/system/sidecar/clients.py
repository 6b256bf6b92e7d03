"""Rounds of Python's libraries, or of the tools of Redis: clients.py libraries|tools PORT."""

import itertools
import subprocess
import sys
from collections.abc import Iterator

import flask
import flask_caching
import flask_session
import redis
from django.conf import settings
from django.contrib.sessions.backends.cache import SessionStore
from django.core.cache import BaseCache, caches
from ponos_testing.programs import find_program


def check_redis_py(client: redis.Redis, number: int) -> None:
    assert client.incr("py:count") == number
    assert client.pipeline().set("py:a", number, ex=1000).set("py:b", 5).decr("py:b").execute() == [
        True,
        True,
        4,
    ]
    assert client.ttl("py:a") > 0 and client.getdel("py:a") == b"%d" % number
    assert sorted(client.scan_iter("py:*")) == [b"py:b", b"py:count"]


def django_cache(url: str) -> BaseCache:
    backend = {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": url}
    settings.configure(CACHES={"default": backend}, SECRET_KEY="test")
    return caches["default"]


def check_django(cache: BaseCache, number: int) -> None:
    assert cache.add("count", 0) == (number == 1) and cache.incr("count") == number
    cache.set_many({"a": [number], "b": "text"}, 1000)
    assert cache.get_many(["a", "b", "c"]) == {"a": [number], "b": "text"}
    assert cache.touch("a", 2000) and cache.touch("a", None) and cache.delete("a") and not cache.has_key("a")
    session = SessionStore()
    session["number"] = number
    session.save()
    assert SessionStore(session.session_key)["number"] == number
    session.flush()


def check_flask_caching(cache: flask_caching.Cache, number: int) -> None:
    assert cache.add("a", number) and not cache.add("a", 0) and cache.set("b", [number])
    assert cache.get_many("a", "b") == [number, [number]]
    assert cache.delete("a") and cache.clear() and not cache.has("b")


def libraries(port: str) -> Iterator[int]:
    url, app = f"redis://127.0.0.1:{port}", flask.Flask("shop")
    client, django = redis.from_url(url), django_cache(url)
    app.config.update(
        SESSION_TYPE="redis", SESSION_REDIS=client, CACHE_TYPE="RedisCache", CACHE_REDIS_URL=url
    )
    flask_session.Session(app)
    cache, browser = flask_caching.Cache(app), app.test_client()

    @app.get("/")
    def visit() -> str:
        flask.session["visits"] = flask.session.get("visits", 0) + 1
        return str(flask.session["visits"])

    for number in itertools.count(1):
        check_redis_py(client, number)
        check_django(django, number)
        check_flask_caching(cache, number)
        assert browser.get("/").text == str(number)
        yield number


def tools(port: str) -> Iterator[int]:
    def run(program: str, line: str) -> str:
        ran = subprocess.run(
            [find_program(program), "-h", "127.0.0.1", "-p", port, *line.split()],
            capture_output=True,
            text=True,
            check=False,
        )
        assert ran.returncode == 0 and not ran.stderr, ran
        return ran.stdout

    for number in itertools.count(1):
        run("redis-benchmark", "-q -c 4 -n 40 -t ping,set,get,incr,mset")
        assert run("redis-cli", "-3 GET counter:__rand_int__") == f"{40 * number}\n"
        assert run("redis-cli", "--scan --pattern counter:*") == "counter:__rand_int__\n"
        yield number


if __name__ == "__main__":
    for done in {"libraries": libraries, "tools": tools}[sys.argv[1]](sys.argv[2]):
        print(done, flush=True)
