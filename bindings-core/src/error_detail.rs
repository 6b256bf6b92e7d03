//! The stored form of an error of `once`: its first line, and then JSON from which its language makes it again.
//!
//! Each language has JSON of its own, below its name. Three keys mean the same in all, at any depth: "text" is a message, "fields"
//! has attributes by name, and "causes" lists other errors. Only those are shortened, so the class of an error always stays.

use ponos::Bytes;
use serde_json::Value;

/// The core stores no larger detail.
const MAX_DETAIL_BYTES: usize = 8 << 10;

const MAX_LINE_BYTES: usize = 500;
const MIN_TEXT_BYTES: usize = 200;

/// The most bytes of a field or a text, and the most causes. Each pair is tried in turn, until the detail fits.
const LIMITS: [(usize, usize); 6] = [(6_000, 32), (2_000, 32), (500, 32), (100, 16), (100, 4), (0, 1)];

/// Errors of HTTP and database clients refer to their requests, and those have credentials.
const SECRET_PARTS: [&str; 8] =
    ["header", "cookie", "token", "secret", "passw", "authoriz", "credential", "connectionstring"];
const SECRET_ENDINGS: [&str; 8] =
    ["apikey", "accesskey", "privatekey", "auth", "config", "session", "request", "dsn"];

/// A field with such a name says which thing is meant, or how it is, and opens nothing: `authorizationId`, `token_type`.
const HARMLESS_ENDINGS: [&str; 5] = ["id", "type", "code", "status", "reason"];
/// Handlers decide by these headers when to try again, and name a request to its provider.
const HARMLESS_HEADERS: [&str; 5] = ["retryafter", "ratelimit", "contenttype", "requestid", "shouldretry"];

/// The detail to store; empty if the language has none.
pub(crate) fn encode(error: &str, json: &str) -> Bytes {
    let Ok(mut detail) = serde_json::from_str(json) else { return Bytes::new() };
    let line = error.lines().next().unwrap_or_default();
    let line = &line[..line.floor_char_boundary(MAX_LINE_BYTES)];
    for (max_bytes, max_causes) in LIMITS {
        prune(&mut detail, max_bytes, max_causes);
        let encoded = format!("{line}\n{detail}");
        if encoded.len() <= MAX_DETAIL_BYTES {
            return encoded.into();
        }
    }
    Bytes::new()
}

/// The first line of the error, and the JSON.
pub(crate) fn decode(detail: &[u8]) -> (&str, &str) {
    str::from_utf8(detail).ok().and_then(|text| text.split_once('\n')).unwrap_or_default()
}

fn prune(value: &mut Value, max_bytes: usize, max_causes: usize) {
    for item in value.as_array_mut().into_iter().flatten() {
        prune(item, max_bytes, max_causes);
    }
    let Value::Object(members) = value else { return };
    members.retain(remove_secrets);
    for (name, member) in members {
        prune(member, max_bytes, max_causes);
        match (name.as_str(), member) {
            ("text", Value::String(text)) => {
                text.truncate(text.floor_char_boundary(max_bytes.max(MIN_TEXT_BYTES)));
            }
            ("fields", Value::Object(fields)) => fields.retain(|_, field| shrink(field, max_bytes)),
            ("causes", Value::Array(causes)) => causes.truncate(max_causes),
            _ => {}
        }
    }
}

/// Drops the largest fields of an object until it fits, so that its codes stay. Returns whether it fits.
fn shrink(value: &mut Value, max_bytes: usize) -> bool {
    let size = |value: &Value| value.to_string().len();
    while size(value) > max_bytes {
        let Some(fields) = value.get_mut("fields").and_then(Value::as_object_mut) else { return false };
        let Some((largest, _)) = fields.iter().max_by_key(|(_, field)| size(field)) else { return false };
        fields.remove(&largest.clone());
    }
    true
}

fn normalised(name: &str) -> String {
    name.to_lowercase().replace(['_', '-'], "")
}

/// Takes what may be a secret out of a field. Returns false if nothing of it may stay.
#[expect(clippy::ptr_arg, reason = "it is the predicate of a map")]
fn remove_secrets(name: &String, value: &mut Value) -> bool {
    let name = normalised(name);
    let ends_with = |endings: &[&str]| endings.iter().any(|end| name.ends_with(end));
    let is_secret = SECRET_PARTS.iter().any(|part| name.contains(part)) || ends_with(&SECRET_ENDINGS);
    match value {
        Value::Null | Value::Bool(_) | Value::Number(_) => true,
        Value::Object(_) if name.ends_with("headers") => {
            let Some(headers) = value.get_mut("fields").and_then(Value::as_object_mut) else { return false };
            headers.retain(|name, _| HARMLESS_HEADERS.iter().any(|part| normalised(name).contains(part)));
            !headers.is_empty()
        }
        _ if name.contains("ratelimit") && name.contains("tokens") => is_amount(value),
        _ if is_secret => value.is_string() && ends_with(&HARMLESS_ENDINGS),
        Value::String(url) if ends_with(&["url", "uri"]) => {
            *url = origin_of(url);
            !url.is_empty()
        }
        _ => true,
    }
}

/// Whether it is a count, a duration or a time, as providers of language models give for their limits on tokens. Go has a list of values.
fn is_amount(value: &Value) -> bool {
    match value {
        Value::Array(values) => values.iter().all(is_amount),
        Value::String(text) => {
            text.chars().all(|letter| letter.is_ascii_digit() || ".:+-TZhms".contains(letter))
        }
        _ => false,
    }
}

/// The scheme and the host of a URL. Its user, its path and its query may all be credentials, as in the address of a webhook.
fn origin_of(url: &str) -> String {
    let Some((scheme, rest)) = url.split_once("://") else { return String::new() };
    let before_query = rest.split(['?', '#']).next().unwrap_or_default();
    let host = before_query.rsplit('@').next().and_then(|rest| rest.split('/').next()).unwrap_or_default();
    // A password with a question mark hides where the host begins.
    if rest[before_query.len()..].contains('@') { String::new() } else { format!("{scheme}://{host}") }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn stored(fields: Value) -> Value {
        let detail = encode("it has failed", &json!({ "node": { "fields": fields } }).to_string());
        serde_json::from_str::<Value>(decode(&detail).1).expect("it is JSON")["node"]["fields"].take()
    }

    #[test]
    fn ids_hosts_and_harmless_headers_stay_and_secrets_go() {
        let fields = json!({
            "authorizationId": "a-1", "authorization": "Bearer s", "api_key": "s",
            "url": "https://ann:s@hooks.example/s?key=s", "uri": "https://ann:s?s@hooks.example",
            "redirect_to_url": { "fields": { "url": "https://pay.example/3ds?client_secret=s" } },
            "headers": { "fields": { "Retry-After": "3", "Set-Cookie": "s" } },
        });
        let wanted = json!({
            "authorizationId": "a-1", "url": "https://hooks.example",
            "redirect_to_url": { "fields": { "url": "https://pay.example" } },
            "headers": { "fields": { "Retry-After": "3" } },
        });
        assert_eq!(stored(fields), wanted);
    }

    #[test]
    fn a_limit_on_tokens_is_no_secret() {
        let kept = json!({ "x-ratelimit-reset-tokens": "6m0s", "X-Ratelimit-Remaining-Tokens": ["0"] });
        let mut headers = kept.clone();
        headers["x-ratelimit-tokens-key"] = "sk-secret".into();
        assert_eq!(stored(json!({ "headers": { "fields": headers } }))["headers"]["fields"], kept);
    }

    #[test]
    fn a_large_object_keeps_its_small_fields() {
        let large = json!({ "fields": { "a": "x".repeat(5_000), "b": "x".repeat(5_000), "decline_code": "lost_card" } });
        assert_eq!(stored(json!({ "error": large }))["error"]["fields"]["decline_code"], "lost_card");
    }
}
