// The worker in Node: `main.mjs ROLE ARGUMENT...`. ponos_testing/workers.py lists the roles.

// A role runs on import, and finds its arguments where a program of its own would.
const [role] = process.argv.splice(2, 1);
await import(`./${role}.mjs`);
