//! The URLs, paths and host names in the line of an error. The dotted names of classes, modules and columns look like
//! hosts but tell causes apart, so a name counts only by its ending or by the words around it.

use super::{PLACEHOLDER, ends_with_any};

/// Beside the domains of countries, which have two letters.
const DOMAINS: &str = "app biz blog cloud club com dev edu example gov info internal invalid lan local localhost net \
    online org shop site social svc tech test xyz";

const FILE_EXTENSIONS: &str = "avif bin csv dat doc docx epub gif heic htm html jpeg jpg json jsonl log mov parquet pdf \
    png pptx svg tar tgz tif tiff tmp toml tsv txt wav webm webp xls xlsx xml yaml yml zip";

const MEDIA_TYPES: [&str; 6] = ["application/", "audio/", "image/", "multipart/", "text/", "video/"];

/// What resolvers and drivers write before a host, even before one without a dot.
const BEFORE_HOSTS: [&str; 12] = [
    "host=",
    "host='",
    "host=\"",
    "host '",
    "host \"",
    "host name \"",
    "server at \"",
    "ENOTFOUND ",
    "EAI_AGAIN ",
    "tcp: lookup ",
    "UnknownHostException: ",
    "resolve '",
];

/// The line with a placeholder for each of them.
pub(super) fn without_places(line: &str) -> String {
    let mut pattern = String::new();
    let mut at = 0;
    while let Some(letter) = line[at..].chars().next() {
        let (before, rest) = line.split_at(at);
        if let Some(place) = place_at_start(rest, before) {
            pattern.push(PLACEHOLDER);
            at += place.len();
        } else {
            let kept = word_at_start(rest).len().max(letter.len_utf8());
            pattern.push_str(&rest[..kept]);
            at += kept;
        }
    }
    pattern
}

fn word_at_start(text: &str) -> &str {
    up_to(text, |letter| letter.is_whitespace() || "'\"`()<>[]{},;:=".contains(letter))
}

/// Without the full stop or the colon that may follow it in a sentence.
fn up_to(text: &str, is_end: impl Fn(char) -> bool) -> &str {
    text[..text.find(is_end).unwrap_or(text.len())].trim_end_matches(['.', ':', ','])
}

fn place_at_start<'a>(text: &'a str, before: &str) -> Option<&'a str> {
    if text.starts_with("::1:") {
        return Some(&text[.."::1".len()]);
    }
    let word = word_at_start(text);
    let after = &text[word.len()..];
    let has_drive = word.len() == 1 && after.starts_with(":\\");
    if word.is_empty() {
        None
    } else if after.starts_with("://") {
        Some(up_to(text, |letter| letter.is_whitespace() || "'\"`)>]".contains(letter)))
    } else if has_drive || is_path(word, before) {
        Some(whole_path(text, before))
    } else {
        (is_file(word) || is_host(word, before, after)).then_some(word)
    }
}

/// One slash alone makes no path: "I/O", "read/write". In quotes it does, unless it is that of a media type.
fn is_path(word: &str, before: &str) -> bool {
    let is_quoted = before.ends_with(['\'', '"']) && !MEDIA_TYPES.iter().any(|start| word.starts_with(start));
    let has_root = ["/", "./", "../", "~/", "\\\\"].iter().any(|root| word.starts_with(root));
    let slashes = word.matches('/').count();
    (has_root && word.len() > 1) || slashes > 1 || (slashes == 1 && (is_file(word) || is_quoted))
}

/// A path may have spaces. Its end is known if it is in quotes, or has the extension of a file.
fn whole_path<'a>(text: &'a str, before: &str) -> &'a str {
    let quote = before.chars().next_back().filter(|letter| "'\"`".contains(*letter));
    if let Some(end) = quote.and_then(|quote| text.find(quote)) {
        return &text[..end];
    }
    let is_end = |letter: char| "'\"`()<>[]{},;".contains(letter);
    let first_word = up_to(text, |letter| letter.is_whitespace() || is_end(letter));
    let with_spaces = up_to(text, is_end).split(": ").next().unwrap_or_default().trim_end();
    if !is_file(first_word) && is_file(with_spaces) { with_spaces } else { first_word }
}

fn is_file(word: &str) -> bool {
    ending(word).is_some_and(|ending| FILE_EXTENSIONS.split(' ').any(|it| it.eq_ignore_ascii_case(ending)))
}

fn is_host(word: &str, before: &str, after: &str) -> bool {
    if !word.chars().all(|letter| letter.is_alphanumeric() || "-_.".contains(letter)) {
        return false;
    }
    let has_port =
        after.strip_prefix(':').is_some_and(|port| port.starts_with(|it: char| it.is_ascii_digit()));
    let is_country = |ending: &str| {
        ending.len() == 2 && ending != "id" && ending.bytes().all(|letter| letter.is_ascii_lowercase())
    };
    let has_domain = |ending| is_country(ending) || DOMAINS.split(' ').any(|domain| domain == ending);
    let is_dialled = ends_with_any(before, &["host ", "to ", "tcp "]);
    ends_with_any(before, &BEFORE_HOSTS)
        || (has_port && (is_dialled || word.contains('.')))
        || ending(word).is_some_and(has_domain)
}

/// What follows the last dot of a name.
fn ending(word: &str) -> Option<&str> {
    word.rsplit_once('.').filter(|(name, _)| !name.is_empty()).map(|(_, ending)| ending)
}
