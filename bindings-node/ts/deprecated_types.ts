// The names that types had in earlier releases.

import type { BatchOptions, DeleteOptions, ReaderOptions } from "./generated/options.js";
import type { DeleteEvent, ExpireEvent, Written } from "./generated/records.js";

/** @deprecated Use {@link Written} or {@link Edited}. */
export type Changed = Pick<Written<unknown>, "revision" | "changed">;

/** @deprecated Use {@link DeleteOptions}. */
export type Conditions<T> = DeleteOptions<T>;

/** @deprecated Use {@link BatchOptions}. */
export type PublishConditions = BatchOptions;

/** @deprecated Use {@link ReaderOptions} or {@link SinkOptions}. */
export type ReadFrom = Pick<ReaderOptions, "from" | "topics" | "signal">;

/** @deprecated Use {@link DeleteEvent} and {@link ExpireEvent}. */
export type RemoveEvent<T> = DeleteEvent<T> | ExpireEvent<T>;
