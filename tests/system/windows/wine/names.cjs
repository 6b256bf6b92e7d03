// Stands in for the name of Node 26 that the package uses, in the Node 22 of tools/test/wine.sh. No test there has such an error.

globalThis.SuppressedError ??= class SuppressedError extends Error {};
