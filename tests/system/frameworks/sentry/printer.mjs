// A transport of Sentry that prints events, and sends nothing.

export const transport = () => ({
  async send([, items]) {
    for (const [, event] of items.filter(([{ type }]) => type === "event")) {
      const { value, stacktrace } = event.exception.values.at(-1);
      console.log(
        JSON.stringify({
          error: value,
          function: stacktrace.frames.at(-1).function,
          user: event.user?.id ?? null,
        }),
      );
    }
    return {};
  },
  flush: async () => true,
});
