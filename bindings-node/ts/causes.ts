// The errors that an error carries.

/** @internal The errors that it only gathers: those of an `AggregateError`, or of a block and its `using`. */
export function membersOf(error: unknown): unknown[] | undefined {
  if (error instanceof AggregateError) return error.errors;
  return error instanceof SuppressedError ? [error.error, error.suppressed] : undefined;
}

/** @internal Its direct causes. Libraries have `errors` on other classes too. */
export function causesOf(error: unknown): unknown[] {
  const { cause, errors } = Object(error);
  const members = Array.isArray(errors) ? errors : (membersOf(error) ?? []);
  return [cause, ...members].filter((each) => each !== undefined);
}
