"""Loggers for tasks."""

import logging


def get_task_logger(name: str) -> logging.Logger:
    """The logger of this name."""
    return logging.getLogger(name)


get_logger = get_task_logger
