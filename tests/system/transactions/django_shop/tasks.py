from django.db import connection
from django.tasks import task


@task
def count_orders(item: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM orders WHERE item = %s", [item])
        return cursor.fetchone()[0]
