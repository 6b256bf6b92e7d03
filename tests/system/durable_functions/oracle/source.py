"""The source text of each shape, in Python and in JavaScript.

`run` is the `Run` of `workers/`: it stands for the world outside, and reports what the handler sees.
"""

import re
from string import Template
from textwrap import dedent, indent

PYTHON = {
    "module": """
        import asyncio

        import ponos
        from run import Declined, OutOfStock

        $programs
    """,
    "program": """
        async def program_$number(job, run):
            $body
    """,
    "again": """
        if job.payload["round"] == 0:
            job.again(job.payload | {"round": 1})
    """,
    "timeout option": ", timeout=$ms / 1000",
    "retries option": ", retries=9",
    "policy option": ", retries=9, retry_after=$ms / 1000, retry_after_max=0.2, retry_if=run.is_outage",
    "message": 'job.next_message(run.ask_for("$name")$options)',
    "detach": """
        await job.start("$name", "detached child", run.payload_for("$name"), detached=True)
        await run.go_past("$name", "detached")
    """,
    "catch stored": """
        try:
            await run.see("$name", await $call)
        except ponos.ConflictError as error:
            await run.go_past("$name", run.describe(error.__cause__))
            $body
    """,
    "compensate": """
        try:
            await asyncio.gather($calls)
        except ponos.ConflictError:
            await run.go_past("$name", job.cancel_cause)
            $body
            raise
    """,
    "id option": ', task_id=run.unique("$name")',
    "step": 'job.once("$name", run.step("$name", $ms)$options)',
    "failing step": 'job.once("$name", run.step("$name", $ms, fails_once_with="$error")$options)',
    "endless step": 'job.once("$name", run.endless_step("$name")$options)',
    "sleep": 'job.sleep("$name", $ms / 1000)',
    "signal": 'job.wait(run.ask_for("$name")$options)',
    "wait": 'job.wait("$name"$options)',
    "call": 'job.call("$name", "$kind", run.payload_for("$name")$options)',
    "start": 'await job.start("$name", "$kind", run.payload_for("$name"))',
    "join": 'job.join("$name"$options)',
    "first": 'job.first("$name", ["$child", run.ask_for("$signal")])',
    "see": 'await run.see("$name", await $call)',
    "ask": 'run.ask_for("$name")',
    "work": "await asyncio.sleep($ms / 1000)",
    "log": """
        await job.log(run.key("$name"))
        await run.go_past("$name", "logged")
    """,
    "enqueue": """
        await job.enqueue("mail", run.payload_for("$name")$options)
        await run.go_past("$name", "added")
    """,
    "catch": """
        try:
            await run.see("$name", await $call)
        except $error as error:
            await run.go_past("$name", run.describe(error))
            $body
    """,
    "catch kind": """
        try:
            await run.see("$name", await $call)
        except ponos.PonosError as error:
            if error.kind != "$kind":
                raise
            await run.go_past("$name", error.kind)
    """,
    "finally": """
        try:
            $body
        finally:
            $last
    """,
    "retry loop": """
        for turn in range(5):
            try:
                step = run.step(f"$name-{turn}", 0, fails_once_with="$error" if turn < $failures else None)
                await run.see(f"$name-{turn}", await job.once("$name", step))
                break
            except $error as error:
                await run.go_past(f"$name-{turn}", run.describe(error))
                $pause
    """,
    "pause of a turn": 'await job.sleep(f"$name-pause-{turn}", 0.05)',
    "if": """
        if run.seen["$name"] == "$value":
            $then
        else:
            $otherwise
    """,
    "loop": """
        for at, item in enumerate(run.seen["$items"]):
            await run.see(f"$name-{at}", await job.once(f"$name-{at}", run.step(f"$name-{item}", 0)))
    """,
    "branch": """
        async def $name():
            $body
    """,
    "branches": "await asyncio.gather($calls)",
    "gather": 'await run.see("$name", await asyncio.gather($calls))',
    "collect": """
        $name = []
        async def add_to_$name(call):
            $name.append(await call or "nothing")
        await asyncio.gather(*map(add_to_$name, [$calls]))
        await run.see("$name", $name)
    """,
    "as completed": """
        await run.see("$name", [await call or "nothing" for call in asyncio.as_completed([$calls])])
    """,
    "race": """
        $name = [asyncio.ensure_future(call) for call in [$calls]]
        done, losers = await asyncio.wait($name, return_when=asyncio.FIRST_COMPLETED)
        $ending
        await run.see("$name", next(call for call in $name if call in done).result())
    """,
    "cancel losers": """
        for loser in losers:
            loser.cancel()
    """,
    "own timeout": """
        try:
            await run.see("$name", await asyncio.wait_for($call, $ms / 1000))
        except TimeoutError:
            await run.see("$name", "late")
    """,
}

JAVASCRIPT = {
    "module": """
        import { setTimeout as pause } from "node:timers/promises";
        import { Declined, OutOfStock } from "./run.mjs";

        $programs
    """,
    "program": """
        export async function program_$number(job, run) {
          $body
        }
    """,
    "again": "if (job.payload.round === 0) job.again({ ...job.payload, round: 1 });",
    "timeout option": ", { timeoutMs: $ms }",
    "retries option": ", { retries: 9 }",
    "policy option": ", { retries: 9, retryAfterMs: $ms, retryAfterMaxMs: 200, retryIf: run.isOutage }",
    "message": 'job.nextMessage(run.askFor("$name")$options)',
    "detach": """
        await job.start("$name", "detached child", run.payloadFor("$name"), { detached: true });
        await run.goPast("$name", "detached");
    """,
    "catch stored": """
        try {
          await run.see("$name", await $call);
        } catch (error) {
          if (error.kind !== "conflict") throw error;
          await run.goPast("$name", run.describe(error.cause));
          $body
        }
    """,
    "compensate": """
        try {
          await Promise.all([$calls]);
        } catch (error) {
          if (error.kind !== "conflict") throw error;
          await run.goPast("$name", job.cancelCause);
          $body
          throw error;
        }
    """,
    "id option": ', { taskId: run.unique("$name") }',
    "step": 'job.once("$name", run.step("$name", $ms)$options)',
    "failing step": 'job.once("$name", run.step("$name", $ms, { failsOnceWith: "$error" })$options)',
    "endless step": 'job.once("$name", run.endlessStep("$name")$options)',
    "sleep": 'job.sleep("$name", $ms)',
    "signal": 'job.wait(run.askFor("$name")$options)',
    "wait": 'job.wait("$name"$options)',
    "call": 'job.call("$name", "$kind", run.payloadFor("$name")$options)',
    "start": 'await job.start("$name", "$kind", run.payloadFor("$name"));',
    "join": 'job.join("$name"$options)',
    "first": 'job.first("$name", ["$child", run.askFor("$signal")])',
    "see": 'await run.see("$name", await $call);',
    "ask": 'run.askFor("$name");',
    "work": "await pause($ms);",
    "log": """
        await job.log(run.key("$name"));
        await run.goPast("$name", "logged");
    """,
    "enqueue": """
        await job.enqueue("mail", run.payloadFor("$name")$options);
        await run.goPast("$name", "added");
    """,
    "catch": """
        try {
          await run.see("$name", await $call);
        } catch (error) {
          if (!(error instanceof $error)) throw error;
          await run.goPast("$name", run.describe(error));
          $body
        }
    """,
    "catch kind": """
        try {
          await run.see("$name", await $call);
        } catch (error) {
          if (error.kind !== "$kind") throw error;
          await run.goPast("$name", error.kind);
        }
    """,
    "finally": """
        try {
          $body
        } finally {
          $last
        }
    """,
    "retry loop": """
        for (let turn = 0; turn < 5; turn++) {
          try {
            const step = run.step("$name-" + turn, 0, turn < $failures ? { failsOnceWith: "$error" } : {});
            await run.see("$name-" + turn, await job.once("$name", step));
            break;
          } catch (error) {
            if (!(error instanceof $error)) throw error;
            await run.goPast("$name-" + turn, run.describe(error));
            $pause
          }
        }
    """,
    "pause of a turn": 'await job.sleep("$name-pause-" + turn, 50);',
    "if": """
        if (run.seen.$name === "$value") {
          $then
        } else {
          $otherwise
        }
    """,
    "loop": """
        for (const [at, item] of run.seen.$items.entries()) {
          await run.see("$name-" + at, await job.once("$name-" + at, run.step("$name-" + item, 0)));
        }
    """,
    "branch": """
        async function $name() {
          $body
        }
    """,
    "branches": "await Promise.all([$calls]);",
    "gather": 'await run.see("$name", await Promise.all([$calls]));',
    "collect": """
        const $name = [];
        await Promise.all([$calls].map(async (call) => $name.push((await call) ?? "nothing")));
        await run.see("$name", $name);
    """,
    "as completed": """
        const $name = [];
        const ${name}Left = new Map([$calls].map((call, at) => [at, call.then((value) => [at, value])]));
        while (${name}Left.size > 0) {
          const [at, value] = await Promise.race(${name}Left.values());
          ${name}Left.delete(at);
          $name.push(value ?? "nothing");
        }
        await run.see("$name", $name);
    """,
    "race": 'await run.see("$name", await Promise.race([$calls]));',
    "cancel losers": "",
    "own timeout": 'await run.see("$name", await Promise.race([$call, pause($ms, "late")]));',
}

TEMPLATES = {"python": PYTHON, "node": JAVASCRIPT}
#: The classes of errors that programs catch: one of the language, a plain one, and one with its own constructor.
ERRORS = {
    "python": ["ConnectionError", "Declined", "OutOfStock"],
    "node": ["RangeError", "Declined", "OutOfStock"],
}


def render(language: str, template: str, **fields: object) -> str:
    """A field that stands alone on its line is a block, and gets the indentation of that line."""
    lines = []
    for line in dedent(TEMPLATES[language][template]).strip().splitlines():
        if block := re.fullmatch(r"( *)\$(\w+)", line):
            lines += indent(str(fields[block[2]]), block[1]).splitlines()
        else:
            lines.append(Template(line).substitute({"options": ""} | fields))
    return "\n".join(lines)
