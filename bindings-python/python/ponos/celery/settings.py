"""The settings of an app: `app.conf`."""

from __future__ import annotations

import os
import pkgutil
from collections.abc import Iterator, Mapping
from typing import Any

from .exceptions import ImproperlyConfigured
from .refusals import check_value, refuse

#: The settings that have an effect, with their defaults.
_DEFAULTS: dict[str, Any] = {
    "beat_schedule": None,
    "broker_url": None,
    "enable_utc": True,
    "imports": (),
    "include": (),
    # Celery lets a task run on through an outage of its broker, and many tasks cannot bear a second run.
    "ponos_lease": 60,
    "ponos_pool": "celery",
    "result_backend": None,
    "result_expires": None,
    "task_always_eager": False,
    "task_create_missing_queues": True,
    "task_default_queue": "celery",
    "task_eager_propagates": False,
    "task_ignore_result": False,
    "task_queues": None,
    "task_routes": None,
    "task_time_limit": None,
    "task_track_started": False,
    "timezone": None,
    "worker_concurrency": None,
    "worker_max_memory_per_child": None,
    "worker_max_tasks_per_child": None,
}

#: The beginnings of those that tune parts of Celery which Ponos does not have. They change no task's outcome.
_NEEDLESS = (
    "beat_max_loop_interval",
    "beat_schedule_filename",
    "broker_connection_",
    "broker_heartbeat",
    "broker_pool_",
    "broker_transport_options",
    "result_accept_content",
    "result_backend_",
    "result_cache_max",
    "result_extended",
    "task_default_exchange",
    "task_default_routing_key",
    "task_publish_retry",
    "task_send_sent_event",
    "worker_cancel_long_running_tasks",
    "worker_disable_rate_limits",
    "worker_enable_remote_control",
    "worker_hijack_root_logger",
    "worker_log_",
    "worker_prefetch_multiplier",
    "worker_redirect_stdouts",
    "worker_send_task_events",
    "worker_task_log_format",
)

#: The beginnings of Celery's settings. A program may keep others beside them.
_SECTIONS = ("beat_", "broker_", "result_", "task_", "worker_")

#: The names before Celery 4, without their first word.
_OLD_NAMES = {
    **{name: f"task_{name}" for name in ("acks_late", "always_eager", "annotations", "ignore_result")},
    **{name: f"task_{name}" for name in ("default_priority", "default_queue", "default_rate_limit")},
    **{name: f"task_{name}" for name in ("queues", "reject_on_worker_lost", "routes", "track_started")},
    **{
        name: f"worker_{name}"
        for name in ("concurrency", "max_memory_per_child", "max_tasks_per_child", "pool")
    },
    "create_missing_queues": "task_create_missing_queues",
    "eager_propagates_exceptions": "task_eager_propagates",
    "task_result_expires": "result_expires",
}
_OLD_PREFIXES = {"CELERYBEAT_": "beat_", "CELERYD_": "", "CELERY_": "", "BROKER_": "broker_"}


def _name_of(key: str, namespace: str) -> str | None:
    """The setting that a key stands for, unless it is the program's own."""
    for prefix, section in {f"{namespace}_": "", **_OLD_PREFIXES}.items():
        if key.startswith(prefix) and prefix != "_":
            name = section + key.removeprefix(prefix).lower()
            return _OLD_NAMES.get(name, name)
    return key if key.islower() and not namespace else None


def _check(key: str, name: str, value: Any) -> None:
    if name.startswith("ponos_") and name not in _DEFAULTS:
        raise ImproperlyConfigured(f"there is no setting {key}: Ponos has ponos_pool and ponos_lease")
    if name == "result_backend" and value == "django-db":
        refuse(f"the setting {key}={value!r}, so the tables of django-celery-results would stay empty", value)
    if name == "broker_transport_options" and "global_keyprefix" in (value or ()):
        refuse(f"global_keyprefix in the setting {key}", "global_keyprefix")
    if name.startswith(_SECTIONS) and name not in _DEFAULTS and not name.startswith(_NEEDLESS):
        check_value(f"the setting {key}", name.partition("_")[2], value)


class Settings:
    """The values that the program has assigned, and below them those of `config_from_object`. That object is read at each use,
    so tests can change it."""

    def __init__(self) -> None:
        vars(self).update(_assigned={}, _source=None, _namespace="", _is_checked=True)

    def read_from(self, source: object, namespace: str | None) -> None:
        """A text names an object, which is imported at the first use."""
        vars(self).update(_source=source, _namespace=namespace or "", _is_checked=source is None)

    def _loaded(self) -> Any:
        if isinstance(self._source, str):
            vars(self)["_source"] = pkgutil.resolve_name(self._source)
        if not self._is_checked:
            for key in self._source if isinstance(self._source, Mapping) else dir(self._source):
                if name := _name_of(key, self._namespace):
                    _check(key, name, self._read(key))
            vars(self)["_is_checked"] = True
        return self._source

    def _read(self, key: str) -> Any:
        return (
            self._source.get(key) if isinstance(self._source, Mapping) else getattr(self._source, key, None)
        )

    def _keys_of(self, name: str) -> Iterator[str]:
        yield f"{self._namespace}_{name.upper()}" if self._namespace else name
        for old in [name, *(old for old, new in _OLD_NAMES.items() if new == name)]:
            for prefix, section in _OLD_PREFIXES.items():
                if old.startswith(section):
                    yield prefix + old.removeprefix(section).upper()
        if name == "timezone":
            yield "TIME_ZONE"

    def get(self, key: str, default: Any = None) -> Any:
        """The value of a setting."""
        name = _name_of(key, "") or key
        if name in ("broker_url", "result_backend") and (given := os.environ.get(f"CELERY_{name.upper()}")):
            return given
        if name in self._assigned:
            return self._assigned[name]
        if self._loaded() is not None:
            for each in self._keys_of(name):
                if (value := self._read(each)) is not None:
                    return value
        if name == "beat_schedule":  # programs add entries to it
            return self._assigned.setdefault(name, {})
        return _DEFAULTS.get(name, default)

    def update(self, settings: Mapping[str, Any] | None = None, /, **more: Any) -> None:
        """Assigns several settings."""
        for key, value in {**(settings or {}), **more}.items():
            self[key] = value

    def __setitem__(self, key: str, value: object) -> None:
        name = _name_of(key, "") or key
        _check(key, name, value)
        self._assigned[name] = value

    def __setattr__(self, key: str, value: object) -> None:
        self[key] = value

    def __delattr__(self, key: str) -> None:
        self._assigned.pop(_name_of(key, "") or key, None)

    def __getitem__(self, key: str) -> Any:
        return self.get(key)

    def __getattr__(self, key: str) -> Any:
        if key.startswith("_"):
            raise AttributeError(key)
        return self.get(key)
