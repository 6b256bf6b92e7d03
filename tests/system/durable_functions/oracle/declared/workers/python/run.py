"""One run of a program. `code.py` of the oracle describes the nodes."""

import asyncio
import time
from types import SimpleNamespace

import ponos
from errors import LIBRARY_ERRORS, describe
from world import World

CAUGHT = (ponos.ConflictError, ponos.LimitedError, ponos.TimeoutError)
CHILD_KINDS = {"failing": "failing child", "endless": "endless child"}


class Run(World):
    def __init__(self, job):
        super().__init__(job)
        self.winners = {}

    async def block(self, block):
        for fields in block:
            await self.statement(SimpleNamespace(**fields))

    async def statement(self, node):
        match node.shape:
            case "pause":
                await asyncio.sleep(node.ms / 1000)
            case "compute":
                time.sleep(node.ms / 1000)  # noqa: ASYNC251 - it holds the event loop
            case "ask":
                self.ask_for(node.label)
            case "again":
                if self.round == 0:
                    self.job.again(self.job.payload | {"round": 1})
            case "if":
                await self.block(node.blocks[0 if self.seen[node.name].split(",")[0] == node.value else 1])
            case "is new":
                is_new = await self.job.is_new(node.label)
                await self.see(node.name, "new" if is_new else "old")
                await self.block(node.blocks[0 if is_new else 1])
            case "parallel":
                await self.parallel(node)
            case "offer":
                await self.offer(node)
            case "saga":
                await self.undo(node, LIBRARY_ERRORS, describe)
            case "compensate":
                await self.undo(node, ponos.TaskCancelledError, lambda _: self.job.cancel_cause)
            case _:
                await self.see(node.name, await self.outcome(node))

    async def parallel(self, node):
        branches = map(self.block, node.blocks)
        for ending in await asyncio.gather(*branches, return_exceptions=node.variant == "settled"):
            if ending is not None:
                raise ending

    async def offer(self, node):
        [call] = self.calls_of(node)
        offer = await call
        if node.ms:
            await asyncio.sleep(node.ms / 1000)
        if self.winners.setdefault(node.name, offer) == offer:
            await self.see(node.name, offer)
            await self.block(node.blocks[0])

    async def undo(self, node, errors, described):
        calls = self.calls_of(node)
        try:
            await (calls[0] if len(calls) == 1 else asyncio.gather(*calls))
        except errors as error:
            await self.see(node.name, described(error))
            await self.block(node.blocks[0])
            raise

    def calls_of(self, node):
        return [self.call(SimpleNamespace(**fields)) for fields in node.calls]

    async def outcome(self, node):
        try:
            return await self.call(node)
        except LIBRARY_ERRORS as error:
            return describe(error)
        except CAUGHT as error:
            return error.kind

    async def call(self, node):
        if node.declares_rename:
            self.job.rename(node.effect, node.label)
            if node.shape == "step":
                self.report("token", node.effect, self.job.token_of(node.label))
        return await self.value_of(node) or "nothing"

    async def value_of(self, node):
        job, label, timeout = self.job, node.label, node.timeout_ms / 1000 or None
        match node.shape:
            case "step":
                return await self.step(node, timeout)
            case "sleep":
                return await job.sleep(label, node.ms / 1000)
            case "signal":
                return await job.wait(self.ask_for(label), timeout=timeout)
            case "wait":
                return await job.wait(label)
            case "message":
                return await job.next_message(self.ask_for(label), timeout=timeout)
            case "call":
                kind = CHILD_KINDS.get(node.variant, "child")
                return await job.call(label, kind, self.payload_for(node), timeout=timeout)
            case "join":
                return await job.join(label)
            case "first":
                return await job.first(label, [node.effect, self.ask_for(node.value)])
            case "start":
                await job.start(label, "child", self.payload_for(node), **self.options_of(node))
                return "added"
            case "enqueue":
                await job.enqueue("mail", self.payload_for(node), **self.options_of(node))
                return "added"
            case "now":
                self.report("time", label, str(await job.now(label)))
                return "fixed"
            case "uuid":
                self.report("token", label, str(await job.uuid(label)))
                return "fixed"
            case "race":
                return await self.race(node)
            case "collect":
                return ",".join([await call for call in asyncio.as_completed(self.tasks_of(node))])
            case "deadline":
                return await self.deadline(node)
        raise ValueError(node.shape)

    async def step(self, node, timeout):
        async def function():
            return await self.act(node.effect, node.label, node.ms, node.variant, node.value)

        options = {"retries": node.retries, "timeout": timeout}
        if node.retries == 9:
            options["retry_if"] = lambda error: not isinstance(error, LIBRARY_ERRORS)
        return await self.job.once(node.label, function, **options)

    def tasks_of(self, node):
        return [asyncio.ensure_future(call) for call in self.calls_of(node)]

    async def race(self, node):
        tasks = self.tasks_of(node)
        done, losers = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        if node.variant == "cancelling":
            for loser in losers:
                loser.cancel()
        return next(task for task in tasks if task in done).result()

    async def deadline(self, node):
        [call] = self.calls_of(node)
        try:
            return await asyncio.wait_for(call, node.ms / 1000)
        except TimeoutError:
            return "late"

    def payload_for(self, node):
        return {"case": self.case, "round": self.round, "effect": node.effect}

    def options_of(self, node):
        name = self.unique(node.effect)
        options = {
            "id": {"task_id": name},
            "unique": {"unique": name},
            "limit": {"tenant": name},
            "detached": {"detached": True},
        }
        return options.get(node.variant, {})
