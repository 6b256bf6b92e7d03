import { joinRing, text } from "@ponos/ponos";

const url = "ring://127.0.0.1:0/shop"; // a free port, and the name of the ring
const first = await joinRing(url);
const second = await joinRing(url, { peers: [first.address] });

const users = await first.store("users", { codec: text });
await users.set("ann", "admin");
await first.leave(); // hands its keys over

const sameUsers = await second.store("users", { codec: text });
console.log(await sameUsers.get("ann"));
await second.quit();
