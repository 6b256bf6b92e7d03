// A module that the package does not export. It is found beside the entry point, so that the tests also run on an installed package.

export const { restoreError, storeError } = await import(
  new URL("stored_error.js", import.meta.resolve("@ponos/ponos"))
);
