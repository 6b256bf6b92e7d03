client = await ponos.open("memory://?clock=test")
sessions = await client.map("sessions", codec=ponos.text)
await sessions.set("ann", "...", ttl=60)
await client.advance(60)
assert "ann" not in sessions
