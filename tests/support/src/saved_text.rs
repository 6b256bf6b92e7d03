//! A text in the forms in which people save it.

/// The encodings and line ends that any text file may have, each with its name.
#[must_use]
pub fn saved_forms(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let windows = text.replace('\n', "\r\n");
    let marked = format!("\u{feff}{windows}");
    vec![
        ("utf-16le", marked.encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("utf-16be", marked.encode_utf16().flat_map(u16::to_be_bytes).collect()),
        ("utf-32le", marked.chars().map(u32::from).flat_map(u32::to_le_bytes).collect()),
        ("bom", marked.into()),
        ("crlf", windows.into()),
        ("cr", text.replace('\n', "\r").into()),
        ("no-last-line-end", text.trim_end().into()),
        ("indented", format!("\n  {}", text.replace('\n', " \n\t")).into()),
    ]
}

/// Those, and the further forms of a file of settings, which is ASCII.
#[must_use]
pub fn saved_settings(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let mut forms = saved_forms(text);
    forms.push(("utf-16-without-mark", text.encode_utf16().flat_map(u16::to_le_bytes).collect()));
    forms.push(("ctrl-z", format!("{text}\u{1a}").into()));
    forms
}
