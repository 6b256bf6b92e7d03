//! Where this process runs, as workers and consumers tell operators.

use ponos_base::time;

/// The name of the machine or pod, and the id of the process. A simulation sends the same bytes on every machine.
pub fn this_host() -> (String, u32) {
    if time::is_simulated() {
        return Default::default();
    }
    (gethostname::gethostname().to_string_lossy().into(), std::process::id())
}
