// Recognises objects with `#private` fields. No reflection shows those, so the source of the class is searched.

/** The use of a private name that is no call, or the helper that TypeScript, Babel, SWC or esbuild puts in its place. */
const USE = /\.#[\p{ID_Continue}$]+(?![\p{ID_Continue}$(])|_class_?private_?field_?get|__privateGet/iu;

/** The answers by prototype, which stand for its whole chain. */
const known = new WeakMap<object, boolean>();

/** Whether its class, or a base of that, uses a private field. */
export function hasPrivateFields(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null) return false;
  let has = known.get(prototype);
  if (has === undefined) {
    has = usesPrivateField(prototype.constructor) || hasPrivateFields(prototype);
    known.set(prototype, has);
  }
  return has;
}

function usesPrivateField(type: unknown): boolean {
  return typeof type === "function" && USE.test(Function.prototype.toString.call(type));
}
