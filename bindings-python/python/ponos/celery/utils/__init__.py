"""The helpers of Celery that tasks import."""

from ..task import uuid

__all__ = ["uuid"]
