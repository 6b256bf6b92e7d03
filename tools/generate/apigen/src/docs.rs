//! Documentation is written once, in the description; here its code words become each language's own.

/// The kinds of errors, as the description writes them.
const KINDS: &[&str] = &[
    "Closed",
    "Conflict",
    "Fenced",
    "Internal",
    "Invalid",
    "Limited",
    "NotFound",
    "Quorum",
    "Suspended",
    "Timeout",
    "Unavailable",
];

/// What `ack` is for one event: the description tells it for several.
pub(crate) const ACK: &str = "Acknowledges the event: when this returns, it is not delivered again.";

/// How a language writes what stands between backticks.
pub(crate) trait Words {
    /// A kind of error.
    fn error(&self, kind: &str) -> String;

    /// A name of an operation or an option.
    fn name(&self, name: &str) -> String;

    /// What is the same in every language: part of a URL, or a value.
    fn literal(&self, text: &str) -> String {
        format!("`{text}`")
    }

    /// The heading of a part: `Errors`, `Consistency`, `Cost`.
    fn heading(&self, name: &str) -> String;
}

/// The paragraphs of a text, each in one line, with the words of a language.
pub(crate) fn paragraphs(text: &str, words: &impl Words) -> Vec<String> {
    let parts = text.split("\n\n").map(|part| part.replace('\n', " "));
    // A heading begins a line, also behind another part.
    let parts =
        parts.flat_map(|part| part.replace(" *C", "\n*C").split('\n').map(str::to_owned).collect::<Vec<_>>());
    parts.filter(|part| !part.trim().is_empty()).map(|part| spoken(part.trim(), words)).collect()
}

/// A text without the places that its links lead to: `[x](y)` and `[x]` are `x`.
fn unlinked(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text;
    while let Some((before, link)) = rest.split_once("[`") {
        let Some((word, after)) = link.split_once("`]") else { break };
        out.push_str(&format!("{before}`{}`", word.rsplit("::").next().unwrap_or(word)));
        rest =
            after.strip_prefix('(').and_then(|place| place.split_once(')')).map_or(after, |(_, after)| after);
    }
    out + rest
}

/// One line, with the words of a language.
pub(crate) fn spoken(part: &str, words: &impl Words) -> String {
    let mut out = String::new();
    let part = &unlinked(&part.replace('\n', " "));
    let mut rest = part.as_str();
    if let Some((heading, after)) = part.strip_prefix('*').and_then(|part| part.split_once("*:")) {
        out.push_str(&words.heading(heading));
        rest = after;
    }
    for (at, piece) in rest.split('`').enumerate() {
        match at % 2 {
            0 => out.push_str(piece),
            _ if KINDS.contains(&piece) => out.push_str(&words.error(piece)),
            _ if piece.chars().all(|letter| letter.is_alphanumeric() || "_.".contains(letter)) => {
                out.push_str(&words.name(piece));
            }
            _ => out.push_str(&words.literal(piece)),
        }
    }
    out
}

/// A name in camel case.
pub(crate) fn camel(name: &str) -> String {
    let mut capital = false;
    let letter = |letter: char| match letter {
        '_' => {
            capital = true;
            None
        }
        letter if std::mem::take(&mut capital) => Some(letter.to_ascii_uppercase()),
        letter => Some(letter),
    };
    name.chars().filter_map(letter).collect()
}

/// Breaks a paragraph into lines of at most so many characters.
pub(crate) fn wrapped(text: &str, width: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let last = lines.len() - 1;
        if !lines[last].is_empty() && lines[last].chars().count() + 1 + word.chars().count() > width {
            lines.push(word.to_owned());
        } else {
            let gap = if lines[last].is_empty() { "" } else { " " };
            lines[last] += &format!("{gap}{word}");
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Loud;

    impl Words for Loud {
        fn error(&self, kind: &str) -> String {
            format!("{kind}Error")
        }

        fn name(&self, name: &str) -> String {
            name.to_uppercase()
        }

        fn heading(&self, name: &str) -> String {
            format!("{name}:")
        }
    }

    #[test]
    fn code_words_and_headings_are_those_of_the_language() {
        let text = "Sets [`ttl`](x).\nIt is long: `a:`.\n\n*Errors*: `Conflict` if not. *Cost*: one.";
        let found = paragraphs(text, &Loud);
        assert_eq!(found, ["Sets TTL. It is long: `a:`.", "Errors: ConflictError if not.", "Cost: one."]);
        assert_eq!(wrapped("a bb ccc", 4), ["a bb", "ccc"]);
    }
}
