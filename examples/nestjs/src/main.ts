import { Controller, Inject, Module, Param, Post } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { MailsService } from "./mails.service.js";

@Controller("mails")
class MailsController {
  constructor(@Inject(MailsService) private readonly mails: MailsService) {}

  @Post(":to")
  send(@Param("to") to: string): Promise<string> {
    return this.mails.enqueue(to);
  }
}

@Module({ controllers: [MailsController], providers: [MailsService] })
class AppModule {}

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks(); // without this, SIGTERM ends the process at once
await app.listen(process.env.PORT ?? 3000, process.env.HOST ?? "127.0.0.1");
