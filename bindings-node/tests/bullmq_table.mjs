// The rows of docs/coming-from.md for users of BullMQ.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./tree.mjs";

const AsyncFunction = (async () => {}).constructor;

const page = readFileSync(join(ROOT, "docs/coming-from.md"), "utf8");
const section = page.split("\n## BullMQ\n")[1].split("\n## ")[0];
const rows = section.split("\n").filter((row) => row.startsWith("| ") && !row.startsWith("| BullMQ |"));

/** The line of each row, by the text of its first column without backticks. */
export const LINES = new Map(
  rows.map((row) => {
    const [, original, line] = row.match(/^\| (.*?) \| `([^`]+)`/);
    return [original.replaceAll("`", ""), line];
  }),
);

/** Runs a line with these variables. Returns what it declares or awaits. */
export function runLine(line, variables) {
  const body = `return ${line.replace(/^const \w+ = /, "")}`;
  return new AsyncFunction(...Object.keys(variables), body)(...Object.values(variables));
}
