// What keeps programs of earlier releases working.

/** @internal Adds a field under its old name. It is not enumerable, so a record is printed, copied and compared as without it. */
export function formerly<R extends object, N extends string, V>(
  record: R,
  name: N,
  value: V,
): R & Record<N, V> {
  const field = { value, writable: false, enumerable: false, configurable: false };
  return Object.defineProperty(record, name, field) as R & Record<N, V>;
}

const EDITS = ["listAppend", "listAppendUnique", "listRemove", "setAdd", "setRemove"];

/** @internal Binds the edits of lists and sets to their map or transaction, so that they can be passed as callbacks. */
export function bindEdits(owner: object): void {
  for (const name of EDITS) {
    const value = Reflect.get(owner, name).bind(owner);
    Object.defineProperty(owner, name, { value, writable: true, enumerable: false, configurable: true });
  }
}
