// The lines of docs/coming-from.md for users of BullMQ: they run, one after the other.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { json, open } from "@ponos/ponos";
import { ROOT } from "./tree.mjs";

const AsyncFunction = (async () => {}).constructor;

test("each line for users of BullMQ runs", async () => {
  const page = readFileSync(join(ROOT, "docs/coming-from.md"), "utf8");
  const table = page.split("\n## BullMQ\n")[1].split("\n## ")[0];
  const rows = table.split("\n").filter((row) => /^\| [^B-]/.test(row));
  const lines = rows.map((row) => row.match(/ \| `([^`]+)`[^|]*\|$/)[1]);
  assert(lines.length >= 10, `${lines.length} lines`);
  const handler = async (job) => job.payload;
  const program = new AsyncFunction("client", "json", "send", "resize", "album", lines.join("\n"));
  const client = await open("memory://coming-from");
  await program(client, json, handler, handler, handler);
  await client.close();
});
