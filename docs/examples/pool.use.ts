const mails = await client.pool("mails", { codec: json() });
mails.use({
  enqueue: ({ options }, next) => next({ tenant: "acme", ...options }),
  handle: (job, next) => next().finally(() => console.log(job.id, "has ended")),
});
