"""A user's test, for Django's own runner."""

from django.test import TestCase

from .tasks import count_orders


class Orders(TestCase):
    def test_enqueue(self):
        assert count_orders.enqueue("pen").status == "READY"
