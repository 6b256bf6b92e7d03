"""A child process of a worker imports this first, because the modules with tasks need Django to be set up."""

from .worker import load_as_parent

load_as_parent()
