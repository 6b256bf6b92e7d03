"""A child process of a worker imports this first. It then has the same app as its worker."""

from .worker import prepare_as_parent

prepare_as_parent()
