"""The calls that differ between operating systems."""

import sys

if sys.platform == "win32":
    from .windows import after_fork, check_child_processes, on_readable, on_stop_signals
else:
    from .unix import after_fork, check_child_processes, on_readable, on_stop_signals

__all__ = ["after_fork", "check_child_processes", "on_readable", "on_stop_signals"]
