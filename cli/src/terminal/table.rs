//! Views as tables and records for people. The name of a field says how it is shown: see [`crate::view`].

use serde_json::Value;

use super::escape;
use crate::times;

/// The most characters of a cell with free text. Names and ids are never cut: people copy them.
const WIDEST: usize = 72;
const FREE_TEXT: [&str; 3] = ["error", "payload", "value"];

fn label(field: &str) -> String {
    field.trim_end_matches("_ms").trim_end_matches("_at").replace("_per_second", "/s").replace('_', " ")
}

/// A number with commas between its thousands.
pub(crate) fn count(number: u64) -> String {
    match number {
        ..1_000 => number.to_string(),
        _ => format!("{},{:03}", count(number / 1_000), number % 1_000),
    }
}

/// "1 task", "2,000 tasks".
pub(crate) fn counted(number: u64, noun: &str) -> String {
    format!("{} {noun}{}", count(number), if number == 1 { "" } else { "s" })
}

/// Not escaped yet; empty if there is nothing to show.
pub(crate) fn text(field: &str, value: &Value) -> String {
    match (value, value.as_u64()) {
        (_, Some(ms)) if field.ends_with("_ms") => times::span(ms),
        (_, Some(moment)) if field.ends_with("_at") => times::relative(moment),
        (Value::Null | Value::Bool(false), _) => String::new(),
        (Value::Bool(true), _) => "yes".to_owned(),
        (Value::String(text), _) => text.clone(),
        (Value::Array(items), _) => {
            let separator = if field == "problems" { "\n" } else { ", " };
            items.iter().map(|item| text(field, item)).collect::<Vec<_>>().join(separator)
        }
        _ => value["base64"].as_str().map_or_else(|| value.to_string(), |bytes| format!("base64:{bytes}")),
    }
}

fn cell(field: &str, value: &Value) -> String {
    let mut text = text(field, value);
    if FREE_TEXT.contains(&field) {
        let start: String = text.chars().take_while(|c| *c != '\n').take(WIDEST).collect();
        text = if start.len() < text.len() { start + "…" } else { start };
    }
    if text.is_empty() { "-".to_owned() } else { escape::line(&text) }
}

/// A table with a heading. A column whose name ends with `?` is left out if it is empty in all rows.
pub(crate) fn rows(rows: &[Value], columns: &[&str]) -> String {
    let mut lines = vec![String::new(); rows.len() + 1];
    for column in columns {
        let field = column.trim_end_matches('?');
        let mut cells: Vec<String> = rows.iter().map(|row| cell(field, &row[field])).collect();
        if column.ends_with('?') && cells.iter().all(|cell| cell == "-") {
            continue;
        }
        cells.insert(0, label(field).to_uppercase());
        let width = cells.iter().map(|cell| cell.chars().count()).max().unwrap_or(0);
        let is_numeric = rows.iter().any(|row| row[field].is_number());
        for (line, cell) in lines.iter_mut().zip(cells) {
            let padding = " ".repeat(width - cell.chars().count());
            line.extend(if is_numeric { [&*padding, &cell, "  "] } else { [&*cell, &padding, "  "] });
        }
    }
    lines.iter().map(|line| line.trim_end()).collect::<Vec<_>>().join("\n")
}

/// A line for each field that has a value. Further lines of a value are indented, so they cannot pass for fields.
pub(crate) fn record(view: &Value, fields: &[&str]) -> String {
    let width = fields.iter().map(|field| label(field).len()).max().unwrap_or(0) + 2;
    let line = |field: &&str| {
        let value = &view[field];
        let text = match value.as_u64().filter(|_| field.ends_with("_at")) {
            Some(moment) => format!("{} ({})", times::utc(moment), times::relative(moment)),
            None => escape::lines(text(field, value).trim_end()).replace('\n', &format!("\n{:width$}", "")),
        };
        (!text.is_empty()).then(|| format!("{:width$}{text}", label(field)))
    };
    fields.iter().filter_map(line).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_table_aligns_numbers_cuts_errors_and_leaves_out_empty_columns() {
        let views = [
            json!({ "kind": "send", "dead": 7, "oldest_ms": 90_000, "error": "timeout\n  at send" }),
            json!({ "kind": "résumé", "dead": 12_345 }),
        ];
        let expected =
            ["KIND     DEAD  OLDEST  ERROR", "send        7   1m30s  timeout…", "résumé  12345       -  -"];
        assert_eq!(rows(&views, &["kind", "key?", "dead", "oldest_ms", "error?"]), expected.join("\n"));
    }
}
