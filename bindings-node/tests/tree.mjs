// The root of the repository. Stages that run a copy of the tests beside the installed package name it by a variable.

import { fileURLToPath } from "node:url";

export const ROOT = process.env.PONOS_ROOT ?? fileURLToPath(new URL("../..", import.meta.url));
