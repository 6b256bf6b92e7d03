"""The command `ponos`, and what it runs."""

from .app.command import App, main

__all__ = ["App", "main"]
