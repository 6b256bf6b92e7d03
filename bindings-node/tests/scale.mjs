// The size of tests that repeat something many times.

/** By how much they are smaller outside `make test-full`. */
export const DIVISOR = process.env.PONOS_TIER === "full" ? 1 : 5;
