//! The question before a bulk change.

use std::io::{IsTerminal, Write, stderr, stdin};

use super::escape;
use crate::failure::{Failure, Outcome};

#[derive(clap::Args)]
pub(crate) struct Confirm {
    /// Do not ask
    #[arg(long, short)]
    pub(crate) yes: bool,
    /// Say what would change, and change nothing
    #[arg(long)]
    pub(crate) dry_run: bool,
}

/// Whether a person is there to answer.
pub(crate) fn can_ask() -> bool {
    stdin().is_terminal() && stderr().is_terminal()
}

impl Confirm {
    /// Whether to make a change, such as "delete 12 tasks": not in a dry run. It fails if nobody agrees.
    pub(crate) fn ask(&self, change: &str) -> Outcome<bool> {
        if self.dry_run || self.yes {
            return Ok(!self.dry_run);
        }
        if !can_ask() {
            return Err(Failure::Failed(format!(
                "this would {change}; without a terminal, confirm it with --yes"
            )));
        }
        write!(stderr(), "This will {}. Continue? [y/N] ", escape::line(change))?;
        let mut answer = String::new();
        stdin().read_line(&mut answer)?;
        match answer.trim().to_lowercase().as_str() {
            "y" | "yes" => Ok(true),
            _ => Err(Failure::Failed("nothing was changed".to_owned())),
        }
    }
}
