// Handles: the numbers by which the core knows its objects.

/** The number of an object of the core. The core releases the object when this is garbage-collected. */
export class Handle {
  /** Of a consumer: the name of its group, for traces. */
  declare group?: string;

  constructor(readonly number: number) {
    unused.register(this, number);
  }
}

let unused: FinalizationRegistry<number>;

/** Sets the function that releases an object. The queue does so when it is loaded, before any call can return a handle. */
export function releaseWith(release: (number: number) => void): void {
  unused = new FinalizationRegistry(release);
}
