-- The offer of an idle worker, which is stored behind its session: see the model's worker/offer.rs.

-- `history` is the one that this call stores.
local function new_offer(history, capacity, running, weight, pushes)
  local _, generation = read('<Layout.HISTORY_START>', history)
  return pack('<Offer>', generation, capacity, running, weight, pushes)
end

-- Without the run of the server, a failover that has lost a push would go unnoticed.
local function takes_pushes(sync) return this_run > 0 and byte(sync, -1) == 1 end

-- How many pushes a worker had not seen when it sent a sync. Each has taken a number, and one task of its capacity.
local function crossed_pushes(offer, last, serial, recovers)
  if serial > last or recovers == 1 or offer == '' then return 0 end
  local _, _, _, _, pushes = read('<Offer>', offer)
  return last - serial < pushes and last - serial + 1 or 0
end

-- What is in front of the fields of `Synced`, in the reply to a sync.
local function synced_tag(crossed, worker, serial, capacity)
  return crossed > 0 and pack('<Layout.PUSHED_START>', <Reply.Pushed>, worker, serial, capacity) or '<Reply.Synced>'
end
