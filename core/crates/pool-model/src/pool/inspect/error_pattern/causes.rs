//! The lines of a stored error that say what went wrong, as each language writes them.

/// How the line of a cause begins in Python and on the JVM. An indented one belongs to a suppressed error.
const CAUSE_STARTS: [&str; 2] = ["caused by ", "Caused by: "];

/// The same in Node, which indents it. It has no brackets if the program has assigned it.
/// The cause of a `SuppressedError` is the error of the block, not that of its `using`.
const NODE_CAUSE_STARTS: [&str; 3] = ["[cause]: ", "cause: ", "[suppressed]: "];

/// The line before the members of Node's `AggregateError`.
const NODE_MEMBERS_START: &str = "[errors]: [";

/// The first line; of a group of Python's exceptions, that of its first member.
pub(super) fn headline(error: &str) -> &str {
    let first = error.trim_start().lines().next().unwrap_or_default();
    if !first.contains("ExceptionGroup") {
        return first;
    }
    error.lines().find_map(|line| line.strip_prefix("with ")).unwrap_or(first)
}

/// The error of a step or a child without what its parents have put around it, so that all of them are in one group.
pub(super) fn without_checkpoints(mut line: &str) -> &str {
    while let Some((_, named)) = line.split_once("the checkpoint \"")
        && let Some((_, failure)) = named.split_once("\" has failed")
        && let Some((_, cause)) = failure.split_once(" with: ")
    {
        line = cause;
    }
    line
}

/// The first line of the last cause that an error lists. Go and Rust have their causes in the first line.
pub(super) fn innermost(error: &str) -> Option<&str> {
    let lines: Vec<&str> = error.trim().lines().collect();
    let listed = lines.windows(2).rev().find_map(|pair| cause_in(pair[1], pair[0]));
    // Node opens the properties of an error on its last line.
    let cause = listed.or_else(|| announced(&lines))?.trim_end_matches([' ', '{', ',']);
    (!cause.is_empty()).then_some(cause)
}

fn cause_in<'a>(line: &'a str, previous: &str) -> Option<&'a str> {
    if previous.trim() == NODE_MEMBERS_START {
        return Some(line.trim_start());
    }
    let starts: &[&str] = if line.starts_with(' ') { &NODE_CAUSE_STARTS } else { &CAUSE_STARTS };
    let cause = starts.iter().find_map(|start| line.trim_start_matches(' ').strip_prefix(start))?;
    (!["undefined", "null"].contains(&cause.trim_end_matches(','))).then_some(cause)
}

/// The second line of a message whose first ends with a colon, as those of gRPC and Prisma do.
fn announced<'a>(lines: &[&'a str]) -> Option<&'a str> {
    let (first, others) = lines.split_first()?;
    let second = others.iter().map(|line| line.trim()).find(|line| !line.is_empty())?;
    let is_frame = ["File \"", "at ", "goroutine "].iter().any(|start| second.starts_with(start));
    (first.trim_end().ends_with(':') && !is_frame).then_some(second)
}
