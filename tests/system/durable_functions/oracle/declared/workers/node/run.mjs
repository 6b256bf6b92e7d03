// One run of a program. `code.py` of the oracle describes the nodes.

import { setTimeout as pause } from "node:timers/promises";
import { TaskCancelledError } from "@ponos/ponos";
import { describe, LibraryError } from "./errors.mjs";
import { World } from "./world.mjs";

const CAUGHT = ["conflict", "limited", "timeout"];
const CHILD_KINDS = { failing: "failing child", endless: "endless child" };

export class Run extends World {
  winners = {};

  async block(block) {
    for (const node of block) await this.statement(node);
  }

  async statement(node) {
    switch (node.shape) {
      case "pause":
        return pause(node.ms);
      case "compute":
        return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, node.ms);
      case "ask":
        return this.askFor(node.label);
      case "again":
        return this.round === 0 && this.job.again({ ...this.job.payload, round: 1 });
      case "if":
        return this.block(node.blocks[this.seen[node.name].split(",")[0] === node.value ? 0 : 1]);
      case "is new": {
        const isNew = await this.job.isNew(node.label);
        await this.see(node.name, isNew ? "new" : "old");
        return this.block(node.blocks[isNew ? 0 : 1]);
      }
      case "parallel":
        return this.parallel(node);
      case "offer":
        return this.offer(node);
      case "saga":
        return this.undo(node, LibraryError, describe);
      case "compensate":
        return this.undo(node, TaskCancelledError, () => this.job.cancelCause);
      default:
        return this.see(node.name, await this.outcome(node));
    }
  }

  async parallel(node) {
    const branches = node.blocks.map((block) => this.block(block));
    if (node.variant === "settled") await Promise.allSettled(branches);
    await Promise.all(branches);
  }

  async offer(node) {
    const offer = await this.call(node.calls[0]);
    if (node.ms) await pause(node.ms);
    this.winners[node.name] ??= offer;
    if (this.winners[node.name] !== offer) return;
    await this.see(node.name, offer);
    await this.block(node.blocks[0]);
  }

  async undo(node, errorClass, described) {
    try {
      await Promise.all(this.callsOf(node));
    } catch (error) {
      if (!(error instanceof errorClass)) throw error;
      await this.see(node.name, described(error));
      await this.block(node.blocks[0]);
      throw error;
    }
  }

  callsOf(node, signal) {
    return node.calls.map((call) => this.call(call, signal));
  }

  async outcome(node) {
    try {
      return await this.call(node);
    } catch (error) {
      if (error instanceof LibraryError) return describe(error);
      if (CAUGHT.includes(error.kind)) return error.kind;
      throw error;
    }
  }

  async call(node, signal) {
    if (node.declares_rename) {
      this.job.rename(node.effect, node.label);
      if (node.shape === "step") this.report("token", node.effect, this.job.tokenOf(node.label));
    }
    return (await this.resultOf(node, { signal, timeoutMs: node.timeout_ms || undefined })) ?? "nothing";
  }

  async resultOf(node, options) {
    const { job } = this;
    const { label } = node;
    switch (node.shape) {
      case "step":
        return this.step(node, options.timeoutMs);
      case "sleep":
        return job.sleep(label, node.ms, { signal: options.signal });
      case "signal":
        return job.wait(this.askFor(label), options);
      case "wait":
        return job.wait(label, options);
      case "message":
        return job.nextMessage(this.askFor(label), options);
      case "call":
        return job.call(label, CHILD_KINDS[node.variant] ?? "child", this.payloadFor(node), options);
      case "join":
        return job.join(label);
      case "first":
        return job.first(label, [node.effect, this.askFor(node.value)]);
      case "start":
        await job.start(label, "child", this.payloadFor(node), this.optionsOf(node));
        return "added";
      case "enqueue":
        await job.enqueue("mail", this.payloadFor(node), this.optionsOf(node));
        return "added";
      case "now":
        this.report("time", label, (await job.now(label)).toISOString());
        return "fixed";
      case "uuid":
        this.report("token", label, await job.uuid(label));
        return "fixed";
      case "race":
        return this.race(node);
      case "collect":
        return this.collect(node);
      case "deadline":
        return Promise.race([...this.callsOf(node), pause(node.ms, "late")]);
      default:
        throw new Error(`unknown shape ${node.shape}`);
    }
  }

  step(node, timeoutMs) {
    const options = { retries: node.retries ?? undefined, timeoutMs };
    if (node.retries === 9) options.retryIf = (error) => !(error instanceof LibraryError);
    return this.job.once(node.label, () => this.act(node), options);
  }

  async race(node) {
    const losers = node.variant === "cancelling" ? new AbortController() : undefined;
    const winner = await Promise.race(this.callsOf(node, losers?.signal));
    losers?.abort();
    return winner;
  }

  async collect(node) {
    const order = [];
    await Promise.all(this.callsOf(node).map(async (call) => order.push(await call)));
    return order.join(",");
  }

  payloadFor(node) {
    return { case: this.case, round: this.round, effect: node.effect };
  }

  optionsOf(node) {
    const name = this.unique(node.effect);
    const options = {
      id: { taskId: name },
      unique: { unique: name },
      limit: { tenant: name },
      detached: { detached: true },
    };
    return options[node.variant];
  }
}
