// `crash=always` shows the mistakes of handlers, and accuses no correct one.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { json, open } from "@ponos/ponos";

const LIMIT = { timeout: 120_000 };
const PAGES = 3;

const nextPage = (job) => (job.remembers("next") ? job.recall("next") : 0);

/** Runs one task, and counts its effects on a service that takes idempotency keys. */
async function countEffects(parameters, handler, isMended) {
  const keys = new Set();
  const request = (key = crypto.randomUUID()) => keys.add(key).size;
  const client = await open(`memory://${crypto.randomUUID()}${parameters}`);
  try {
    const pool = await client.pool("p", { codec: json() });
    await pool.work({ order: (job) => handler(job, request, isMended) });
    const task = await pool.enqueue("order", 0, { retries: 0 });
    await task.result();
    return keys.size;
  } finally {
    await client.close();
  }
}

const MISTAKES = {
  async "a debit without a key"(job, request, isMended) {
    request(isMended ? job.id : undefined);
  },
  async "once without a token"(job, request, isMended) {
    await job.once("pay", () => request(isMended ? job.tokenOf("pay") : undefined));
  },
  async "a page that is copied twice"(job, request, isMended) {
    for (let page = nextPage(job); page < PAGES; page++) {
      request(isMended ? page : undefined);
      await job.remember("next", page + 1);
    }
  },
  async "a cursor that is stored before the work"(job, request, isMended) {
    for (let page = nextPage(job); page < PAGES; page++) {
      if (!isMended) await job.remember("next", page + 1);
      request(page);
      if (isMended) await job.remember("next", page + 1);
    }
  },
};

for (const [name, handler] of Object.entries(MISTAKES)) {
  test(`${name} is found, and its mended twin passes`, LIMIT, async () => {
    for (const isMended of [false, true]) {
      const undisturbed = await countEffects("", handler, isMended);
      const crashed = await countEffects("?crash=always", handler, isMended);
      assert.equal(crashed === undisturbed, isMended);
    }
  });
}

test("the next run waits for a parallel function of the crashed one", LIMIT, async () => {
  let running = 0;
  let overlaps = 0;
  async function slowWork() {
    running++;
    await delay(30);
    running--;
  }
  await countEffects("?crash=always", async (job) => {
    overlaps += running;
    await Promise.all([job.once("slow", slowWork), job.once("quick", () => delay(5))]);
  });
  assert.equal(overlaps, 0);
});

test("no catch takes a crash for a failure", LIMIT, async () => {
  const refunds = await countEffects("?crash=always", async (job, refund) => {
    try {
      await job.once("pay", () => 1);
      await job.remember("next", 1);
      await job.enqueue("mail", 1);
      await job.start("label", "label", 1);
    } catch {
      refund();
    }
  });
  assert.equal(refunds, 0);
});
