client = ponos.sync.open("memory://")
sums = client.stream("sums", codec=ponos.json)
with sums.sink("adders") as adders, ThreadPoolExecutor() as threads:
    asking = threads.submit(sums.request, "add", [1, 2], timeout=5.0)
    event = next(adders)
    assert sums.reply(event, sum(event.value))
    event.ack()
    assert asking.result() == 3
