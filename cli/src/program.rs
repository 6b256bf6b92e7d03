//! The program: from its arguments to its exit code.

use std::ffi::OsString;
use std::io::{Write, stderr};

use clap::{CommandFactory, FromArgMatches, Parser};
use serde_json::json;
use tokio::runtime::Builder;

use crate::command::Command;
use crate::context::Context;
use crate::failure::{EXIT_CODES, Failure, Outcome, USAGE};
use crate::terminal::escape;

/// Inspect and operate the maps, streams, pools and rings of Ponos.
#[derive(Parser)]
#[command(name = "ponos", bin_name = "ponos", version, no_binary_name = true, after_help = EXIT_CODES)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
    #[command(flatten)]
    context: Context,
}

/// Runs the command `ponos` with these arguments, which do not include the program's name, and returns its exit code.
///
/// `hosted` has the names and descriptions of subcommands that the caller runs by itself, for the help and the completions.
///
/// # Panics
/// In an async runtime: it starts its own.
pub fn run(
    arguments: impl IntoIterator<Item = impl Into<OsString>>,
    hosted: &[(&'static str, &'static str)],
) -> u8 {
    let words: Vec<OsString> = arguments.into_iter().map(Into::into).collect();
    let hosted = hosted.iter().map(|&(name, about)| clap::Command::new(name).about(about));
    let grammar = Arguments::command().subcommands(hosted);
    let matches = grammar.clone().try_get_matches_from(&words);
    let Arguments { command, context } = match matches.and_then(|found| Arguments::from_arg_matches(&found)) {
        Ok(arguments) => arguments,
        Err(mistake) if mistake.use_stderr() => {
            let _ = write!(stderr(), "{}", escape::lines(&without_secrets(mistake.to_string(), &words)));
            return USAGE;
        }
        Err(help) => {
            let _ = help.print();
            return 0;
        }
    };
    let Err(failure) = execute(command, &context, grammar) else { return 0 };
    if let Some(message) = failure.message().map(|message| without_secrets(message, &words)) {
        let line = match context.json {
            true => escape::json(&json!({ "error": message, "code": failure.exit_code() })),
            false => format!("ponos: {}", escape::line(&message)),
        };
        let _ = writeln!(stderr(), "{line}");
    }
    failure.exit_code()
}

fn execute(command: Command, context: &Context, grammar: clap::Command) -> Outcome {
    let runtime = match command.threads() {
        1 => Builder::new_current_thread().enable_all().build(),
        threads => Builder::new_multi_thread().worker_threads(threads).enable_all().build(),
    };
    runtime.map_err(Failure::from)?.block_on(async {
        let outcome = command.run(context, grammar).await;
        context.close().await;
        outcome
    })
}

/// Errors repeat a misplaced argument, which may be a URL with a password.
fn without_secrets(message: String, words: &[OsString]) -> String {
    let urls = words.iter().filter_map(|word| Some(word.to_str()?.split_once("://")?.1));
    urls.filter(|url| url.contains(['@', '?'])).fold(message, |message, url| message.replace(url, "…"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_options_of_a_subcommand_clash() {
        Arguments::command().debug_assert();
    }
}
