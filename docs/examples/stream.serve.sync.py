client = ponos.sync.open("memory://")
parcels = client.stream("parcels", codec=ponos.json)
sent = threading.Event()

def send(event: ponos.sync.Delivery[object]) -> None:
    print("send", event.value)
    sent.set()

with parcels.serve("post", send, concurrency=8):
    parcels.publish("packed", {"id": 7})
    sent.wait()
assert (parcels.info()).groups[0].pending == 0
