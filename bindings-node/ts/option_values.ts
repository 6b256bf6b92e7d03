// Types that options of several calls have.

/**
 * Where to begin.
 * - `"first"`: with the first event that the stream holds.
 * - `"end"`: with what is published from the opening on.
 * - `{ behind }`: after the event of this id, or where a reader was, by its `position`.
 * - `{ time }`: with the first event of this moment or later, a `Date` or milliseconds since 1970.
 * - `{ last }`: with this number of the latest events.
 */
export type StreamStart =
  | "first"
  | "end"
  | {
      /** The id of an event, or the `position` of a reader. */
      behind: string;
    }
  | {
      /** A `Date`, or milliseconds since 1970. */
      time: Date | number;
    }
  | {
      /** The number of the latest events. */
      last: number;
    };

/** Names and values that go along with a payload: an object, or pairs where order or repetition matters. */
export type EventHeaders =
  | Readonly<Record<string, string | Uint8Array>>
  | Iterable<readonly [name: string, value: string | Uint8Array]>;
