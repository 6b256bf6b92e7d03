"""The commands that Ponos adds to `manage.py`."""
