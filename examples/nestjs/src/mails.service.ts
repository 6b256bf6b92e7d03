import { Injectable } from "@nestjs/common";
import { type Client, json, open, type Pool, TaskKind, type Worker } from "@ponos/ponos";

const send = new TaskKind<string, number>("send");

@Injectable()
export class MailsService {
  private client!: Client;
  private pool!: Pool<unknown>;
  private worker?: Worker;

  async onModuleInit(): Promise<void> {
    this.client = await open(process.env.PONOS_URL ?? "redis://localhost:6379");
    this.pool = await this.client.pool("mails", { codec: json() });
  }

  // All modules are ready by now, so handlers may use them.
  async onApplicationBootstrap(): Promise<void> {
    const handlers = send.handler((to) => this.deliver(to));
    this.worker = await this.pool.work(handlers, { concurrency: 8, graceMs: 25_000 });
  }

  // The first hook of a shutdown: running tasks finish.
  async onModuleDestroy(): Promise<void> {
    await this.worker?.close();
  }

  // The last hook: until now, requests could still enqueue.
  async onApplicationShutdown(): Promise<void> {
    await this.client.close();
  }

  async enqueue(to: string): Promise<string> {
    const task = await send.enqueue(this.pool, to);
    return task.id;
  }

  private async deliver(to: string): Promise<number> {
    const url = process.env.MAIL_URL ?? "http://localhost:8025";
    const response = await fetch(url, { method: "POST", body: to });
    if (!response.ok) throw new Error(`the mail service answered ${response.status}`); // the task is retried
    return response.status;
  }
}
