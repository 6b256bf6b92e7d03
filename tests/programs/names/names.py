"""Prints the public names of the installed package, one a line: functions, and members as `Class.member`."""

import inspect

import ponos

#: What every class has, or what a class of values (all of whose fields are its operation's result) has.
CLASSES = [ponos.Client, ponos.Map, ponos.Snapshot, ponos.Txn, ponos.Watcher]
CLASSES += [
    ponos.App,
    ponos.Scope,
    ponos.Stream,
    ponos.Reader,
    ponos.MergedReader,
    ponos.Serving,
    ponos.Sink,
    ponos.Delivery,
    ponos.Step,
    ponos.Pool,
    ponos.Task,
    ponos.Job,
    ponos.Worker,
    ponos.Ring,
    ponos.Multistore,
    ponos.Store,
    ponos.Command,
    ponos.Channel,
    ponos.Limiter,
    ponos.PubSub,
    ponos.Subscription,
]
#: Special methods that are how one calls an operation.
SPECIAL = {"__aenter__", "__aexit__", "__aiter__", "__anext__", "__contains__", "__enter__", "__exit__"}
SPECIAL |= {"__getitem__", "__iter__", "__len__", "__reversed__"}

for name in sorted({*ponos.__all__, "open", "json"}):
    if not inspect.isclass(getattr(ponos, name)):
        print(name)
for cls in CLASSES:
    # Fields of a dataclass are no members of it.
    for name in sorted({*dir(cls), *vars(cls).get("__annotations__", {})}):
        if name in SPECIAL or not name.startswith("_"):
            print(f"{cls.__name__}.{name}")
