const send = new TaskKind<{ to: string }, number>("send");
const mails = await client.pool("mails", { codec: json() });
await using worker = await mails.work({ ...send.handler((mail) => mail.to.length) });
const length: number = await (await send.enqueue(mails, { to: "ann" })).result();
