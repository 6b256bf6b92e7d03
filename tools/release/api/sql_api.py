"""SQL: the public functions and views of Postgres, from the catalogue of a real server. SQLite has none.

Each line is one fact that a statement may rely on. So an optional argument or a column at the end only adds lines.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any

import installed
from listing import Enumerated, ToolError

REFERENCE = "docs/reference/sql.md"

FUNCTIONS_QUERY = """
    SELECT proname AS name, pg_get_function_result(oid) AS result, pronargs - pronargdefaults AS required, (
        SELECT coalesce(json_agg(argument ORDER BY position), '[]') FROM (
            SELECT position, proargnames[position] AS name, format_type(type, NULL) AS type,
                pg_get_function_arg_default(pg_proc.oid, position::integer) AS default
            FROM unnest(proargtypes) WITH ORDINALITY AS types (type, position)
        ) argument
    ) AS arguments
    FROM pg_proc WHERE pronamespace = 'ponos'::regnamespace AND prokind = 'f'
"""
COLUMNS_QUERY = """
    SELECT relname AS view, attnum AS position, attname AS name, format_type(atttypid, atttypmod) AS type
    FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid
    WHERE relnamespace = 'ponos'::regnamespace AND relkind = 'v'
"""


class Sql(Enumerated):
    def names(self) -> Iterator[str]:
        with installed.postgres() as server:
            yield from catalogue(server)

    def listing(self) -> str:
        """Only what the reference describes is public. A check does not read that page."""
        page = (self.tree / REFERENCE).read_text()
        first_cells = " ".join(re.findall(r"(?m)^\| ([^|]*)", page))
        functions = re.findall(r"`(\w+)\(", first_cells)
        views = re.findall(r"(?m)^`(\w+)` has ", page)
        if not functions or not views:
            raise ToolError(f"{REFERENCE} has another form: teach tools/release/api/sql_api.py")
        subjects = [f"function {name}" for name in functions] + [f"view {name}" for name in views]
        lines = []
        for subject in sorted(subjects):
            facts = [fact for fact in self.current if fact.startswith(f"{subject} ")]
            if not facts:
                raise ToolError(f"{REFERENCE} has the {subject}, and the schema does not")
            lines += sorted(facts)
        return "".join(f"{line}\n" for line in lines)


def catalogue(server: Any) -> Iterator[str]:
    """The facts about all functions and views of the schema."""
    functions = rows(server, FUNCTIONS_QUERY)
    names = [function["name"] for function in functions]
    for function in functions:
        # An overload can make a call ambiguous, and its facts would mix with those of the original.
        if names.count(function["name"]) == 1:
            yield f"function {function['name']} has no overload"
        yield from function_facts(function)
    for column in rows(server, COLUMNS_QUERY):
        yield f"view {column['view']} column {column['position']:02} {column['name']} {column['type']}"


def function_facts(function: dict[str, Any]) -> Iterator[str]:
    subject = f"function {function['name']}"
    yield f"{subject} returns {function['result']}"
    for count in range(function["required"], len(function["arguments"]) + 1):
        yield f"{subject} takes {count:02} arguments"
    for argument in function["arguments"]:
        place = f"{subject} argument {argument['position']:02} {argument['name']}"
        yield f"{place} {argument['type']}"
        if argument["default"] is not None:
            yield f"{place} defaults to {argument['default']}"


def rows(server: Any, query: str) -> list[dict[str, Any]]:
    return list(json.loads(server.sql(f"SELECT coalesce(json_agg(found), '[]') FROM ({query}) found")))
