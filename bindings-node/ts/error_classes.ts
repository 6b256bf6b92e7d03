// Gives the copy of an error its class. JavaScript cannot find a class by its name, so `instanceof` is taught to recognise it.
//
// The run that has thrown the error knows the class itself, and its process knows where that is declared. Another process has only
// names and checksums. If those fit no loaded class, or several, a workflow diverges, and another handler gets a warning.

import { createHash, randomUUID } from "node:crypto";
import { PonosError } from "./error.js";
import { errorPrototypes, locationOf } from "./loaded_classes.js";

const BUILT_IN = [
  Object,
  Error,
  AggregateError,
  EvalError,
  RangeError,
  ReferenceError,
  SuppressedError,
  SyntaxError,
  TypeError,
  URIError,
  DOMException,
  PonosError,
];

/** @internal What is stored of the class of something that was thrown. */
export interface StoredClass {
  /** Its lineage: the names of the class and of its bases. */
  classes: string[];
  /** One for each of those that is not built in. Releases up to 0.4.0 have stored none. */
  marks?: Mark[];
  /** The `name` of the error, if the source of its class has that as a string. A minifier leaves it alone. */
  label?: string | undefined;
}

/** What tells classes of one name apart. */
type Mark = [declaration: string, checksumOfSource: string];

/** @internal The call of `once` that stores an error or gets its copy. */
export interface Catcher {
  /** The same object for all calls of one run. */
  run: object;
  /** Hears that `instanceof` may answer otherwise than for the original. */
  doubt(reason: string): void;
}

interface Original extends StoredClass {
  catcher: Catcher | undefined;
  /** That of the original, if this run has thrown it. */
  prototype: object | undefined;
}

const PROCESS = randomUUID().slice(-12);

/** Prototypes by their lineage. */
const builtIn = new Map<string, object>(
  BUILT_IN.map(({ prototype }) => [lineage(prototype).join(), prototype]),
);
const thrownHere = new Map<string, WeakRef<object>>();

/** By run, the prototypes of what it has thrown, by their stored form. */
const thrownIn = new WeakMap<object, Map<string, object>>();

/** The classes that this process is known to have, by their lineage and their declaration. */
const loaded = new Map<string, Map<string, { checksum: string; source: string }>>();

/** The lineages for which the heap was searched. */
const searched = new Set<string>();
let canSearch = true;

const marks = new WeakMap<object, Mark>();
const copies = new WeakMap<object, Original>();

let recognisesCopies = false;

function chain(prototype: object | null | undefined): object[] {
  return prototype ? [prototype, ...chain(Object.getPrototypeOf(prototype))] : [];
}

function lineage(prototype: object | null | undefined): string[] {
  return chain(prototype).map((each) => String(each.constructor?.name));
}

const isBuiltIn = (prototype: object): boolean => BUILT_IN.some((each) => each.prototype === prototype);

const keyOf = ({ classes, marks }: StoredClass): string => JSON.stringify([classes, marks]);

const sourceOf = ({ constructor: kind }: object): string =>
  typeof kind === "function" ? Function.prototype.toString.call(kind) : "";

const quotes = (source: string, text: string): boolean =>
  ['"', "'", "`"].some((quote) => source.includes(quote + text + quote));

/** It notes that the class is loaded. */
function markOf(prototype: object): Mark {
  const known = marks.get(prototype);
  if (known !== undefined) return known;
  const source = sourceOf(prototype);
  const checksum = createHash("sha256").update(source).digest("hex").slice(0, 8);
  const mark: Mark = [`${PROCESS}/${locationOf(prototype.constructor) ?? checksum}`, checksum];
  marks.set(prototype, mark);
  const key = lineage(prototype).join();
  loaded.set(key, (loaded.get(key) ?? new Map()).set(mark[0], { checksum, source }));
  return mark;
}

/** @internal The class of something that was thrown. It is remembered. */
export function classOf(thrown: object, run: object | undefined): StoredClass {
  const copied = copies.get(thrown);
  if (copied !== undefined)
    return { classes: copied.classes, marks: copied.marks ?? [], label: copied.label };
  const prototype = Object.getPrototypeOf(thrown);
  const stored: StoredClass = { classes: lineage(prototype) };
  if (prototype !== null) thrownHere.set(stored.classes.join(), new WeakRef(prototype));
  if (!(thrown instanceof Error) || isBuiltIn(prototype)) return stored;
  stored.marks = chain(prototype)
    .filter((each) => !isBuiltIn(each))
    .map(markOf);
  if (quotes(sourceOf(prototype), String(thrown.name))) stored.label = String(thrown.name);
  if (run !== undefined) thrownIn.set(run, (thrownIn.get(run) ?? new Map()).set(keyOf(stored), prototype));
  return stored;
}

/** @internal Makes `copy` an instance of the class, without calling a constructor. */
export function instanceOf(stored: StoredClass, copy: object, catcher: Catcher | undefined): object {
  const { classes } = stored;
  const prototype = catcher && thrownIn.get(catcher.run)?.get(keyOf(stored));
  const lineages = classes.map((_, at) => classes.slice(at).join());
  const nearest =
    prototype ?? lineages.map((key) => builtIn.get(key) ?? thrownHere.get(key)?.deref()).find(Boolean);
  if (nearest !== undefined) Object.setPrototypeOf(copy, nearest);
  // Also if the class is known: one that a handler declares is another in each run.
  if (classes.includes("Error") && !builtIn.has(classes.join())) {
    copies.set(copy, { ...stored, catcher, prototype });
    recogniseCopies();
    if (copy.constructor.name !== classes[0]) {
      // For `error.constructor.name`, until the class itself is found. Without a base, no search takes it for a loaded class.
      const value = Object.defineProperty(class {}, "name", { value: classes[0] });
      Object.defineProperty(copy, "constructor", { value, writable: true, configurable: true });
    }
  }
  return copy;
}

/** All subclasses of `Error` inherit this. It is installed only when it is needed, and changes the answer only for copies. */
function recogniseCopies(): void {
  if (recognisesCopies) return;
  recognisesCopies = true;
  const usual = Error[Symbol.hasInstance];
  function hasInstance(this: ErrorConstructor, value: unknown): boolean {
    const original = copies.get(value as object);
    const isExact = original === undefined || original.prototype !== undefined;
    if (isExact || !this.prototype || isBuiltIn(this.prototype)) return usual.call(this, value);
    if (!hadClass(original, this.prototype)) return false;
    adopt(value as object, original, this.prototype);
    return true;
  }
  Reflect.defineProperty(Error, Symbol.hasInstance, {
    value: hasInstance,
    writable: true,
    configurable: true,
  });
}

/** Gives the copy the methods of a class of its original. */
function adopt(copy: object, { classes }: Original, prototype: object): void {
  const depth = chain(prototype).length;
  if (depth >= chain(Object.getPrototypeOf(copy)).length) Reflect.setPrototypeOf(copy, prototype);
  if (depth === classes.length) Reflect.deleteProperty(copy, "constructor");
}

/** Whether the original was an instance of this class. */
function hadClass(original: Original, prototype: object): boolean {
  const { classes, marks, label, catcher } = original;
  const asked = lineage(prototype);
  const at = classes.length - asked.length;
  const hasNames = at >= 0 && classes.slice(at).join() === asked.join();
  const [declaration] = markOf(prototype);
  if (marks?.[0]?.[0].startsWith(PROCESS)) return hasNames && marks[at]?.[0] === declaration;
  const candidates = candidatesFor(original, hasNames ? at : 0);
  if (hasNames && candidates.length > 0) {
    const isCandidate = candidates.includes(declaration);
    if (isCandidate && candidates.length > 1)
      catcher?.doubt(`several classes are named ${asked[0]}: give each its own name`);
    return isCandidate;
  }
  const mayBeRenamed = canSearch || hasNames || (label !== undefined && quotes(sourceOf(prototype), label));
  if (candidates.length === 0 && mayBeRenamed)
    catcher?.doubt(
      `its class ${classes[0]} is renamed or not loaded: keep its name, and import it at the start`,
    );
  return false;
}

/** The declarations of the loaded classes that may be the one at this place of the lineage. */
function candidatesFor({ classes, marks, label }: Original, at: number): string[] {
  const key = classes.slice(at).join();
  if (canSearch && !searched.has(key)) {
    searched.add(key);
    const prototypes = errorPrototypes();
    canSearch = prototypes !== undefined;
    for (const each of prototypes ?? []) if (lineage(each).join() === key) markOf(each);
  }
  const named = [...(loaded.get(key) ?? [])].filter(
    ([, { source }]) => at > 0 || label === undefined || quotes(source, label),
  );
  // A deploy may have edited the class, so its source only decides between several.
  const unchanged = named.filter(([, { checksum }]) => checksum === marks?.[at]?.[1]);
  return (unchanged.length > 0 ? unchanged : named).map(([declaration]) => declaration);
}
