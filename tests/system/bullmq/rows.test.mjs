// Each row of docs/coming-from.md for users of BullMQ behaves as BullMQ does, or differs as it says.

import { describe, test } from "node:test";
import { comparisons } from "./comparisons.mjs";
import { PATIENCE_MS, run } from "./sides.mjs";

// Some stories wait for half a minute, so many run side by side. Starting all their servers at once could take longer than a lease.
describe("beside BullMQ", { concurrency: 16 }, () => {
  for (const comparison of comparisons)
    test(comparison.name, { timeout: 2 * PATIENCE_MS }, (context) => run(comparison, context));
});
