"""The entry of `ponos.django` in `INSTALLED_APPS`."""

from django.apps import AppConfig


class PonosConfig(AppConfig):
    """Adds the command `ponos_worker`. It has no models."""

    name = "ponos.django"
    label = "ponos"
