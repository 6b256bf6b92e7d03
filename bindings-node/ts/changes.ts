// Finds the parts of a value that JSON does not bring back as they were.

import { isMap, isSet } from "node:util/types";
import { instanceName } from "./checks.js";
import { warnOnce } from "./log.js";

const ADVICE = "give its pool or kind the codec typedJson, or convert it";

/** Whether it is an object of no class, also one of another realm. */
export function isPlain(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

const writesItself = (value: object): boolean => "toJSON" in value && typeof value.toJSON === "function";

const isFilledCollection = (value: object): boolean => (isMap(value) || isSet(value)) && value.size > 0;

/** Throws a `TypeError`. */
export function reject(message: string): never {
  throw new TypeError(message);
}

/**
 * Warns of each part of an encoded value that arrives in another form: programs may rely on that form. Calls `onLoss` for
 * a part whose content does not arrive at all.
 */
export function checkParts(value: unknown, onLoss: (message: string) => void): void {
  if (typeof value === "bigint" && Number.isSafeInteger(Number(value)))
    warnOnce(`a bigint below 2^53 arrives as a number: ${ADVICE}`);
  if (typeof value !== "object" || value === null) return;
  if (Array.isArray(value)) {
    if (value.includes(undefined)) warnOnce("undefined in an array arrives as null: give null");
  } else if (!isPlain(value)) {
    const name = instanceName(value);
    const isLost = !writesItself(value) && isFilledCollection(value);
    if (isLost) onLoss(`${name} arrives as an empty object: ${ADVICE}`);
    else warnOnce(`${name} arrives as plain JSON, without its class: ${ADVICE}`);
  }
  if (writesItself(value) || ArrayBuffer.isView(value)) return;
  for (const part of Array.isArray(value) ? value : Object.values(value)) checkParts(part, onLoss);
}

/** Warns of each collection or iterator in a value that has become `{}` in its JSON, `text`. */
export function checkEmptied(value: unknown, text: string): void {
  if (!text.includes("{}")) return;
  // Without recursion, because the stack has no room for all the levels that can be written.
  const open = [value];
  while (open.length > 0) {
    const part = open.pop();
    if (typeof part !== "object" || part === null || writesItself(part) || ArrayBuffer.isView(part)) continue;
    const inner = Object.values(part);
    if (inner.length === 0 && (isFilledCollection(part) || part instanceof Iterator))
      warnOnce(
        `${instanceName(part)} is stored as an empty object: convert it to an array or a plain object`,
      );
    for (const each of inner) open.push(each);
  }
}

/** Matches strings, which stay as they are, and whole numbers with 16 digits or more. */
export const LONG = /"(?:[^"\\]|\\.)*"|(?<![\w.+-])-?\d{16,}(?![\d.eE])/g;

/** Warns if `JSON.parse` rounds a whole number of this text. */
export function checkNumbers(text: string): void {
  if (!/(?:^|[\s:,[-])\d{16}/.test(text)) return;
  const isRounded = (part: string) => !part.startsWith('"') && String(Number(part)) !== part;
  if (text.match(LONG)?.some(isRounded))
    warnOnce("a whole number beyond 2^53 is rounded: open the pool with exactJson or typedJson");
}
