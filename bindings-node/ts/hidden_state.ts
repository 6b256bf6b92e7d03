// Recognises objects with state that neither JSON nor `isDeepStrictEqual` sees: `#private` fields and internal slots.
// No reflection shows those, so the source of the class is searched, and a built-in class is known by its tag.

/** The use of a private name that is no call, or the helper that TypeScript, Babel, SWC or esbuild puts in its place. */
const USE = /\.#[\p{ID_Continue}$]+(?![\p{ID_Continue}$(])|_class_?private_?field_?get|__privateGet/iu;

/** The built-in classes with a tag whose content `isDeepStrictEqual` compares. */
const COMPARABLE = ["Map", "Set", "ArrayBuffer", "SharedArrayBuffer", "DataView"];

/** The answers by prototype, which stand for its whole chain. */
const known = new WeakMap<object, boolean>();

/** Whether its class, or a base of that, uses a private field or an internal slot. */
export function hasHiddenState(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null) return false;
  let has = known.get(prototype);
  if (has === undefined) {
    has = usesPrivateField(prototype.constructor) || usesSlots(prototype) || hasHiddenState(prototype);
    known.set(prototype, has);
  }
  return has;
}

function usesPrivateField(type: unknown): boolean {
  return typeof type === "function" && USE.test(Function.prototype.toString.call(type));
}

/** The tag of a built-in class is a read-only value. A class of a program has a getter or a field. */
function usesSlots(prototype: object): boolean {
  const tag = Object.getOwnPropertyDescriptor(prototype, Symbol.toStringTag);
  if (tag?.writable !== false || COMPARABLE.includes(tag.value)) return false;
  // A library may define its tag in the same way, but its constructor has a source.
  const type: unknown = Object.hasOwn(prototype, "constructor") && prototype.constructor;
  return typeof type !== "function" || Function.prototype.toString.call(type).endsWith("{ [native code] }");
}
