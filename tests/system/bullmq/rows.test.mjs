// Each row of docs/coming-from.md for users of BullMQ behaves as BullMQ does, or differs as it says.

import { describe, test } from "node:test";
import { comparisons } from "./comparisons.mjs";
import { PATIENCE_MS, run } from "./sides.mjs";

function declare(comparison) {
  test(comparison.name, { timeout: 2 * PATIENCE_MS }, (context) => run(comparison, context));
}

// Some stories wait for half a minute, so many run side by side.
describe("beside BullMQ", { concurrency: 16 }, () => {
  comparisons.filter(({ movesClock }) => !movesClock).forEach(declare);
});

// The test clock is that of the whole process. It would end the leases and deadlines of all other stories.
describe("beside BullMQ, with the test clock", () => {
  comparisons.filter(({ movesClock }) => movesClock).forEach(declare);
});
