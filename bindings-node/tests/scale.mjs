// The size of tests that repeat something many times.

/** By how much they are smaller without PONOS_FULL=1. */
export const DIVISOR = process.env.PONOS_FULL === "1" ? 1 : 5;
