//! What engines promise whatever is done with them, and what they cost their server.

mod call_counts;
mod conformance;
mod costs;
mod deprecated;
mod differential;
mod endings;
mod far;
mod functions;
mod late_writes;
mod load;
mod odd_servers;
mod pool_script;
mod random_calls;
mod redis_time;
mod refusals;
mod script_errors;
mod scripts;
mod sqlite;
mod tls;
