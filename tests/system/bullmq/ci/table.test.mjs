// No row for users of BullMQ is added or renamed without its comparison.

import assert from "node:assert/strict";
import { test } from "node:test";
import { LINES } from "../../../../bindings-node/tests/bullmq_table.mjs";
import { comparisons } from "../comparisons.mjs";

test("each row is compared, and each comparison names rows of the page", () => {
  assert.deepEqual(new Set(comparisons.flatMap(({ rows }) => rows)), new Set(LINES.keys()));
});
