//! The settings that libpq reads beside a URL: a service file, variables of the environment, and the password file.

use std::path::{Path, PathBuf};

use ponos_base::text;
use ponos_base::url::{Keywords, PostgresUrl};
use ponos_model::error::{Error, Result, quoted};

use crate::system;

const VARIABLES: [(&str, &str); 25] = [
    ("PGHOST", "host"),
    ("PGHOSTADDR", "hostaddr"),
    ("PGPORT", "port"),
    ("PGDATABASE", "dbname"),
    ("PGUSER", "user"),
    ("PGPASSWORD", "password"),
    ("PGPASSFILE", "passfile"),
    ("PGOPTIONS", "options"),
    ("PGAPPNAME", "application_name"),
    ("PGSSLMODE", "sslmode"),
    ("PGSSLROOTCERT", "sslrootcert"),
    ("PGSSLCERT", "sslcert"),
    ("PGSSLKEY", "sslkey"),
    ("PGSSLNEGOTIATION", "sslnegotiation"),
    ("PGCHANNELBINDING", "channel_binding"),
    ("PGCONNECT_TIMEOUT", "connect_timeout"),
    ("PGTARGETSESSIONATTRS", "target_session_attrs"),
    ("PGLOADBALANCEHOSTS", "load_balance_hosts"),
    ("PGGSSENCMODE", "gssencmode"),
    ("PGSSLMINPROTOCOLVERSION", "ssl_min_protocol_version"),
    ("PGREQUIREPEER", "requirepeer"),
    ("PGREQUIREAUTH", "require_auth"),
    ("PGSSLCERTMODE", "sslcertmode"),
    ("PGSSLCRL", "sslcrl"),
    ("PGSSLCRLDIR", "sslcrldir"),
];

const UNSUPPORTED_CHECKS: [&str; 4] = ["requirepeer", "require_auth", "sslcrldir", "sslcertmode"];

/// The keywords of libpq that a service may have, and that change nothing here.
const WITHOUT_EFFECT: [&str; 12] = [
    "client_encoding",
    "fallback_application_name",
    "gssdelegation",
    "gsslib",
    "krbsrvname",
    "max_protocol_version",
    "min_protocol_version",
    "ssl_max_protocol_version",
    "sslcompression",
    "sslkeylogfile",
    "sslpassword",
    "sslsni",
];

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Adds what the URL leaves open: first from its service, then from the environment, then the defaults.
pub(crate) fn complete(mut keywords: Keywords) -> Result<Keywords> {
    let service = keywords.get("service").cloned().or_else(|| variable("PGSERVICE"));
    let of_service = service.map(|name| read_service(&name)).transpose()?.unwrap_or_default();
    let of_environment =
        VARIABLES.iter().filter_map(|(name, keyword)| Some(((*keyword).to_owned(), variable(name)?)));
    for (keyword, value) in of_service.into_iter().chain(of_environment) {
        keywords.entry(keyword).or_insert(value);
    }
    // As for psql, an empty mode is an error, and not the default.
    if let Ok(mode) = std::env::var("PGSSLMODE") {
        keywords.entry("sslmode".to_owned()).or_insert(mode);
    }
    if variable("PGREQUIRESSL").is_some_and(|value| value.starts_with('1')) {
        keywords.entry("sslmode".to_owned()).or_insert_with(|| "require".to_owned());
    }
    refuse_missing_checks(&keywords)?;
    if !keywords.contains_key("user") {
        let unknown =
            |_| Error::invalid("the url has no user, and this process has no name of one: add it to the url");
        keywords.insert("user".to_owned(), whoami::username().map_err(unknown)?);
    }
    let user = keywords["user"].clone();
    keywords.entry("dbname".to_owned()).or_insert(user);
    Ok(keywords)
}

/// A protection that is asked for must not be left out silently.
fn refuse_missing_checks(keywords: &Keywords) -> Result<()> {
    let is_missing = |(keyword, value): &(&String, &String)| match keyword.as_str() {
        "gssencmode" => !["disable", "prefer"].contains(&value.as_str()),
        "ssl_min_protocol_version" => {
            !["TLSv1", "TLSv1.1", "TLSv1.2"].iter().any(|met| value.eq_ignore_ascii_case(met))
        }
        "sslcertmode" => *value != "allow",
        keyword => UNSUPPORTED_CHECKS.contains(&keyword),
    };
    match keywords.iter().find(is_missing) {
        None => Ok(()),
        Some((keyword, value)) => Err(Error::invalid(format!(
            "ponos cannot enforce {keyword}={}: take it out of the url, the service or the PG variables",
            quoted(value)
        ))),
    }
}

fn read_service(name: &str) -> Result<Keywords> {
    let own = variable("PGSERVICEFILE").map_or_else(system::service_file, PathBuf::from);
    let folder = variable("PGSYSCONFDIR").unwrap_or_else(|| "/etc/postgresql-common".to_owned());
    let files = [own, Path::new(&folder).join("pg_service.conf")];
    for file in &files {
        let Some(found) = text::read_settings(file).ok().and_then(|text| service_in(&text, name)) else {
            continue;
        };
        // The line may have a password, and so is not quoted.
        return found.map_err(|line| {
            Error::invalid(format!("line {line} of {} is not understood: write a keyword of libpq in lower case, = and its value", file.display()))
        });
    }
    Err(Error::invalid(format!("there is no service {} in {}", quoted(name), files[0].display())))
}

/// The keywords of a service, or the number of its first wrong line.
fn service_in(file: &str, name: &str) -> Option<Result<Keywords, usize>> {
    let mut lines =
        file.lines().map(str::trim).zip(1..).filter(|(line, _)| !line.is_empty() && !line.starts_with('#'));
    lines.find(|(line, _)| line.starts_with(&format!("[{name}]")))?;
    let mut keywords = Keywords::new();
    for (line, number) in lines.take_while(|(line, _)| !line.starts_with('[')) {
        let Some((keyword, value)) =
            line.split_once('=').filter(|(keyword, _)| is_of_a_service(keyword.trim()))
        else {
            return Some(Err(number));
        };
        keywords.entry(keyword.trim().to_owned()).or_insert_with(|| value.trim().to_owned());
    }
    Some(Ok(keywords))
}

fn is_of_a_service(keyword: &str) -> bool {
    let is_known = PostgresUrl::has_keyword(keyword)
        || UNSUPPORTED_CHECKS.contains(&keyword)
        || WITHOUT_EFFECT.contains(&keyword);
    is_known && keyword != "service"
}

/// The password for a host, a port, a database and a user. The file is read each time, so a token in it can be renewed.
pub(crate) fn stored_password(keywords: &Keywords, wanted: [&str; 4]) -> Option<String> {
    let file = keywords.get("passfile").map_or_else(system::password_file, PathBuf::from);
    if !system::is_private(&file.metadata().ok()?) {
        ponos_engine::log!(warn, file = %file.display(), "the password file is not used, because others may read it: run chmod 600");
        return None;
    }
    password_in(&text::read_settings(&file).ok()?, wanted)
}

fn password_in(file: &str, wanted: [&str; 4]) -> Option<String> {
    let fits = |(field, wanted): (&String, &&str)| field == "*" || field == wanted;
    let lines = file.lines().filter(|line| !line.starts_with('#')).map(fields_of);
    lines.filter(|fields| fields.iter().zip(&wanted).all(fits)).find_map(|fields| fields.into_iter().nth(4))
}

/// Splits a line at its colons. A backslash takes the next character as it is.
fn fields_of(line: &str) -> Vec<String> {
    let mut fields = Vec::new();
    let mut field = String::new();
    let mut characters = line.chars();
    while let Some(character) = characters.next() {
        match character {
            ':' => fields.push(std::mem::take(&mut field)),
            '\\' => field.push(characters.next().unwrap_or('\\')),
            other => field.push(other),
        }
    }
    fields.push(field);
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_line_that_fits_has_the_password() {
        let file =
            "# db:*:*:*:no\ndb:5432\ndb:5433:*:*:other\r\n\\:\\:1:*:shop:ann:a\\:b\\\\\r\n*:*:*:ann:any\n";
        assert_eq!(password_in(file, ["::1", "5432", "shop", "ann"]).as_deref(), Some("a:b\\"));
        assert_eq!(password_in(file, ["db", "5432", "shop", "ann"]).as_deref(), Some("any"));
        assert_eq!(password_in(file, ["db", "5432", "shop", "bob"]), None);
    }

    #[test]
    fn a_service_ends_at_the_next_one() {
        let found = service_in("[a]\nhost=x\n[b]\n# port=1\nhost = y\n\n[c]\nport=2", "b").unwrap().unwrap();
        assert_eq!(found, [("host".to_owned(), "y".to_owned())].into());
        assert_eq!(service_in("[a]\nhost=x", "b"), None);
    }

    #[test]
    fn the_first_of_two_keys_counts_and_a_slip_is_refused() {
        assert_eq!(service_in("[a] # note\nhost=x\nhost=y", "a").unwrap().unwrap()["host"], "x");
        for slip in ["SSLMode=require", "database=shop", "dbname: shop", "service=b"] {
            assert_eq!(service_in(&format!("[a]\n\n{slip}"), "a"), Some(Err(3)), "{slip}");
        }
    }
}
