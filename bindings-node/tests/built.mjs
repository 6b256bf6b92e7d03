// Runs before `npm test`, so that a missing build is one line and not an error of each file.

try {
  await import("@ponos/ponos");
} catch (error) {
  console.error(`${error.message}\nThe package is not built: run \`make develop\` at the root of the tree.`);
  process.exit(1);
}
