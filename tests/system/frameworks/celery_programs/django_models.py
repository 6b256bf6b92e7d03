"""The models of the project of docs/celery.md, and a task that each worker loads with them."""

from django.db import models
from mysite.celery import app


class Export(models.Model):
    name = models.TextField()
    task_id = models.UUIDField(null=True)


@app.task(bind=True)
def export(self, name):
    Export.objects.create(name=name, task_id=self.request.id)
