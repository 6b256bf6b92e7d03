"""Programs of tasks: `App`, typed tasks, middleware, child processes and the command `ponos`.

This is an application of the package. It uses only names that every program can use.
"""

from .application import App
from .connection import Connection
from .enqueued import Enqueued, TypedTask
from .middleware import Enqueue, Middleware
from .task_function import TaskFunction

__all__ = ["App", "Connection", "Enqueue", "Enqueued", "Middleware", "TaskFunction", "TypedTask"]
