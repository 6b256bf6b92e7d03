// Tells the core from which step a call of a handler comes.

import { AsyncLocalStorage } from "node:async_hooks";

/** What the core calls the try of the step that runs in an async context. */
const tries = new AsyncLocalStorage<string>();

/** @internal */
export const currentOrigin = (): string => tries.getStore() ?? "handler";

/** @internal */
export const inTry = <R>(name: string, run: () => R): R => tries.run(name, run);
