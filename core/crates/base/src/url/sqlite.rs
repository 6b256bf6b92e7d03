//! The URL of a SQLite file. Its path is taken as people write it, so it does not go through the parser of URLs.

use percent_encoding::percent_decode_str;
use ponos_model::error::{Error, Result};

use super::{COMMON, OpenOptions, Parameters, shown};

const PARAMETERS: &[&str] = &["sync", "create"];

/// Begins a long path on Windows. Its question mark begins no query.
const VERBATIM_PREFIX: &str = r"\\?\";

/// A file, and how to use it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SqliteUrl {
    /// The path as it was written: it may be relative, or begin with `~`.
    pub path: String,
    /// Whether it follows three slashes, which begin a relative path in some libraries and an absolute one in others.
    pub is_ambiguous: bool,
    /// Whether a write is flushed to the disk before it returns (`sync=full`, the default).
    pub flushes: bool,
    /// Whether a missing file is created (`create=true`, the default).
    pub creates: bool,
}

/// The path and the query of a URL, if it is one of SQLite.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = text.split_once(':')?;
    let is_sqlite = ["sqlite", "sqlite3"].iter().any(|known| scheme.eq_ignore_ascii_case(known));
    let has_verbatim_prefix = rest.trim_start_matches('/').starts_with(VERBATIM_PREFIX);
    let mark = rest.match_indices('?').nth(usize::from(has_verbatim_prefix));
    is_sqlite.then(|| mark.map_or((rest, ""), |(at, _)| (&rest[..at], &rest[at + 1..])))
}

/// Reads the parts of such a URL. `url` has only its parameters.
pub(super) fn read<'a>(
    path: &str,
    url: &'a url::Url,
    options: &OpenOptions,
) -> Result<(Parameters<'a>, SqliteUrl)> {
    let has_login = [&options.user, &options.password].into_iter().flatten().any(|text| !text.is_empty());
    if has_login || options.tls == Some(true) {
        return Err(Error::invalid("a sqlite url names a file, which has no user, password or tls"));
    }
    let parameters = Parameters::read(url, &[COMMON, PARAMETERS].concat())?;
    let (path, is_ambiguous) = file_path(path)?;
    let flushes = choice(&parameters, "sync", ["full", "normal"])?.unwrap_or(true);
    let creates = choice(&parameters, "create", ["true", "false"])?.or(options.create).unwrap_or(true);
    Ok((parameters, SqliteUrl { path, is_ambiguous, flushes, creates }))
}

/// The path behind the scheme, and whether it is ambiguous.
fn file_path(written: &str) -> Result<(String, bool)> {
    let path = written.strip_prefix("//").unwrap_or(written);
    refuse_likely_typos(path)?;
    let path = percent_decode_str(path).decode_utf8().unwrap_or_else(|_| path.into());
    let bare = path.trim_start_matches('/');
    if bare.is_empty() || bare == ":memory:" {
        return Err(Error::invalid(
            "a sqlite url needs a file, as in sqlite://ponos.db; for data that ends with its process use memory://",
        ));
    }
    if bare.contains(char::is_control) {
        return Err(Error::invalid("the path of a sqlite url has a control character"));
    }
    let slashes = path.len() - bare.len();
    let is_relative = ["./", "../", "~/"].iter().any(|start| bare.starts_with(start));
    Ok(match slashes {
        0 => (bare.to_owned(), false),
        1 if is_relative => (bare.to_owned(), false),
        _ => (format!("/{bare}"), slashes == 1 && written.starts_with("///")),
    })
}

/// Refuses what is a valid name of a file, but would create an empty one by mistake. A percent escape still allows such a name.
fn refuse_likely_typos(path: &str) -> Result<()> {
    let is_parameter = |part: &str| {
        part.split_once('=').is_some_and(|(name, _)| [COMMON, PARAMETERS].concat().contains(&name))
    };
    let slip = if path.split(['&', ';']).skip(1).any(is_parameter) {
        "has a parameter: put a ? in front of the first one"
    } else if path.contains("${") || path.starts_with('$') {
        "has a variable that nothing has replaced: write the path itself"
    } else if path.trim_start_matches('/').starts_with("file:") {
        "begins with file:, which is not needed: write sqlite://ponos.db"
    } else {
        return Ok(());
    };
    Err(Error::invalid(format!("the path of the sqlite url {slip}")))
}

/// Whether a parameter has the first of its two values, if it is given.
fn choice(parameters: &Parameters<'_>, name: &str, [first, second]: [&str; 2]) -> Result<Option<bool>> {
    match parameters.text(name) {
        None => Ok(None),
        Some(value) if value.eq_ignore_ascii_case(first) => Ok(Some(true)),
        Some(value) if value.eq_ignore_ascii_case(second) => Ok(Some(false)),
        Some(value) => {
            Err(Error::invalid(format!("{name}={} must be {first:?} or {second:?}", shown(value))))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::url::Settings;

    fn parse(text: &str) -> Result<SqliteUrl> {
        let (_, deployment) = Settings::with_deployment(text, &OpenOptions::default())?;
        Ok(deployment.sqlite.expect("a file"))
    }

    #[test]
    fn paths_are_read_as_people_write_them() {
        for (text, path, is_ambiguous) in [
            ("sqlite://ponos.db", "ponos.db", false),
            ("SQLite3:ponos.db", "ponos.db", false),
            ("sqlite://./My Data/a#1@b.db?timeout=1s", "./My Data/a#1@b.db", false),
            ("sqlite://a%20b%3F/100%.db", "a b?/100%.db", false),
            (r"sqlite://\\?\C:\a.db?sync=full", r"\\?\C:\a.db", false),
            ("sqlite://~/ponos.db", "~/ponos.db", false),
            ("sqlite:///./ponos.db", "./ponos.db", false),
            ("sqlite:///~/ponos.db", "~/ponos.db", false),
            ("sqlite:///var/ponos.db", "/var/ponos.db", true),
            ("sqlite:////var/ponos.db", "/var/ponos.db", false),
            (" 'sqlite:/var/ponos.db'\n", "/var/ponos.db", false),
        ] {
            let url = parse(text).expect(text);
            assert_eq!((&*url.path, url.is_ambiguous), (path, is_ambiguous), "{text}");
        }
    }

    #[test]
    fn parameters_have_safe_defaults_and_clear_errors() {
        let choices = |text| parse(text).map(|url| (url.flushes, url.creates)).expect(text);
        assert_eq!(choices("sqlite://a"), (true, true));
        assert_eq!(choices("sqlite://a?sync=NORMAL&create=false"), (false, false));
        for (text, said) in [
            ("sqlite://", "needs a file"),
            ("sqlite::memory:", "use memory://"),
            ("sqlite:///:memory:", "use memory://"),
            ("sqlite://a%00b", "control character"),
            ("sqlite://a.db&create=false", "put a ?"),
            ("sqlite://a.db;sync=normal", "put a ?"),
            ("sqlite://${DB}", "has a variable"),
            ("sqlite:///file:a.db", "begins with file:"),
            ("sqlite://a?sync=off", "must be \"full\" or \"normal\""),
            ("sqlite://a@b?mode=rwc", "known are timeout, max_value, log_len, sync, create"),
        ] {
            let error = parse(text).expect_err(text);
            assert!(error.message().contains(said), "{text}: {error}");
        }
    }
}
