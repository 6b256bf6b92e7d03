// examples/python/chat with real processes: an answer outlasts its page, its server and its worker, and documents stay within a quota.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { openPage, ponos, press, sees, until } from "./browser.mjs";

const PYTHON = fileURLToPath(new URL("../../../target/installed/python/bin/python", import.meta.url));
const EXAMPLE = fileURLToPath(new URL("../../../examples/python/chat", import.meta.url));
const MARKUP = "<img src=x onerror=alert(1)><b>&amp;";
const QUOTA_TOKENS = 2_000;

/** Starts processes of the example, on an engine of their own. They end with the test. */
async function example(t) {
  const folder = await mkdtemp(join(tmpdir(), "ponos-chat-"));
  const url = `sqlite://${folder}/chat.db`;
  const shared = { PONOS_URL: url, QUOTA_TOKENS, QUOTA_SECONDS: 2, PYTHONDONTWRITEBYTECODE: 1 };
  const stops = [];
  t.after(async () => {
    for (const stop of stops.reverse()) await stop();
    await rm(folder, { recursive: true });
  });

  function start(args, env, lastSignal = "SIGKILL") {
    const options = { cwd: EXAMPLE, env: { ...process.env, ...shared, ...env } };
    const child = spawn(PYTHON, args, { ...options, stdio: ["ignore", "pipe", "inherit"] });
    const exited = once(child, "exit");
    const kill = (signal) => {
      child.kill(signal);
      return exited;
    };
    stops.push(() => kill(lastSignal));
    let printed = "";
    child.stdout.on("data", (text) => {
      printed += text;
    });
    /** Waits until it prints the address of this server. */
    async function address(name) {
      const line = new RegExp(`^The ${name}.* at (http://[\\d.:]+).*\\n`, "m");
      await until(`the ${name} listens`, async () => line.test(printed) || child.exitCode !== null);
      assert.match(printed, line);
      return printed.match(line)[1];
    }
    return { kill, address };
  }

  return {
    all: () => start([EXAMPLE, "0"], {}, "SIGTERM"),
    provider: () => start(["provider.py", "0"]).address("provider"),
    worker: (env) => start(["-m", "ponos", "worker", "worker:app"], env),
    web: (port = "0") => start(["web.py", port]),
    async task(id) {
      const client = await ponos.open(url);
      stops.push(() => client.close());
      return (await client.pool("chat", { codec: ponos.json() })).task(id);
    },
  };
}

/** Passes on only as many words of the provider as the test allows, so "in the middle" does not depend on time. */
async function gate(t, provider) {
  const words = [];
  let answer;
  const server = createServer((asked, response) => {
    const forwarded = request(provider + asked.url, { method: "POST", headers: asked.headers }, (reply) => {
      answer = response;
      createInterface({ input: reply })
        .on("line", (line) => words.push(line))
        .on("error", () => response.destroy());
    });
    asked.pipe(forwarded);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  let passed = 0;
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    /** Returns the text of all words so far. */
    async pass(count) {
      await until("the provider answers", async () => words.length >= passed + count);
      for (const line of words.slice(passed, passed + count)) answer.write(`${line}\n`);
      passed += count;
      const texts = words.slice(0, passed).map((line) => JSON.parse(line).text);
      return texts.join("");
    },
  };
}

async function visitChat(t, web) {
  const url = await web.address("chat");
  const page = await openPage(t, url);
  await page.goto(url);
  return page;
}

async function ask(page, question) {
  await page.getByLabel("Question").fill(question);
  await press(page, "Ask");
  await page.waitForURL(/#./);
  return decodeURIComponent(new URL(page.url()).hash.slice(1));
}

const answerOf = (page) => page.textContent("#answer");
const showsAnswer = (page, text) =>
  until(`the answer is ${JSON.stringify(text)}`, async () => (await answerOf(page)) === text);
const statsOf = async (provider) => (await fetch(`${provider}/stats`)).json();

/** Embeds documents that need over two periods of the quota, and checks that each has got its own vector. */
async function embedMany(page) {
  const documents = Array.from({ length: 160 }, (_, place) => `${place} ${MARKUP} ${"word ".repeat(16)}end`);
  await page.getByLabel("Documents").fill(documents.join("\n"));
  await press(page, "Embed");
  await sees(page, `Embedded ${documents.length} documents.`);
  const vectorOf = (text) => createHash("sha256").update(text).digest().subarray(0, 8).join(" ");
  const rows = documents.map((text) => `${text} → ${vectorOf(text)}`);
  assert.deepEqual(await page.getByRole("listitem").allTextContents(), rows);
  return documents.length;
}

test("after a reload and a killed worker, the page shows exactly the result", async (t) => {
  const chat = await example(t);
  const provider = await chat.provider();
  const words = await gate(t, provider);
  const worker = chat.worker({ PROVIDER_URL: words.url });
  const page = await visitChat(t, chat.web());
  const task = await chat.task(await ask(page, MARKUP));

  const beginning = await words.pass(4);
  await showsAnswer(page, beginning);
  await page.reload();
  await showsAnswer(page, beginning);
  const firstTry = await words.pass(8);
  await showsAnswer(page, firstTry);

  await worker.kill("SIGKILL");
  assert.equal((await task.info()).state, "running");
  chat.worker({ PROVIDER_URL: provider });
  await sees(page, /^Done, for \d+ tokens/);
  const result = await task.result();
  assert.equal(await answerOf(page), result);
  assert.ok(!result.startsWith(firstTry), "the second try has another wording");
  assert.ok(result.includes(MARKUP));
  assert.equal((await statsOf(provider)).answers, 2);

  await page.reload();
  await sees(page, /^Done/);
  assert.equal(await answerOf(page), result);
});

test("a page whose server is replaced goes on behind its last cursor", async (t) => {
  const chat = await example(t);
  const words = await gate(t, await chat.provider());
  chat.worker({ PROVIDER_URL: words.url });
  const web = chat.web();
  const page = await visitChat(t, web);
  await ask(page, "Why?");
  await showsAnswer(page, await words.pass(4));

  await web.kill("SIGKILL");
  await sees(page, "Reconnecting");
  const longer = await words.pass(4);
  chat.web(new URL(page.url()).port);
  // The page only appends, so a stream from the start would show the first words twice.
  await showsAnswer(page, longer);
});

test("many documents are embedded in few calls, and the provider refuses none", async (t) => {
  const all = (await example(t)).all();
  const documents = await embedMany(await visitChat(t, all));
  const stats = await statsOf(await all.address("provider"));
  t.diagnostic(JSON.stringify(stats));
  assert.ok(stats.tokens > 2 * QUOTA_TOKENS);
  assert.equal(stats.refused, 0);
  assert.ok(stats.embeddings <= documents / 5, `${stats.embeddings} calls`);
});

test("with a budget above the quota, refused documents wait and are embedded", async (t) => {
  const chat = await example(t);
  const provider = await chat.provider();
  chat.worker({ PROVIDER_URL: provider, QUOTA_TOKENS: 100 * QUOTA_TOKENS });
  await embedMany(await visitChat(t, chat.web()));
  const stats = await statsOf(provider);
  t.diagnostic(JSON.stringify(stats));
  assert.ok(stats.refused > 0);
});
