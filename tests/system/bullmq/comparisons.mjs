// The comparisons of all rows.

import "./adding.mjs";
import "./administration.mjs";
import "./flows.mjs";
import "./ids.mjs";
import "./schedules.mjs";
import "./workers.mjs";

export { comparisons } from "./sides.mjs";
