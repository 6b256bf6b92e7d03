import { joinRing } from "@ponos/ponos";

const ring = await joinRing("ring://127.0.0.1:0");
const logins = await ring.limiter("logins", 2, 3_600_000); // two an hour, for each key
for (let call = 0; call < 3; call++) {
  const decision = await logins.take("ann");
  console.log(decision.allowed ? "allowed" : "refused");
}
await ring.quit();
