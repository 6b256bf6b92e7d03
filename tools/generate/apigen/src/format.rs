//! Each language's formatter has the last word on what is written.

use std::io::Write as _;
use std::process::{Command, Stdio};

/// What a formatter makes of a text.
pub(crate) fn through(mut formatter: Command, text: &str) -> Result<String, String> {
    let name = formatter.get_program().to_string_lossy().into_owned();
    let broken = |error: std::io::Error| format!("{name}: {error}");
    let mut running = formatter.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().map_err(broken)?;
    let written = running.stdin.take().map_or(Ok(()), |mut input| input.write_all(text.as_bytes()));
    let output = running.wait_with_output().map_err(broken)?;
    written.map_err(broken)?;
    if !output.status.success() {
        return Err(format!("{name} refuses what was made of the description"));
    }
    String::from_utf8(output.stdout).map_err(|error| format!("{name}: {error}"))
}
