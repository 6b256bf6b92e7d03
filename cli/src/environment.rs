//! Values from the environment. Files, secret stores and readers of `.env` leave line ends, marks and quotes around them.
//!
//! A URL is simply cleaned. A secret is shared with others, who may have the same line end or none, and its quotes may
//! belong to it. So a secret counts in each of its [`forms`].

/// The value without what stands around it.
pub(crate) fn cleaned(value: &str) -> &str {
    let value = trimmed(value);
    let unquoted = ['"', '\''].into_iter().find_map(|quote| value.strip_prefix(quote)?.strip_suffix(quote));
    unquoted.unwrap_or(value)
}

/// All that a value may mean, from the value as it was given to the cleaned one.
pub(crate) fn forms(value: &str) -> Vec<&str> {
    let mut forms = vec![value, trimmed(value), cleaned(value)];
    forms.dedup();
    forms
}

/// Reads an option that is a URL.
pub(crate) fn url(value: &str) -> Result<String, std::convert::Infallible> {
    Ok(cleaned(value).to_owned())
}

fn trimmed(value: &str) -> &str {
    value.trim_matches(|letter: char| letter.is_ascii_whitespace() || letter == '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_stands_around_a_value_is_removed() {
        for given in ["a 'b", "a 'b\n", "a 'b\r\n", " a 'b\t", "\u{feff}a 'b", "\"a 'b\"\r", "'a 'b'"] {
            assert_eq!(cleaned(given), "a 'b", "{given:?}");
        }
        assert_eq!(forms("\"a\"\n"), ["\"a\"\n", "\"a\"", "a"]);
        assert_eq!(forms("\"a'"), ["\"a'"]);
    }
}
