//! The URL of a Postgres database. It is read as libpq reads it, into the keywords of libpq.

use std::collections::BTreeMap;
use std::fmt;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use ponos_model::error::{Error, Result};

use super::options::twice;
use super::{COMMON, OpenOptions, Parameters, decode, shown};

const OWN: &[&str] = &["schema", "migrate", "listen_url", "clock"];

/// The keywords of libpq that have an effect.
const LIBPQ: &[&str] = &[
    "host",
    "hostaddr",
    "port",
    "dbname",
    "user",
    "password",
    "passfile",
    "service",
    "sslmode",
    "sslrootcert",
    "sslcert",
    "sslkey",
    "sslcrl",
    "sslnegotiation",
    "channel_binding",
    "connect_timeout",
    "application_name",
    "options",
    "keepalives",
    "keepalives_idle",
    "keepalives_interval",
    "keepalives_count",
    "tcp_user_timeout",
    "target_session_attrs",
    "load_balance_hosts",
    "gssencmode",
    "ssl_min_protocol_version",
];

/// The names that Ponos has for some of them on other engines, and that other drivers have.
const ALIASES: [(&str, &str); 8] = [
    ("ca", "sslrootcert"),
    ("cert", "sslcert"),
    ("key", "sslkey"),
    ("ssl", "sslmode"),
    ("sslaccept", "sslmode"),
    ("fallback_application_name", "application_name"),
    ("targetServerType", "target_session_attrs"),
    ("ApplicationName", "application_name"),
];

/// Parameters that change nothing here, so that the URL of an application can be used as it is.
const IGNORED: &[&str] = &[
    "assumeMinServerVersion",
    "client_encoding",
    "connection_limit",
    "connectTimeout",
    "currentSchema",
    "default_query_exec_mode",
    "loginTimeout",
    "pgbouncer",
    "pool_max_conn_idle_time",
    "pool_max_conn_lifetime",
    "pool_max_conns",
    "pool_min_conns",
    "pool_timeout",
    "prepared_statement_cache_size",
    "prepareThreshold",
    "reWriteBatchedInserts",
    "search_path",
    "socket_timeout",
    "socketTimeout",
    "sslcompression",
    "sslsni",
    "statement_cache_capacity",
    "statement_cache_size",
    "statement_timeout",
    "stringtype",
    "supa",
    "tcpKeepAlive",
    "TimeZone",
    "timezone",
    "uselibpqcompat",
];

/// The classes of JDBC's `sslfactory` that check no more than `sslmode` says.
const PLAIN_SSL_FACTORIES: [&str; 2] =
    ["org.postgresql.ssl.NonValidatingFactory", "org.postgresql.ssl.LibPQFactory"];
/// The one that trusts the authorities of the system.
const SYSTEM_SSL_FACTORY: &str = "org.postgresql.ssl.DefaultJavaSSLFactory";

const DEFAULT_SCHEMA: &str = "ponos";

/// The values of libpq's keywords. It has a password, and so is never printed.
pub type Keywords = BTreeMap<String, String>;

/// A database, and how to use it.
#[derive(Clone, PartialEq, Eq)]
pub struct PostgresUrl {
    /// The settings of the connection in the URL.
    pub keywords: Keywords,
    /// The same for a connection that gets notifications, if the first goes through a pooler (`listen_url`).
    pub listener: Option<Keywords>,
    /// The schema (`schema`). Its name has only lower-case letters, digits and underscores.
    pub schema: String,
    /// Whether the schema is created or migrated if that is needed (`migrate=true`, the default).
    pub migrates: bool,
}

impl PostgresUrl {
    /// Whether this is a keyword of libpq that has an effect.
    #[must_use]
    pub fn has_keyword(keyword: &str) -> bool {
        LIBPQ.contains(&keyword)
    }

    /// Checks the name of a schema, and returns the one to use. Prisma's URLs name `public`, which stays the user's own.
    ///
    /// # Errors
    /// `Invalid`, with the rule.
    pub fn schema_of(name: Option<&str>) -> Result<&str> {
        let name = name.filter(|name| *name != "public").unwrap_or(DEFAULT_SCHEMA);
        let is_plain =
            name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_');
        if !is_plain || !(1..=48).contains(&name.len()) || name.starts_with("pg_") {
            return Err(Error::invalid(format!(
                "schema={} must have 1 to 48 lower-case letters, digits and underscores, and not begin with pg_",
                shown(name)
            )));
        }
        Ok(name)
    }
}

impl fmt::Display for PostgresUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = |keyword| self.keywords.get(keyword).map_or("", String::as_str);
        let port = if text("port").bytes().all(|byte| byte == b',') { "" } else { ":" };
        write!(
            out,
            "postgres://{}{port}{}/{}",
            text("host"),
            text("port").trim_matches(','),
            text("dbname")
        )?;
        if self.schema == DEFAULT_SCHEMA { Ok(()) } else { write!(out, "?schema={}", self.schema) }
    }
}

/// The part between the scheme and the query, and the query, if it is a URL of Postgres. JDBC and SQLAlchemy have their own schemes.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = text.strip_prefix("jdbc:").unwrap_or(text).split_once("://")?;
    let scheme = scheme.split('+').next()?;
    if !["postgres", "postgresql"].iter().any(|known| scheme.eq_ignore_ascii_case(known)) {
        return None;
    }
    // A password may have a question mark.
    let authority = rest.split('/').next()?;
    let has_parameter = |login: &str| login.split_once('?').is_some_and(|(before, _)| !before.contains(':'));
    let hosts = authority.rfind('@').filter(|at| !has_parameter(&authority[..*at])).unwrap_or(0);
    Some(rest[hosts..].find('?').map_or((rest, ""), |at| (&rest[..hosts + at], &rest[hosts + at + 1..])))
}

/// The URL for libpq's other form, such as `host=db dbname='my shop'`; `None` for any other text.
pub(super) fn of_keyword_string(text: &str) -> Option<String> {
    if !LIBPQ.contains(&text.split_once('=')?.0.trim()) {
        return None;
    }
    let mut pairs = Vec::new();
    let mut rest = text.trim();
    while !rest.is_empty() {
        let (keyword, after_sign) = rest.split_once('=')?;
        let (value, after_value) = first_value(after_sign.trim_start())?;
        let escaped =
            [keyword.trim(), &value].map(|part| utf8_percent_encode(part, NON_ALPHANUMERIC).to_string());
        pairs.push(escaped.join("="));
        rest = after_value.trim_start();
    }
    Some(format!("postgres://?{}", pairs.join("&")))
}

/// The value at the start of a text, and what follows it. It ends at a space or at its closing quote.
fn first_value(text: &str) -> Option<(String, &str)> {
    let is_quoted = text.starts_with('\'');
    let mut characters = text[usize::from(is_quoted)..].chars();
    let mut value = String::new();
    loop {
        match characters.next() {
            None if is_quoted => return None,
            None => break,
            Some('\'') if is_quoted => break,
            Some(space) if space.is_whitespace() && !is_quoted => break,
            Some('\\') => value.extend(characters.next()),
            Some(other) => value.push(other),
        }
    }
    Some((value, characters.as_str()))
}

/// A URL that the usual parser reads, with these parameters. To libpq, a plus is no space.
pub(super) fn only_query(query: &str) -> String {
    format!("postgres://host?{}", query.replace('+', "%2B").replace('#', "%23"))
}

/// Reads the parts of such a URL. `url` has only its parameters.
pub(super) fn read<'a>(
    location: &str,
    url: &'a url::Url,
    options: &OpenOptions,
) -> Result<(Parameters<'a>, PostgresUrl)> {
    let (parameters, mut keywords) = keywords_of(location, url)?;
    for (keyword, given) in [("user", &options.user), ("password", &options.password)] {
        let Some(given) = given.clone().filter(|given| !given.is_empty()) else { continue };
        if keywords.insert(keyword.to_owned(), given).is_some() {
            return Err(twice(keyword));
        }
    }
    if let Some(tls) = options.tls
        && keywords.insert("sslmode".to_owned(), ssl_mode(&tls.to_string()).to_owned()).is_some()
    {
        return Err(twice("sslmode"));
    }
    let migrates = match parameters.text("migrate") {
        None => options.create.unwrap_or(true),
        Some(value) => value
            .to_ascii_lowercase()
            .parse()
            .map_err(|_| Error::invalid(format!("migrate={} must be \"true\" or \"false\"", shown(value))))?,
    };
    let listener = parameters.text("listen_url").map(listener).transpose()?;
    let schema = PostgresUrl::schema_of(parameters.text("schema"))?.to_owned();
    let is_own_path = |name: &str, value: &str| match name {
        "search_path" | "currentSchema" => !["public", DEFAULT_SCHEMA].contains(&value),
        name => name == "options" && value.contains("search_path"),
    };
    if parameters.text("schema").is_none()
        && url.query_pairs().any(|(name, value)| is_own_path(&name, &value))
    {
        tracing::warn!(
            target: "ponos::url",
            "the search path does not choose the schema of ponos, so all urls of this database share their data: add schema="
        );
    }
    Ok((parameters, PostgresUrl { keywords, listener, schema, migrates }))
}

fn listener(text: &str) -> Result<Keywords> {
    let unreadable = || Error::invalid("listen_url must be a postgres url, with & written as %26");
    let (location, query) = split(text).ok_or_else(unreadable)?;
    let url = url::Url::parse(&only_query(query)).map_err(|_| unreadable())?;
    Ok(keywords_of(location, &url)?.1)
}

fn keywords_of<'a>(location: &str, url: &'a url::Url) -> Result<(Parameters<'a>, Keywords)> {
    let mut pairs: Vec<_> = url
        .query_pairs()
        .filter(|(name, _)| !IGNORED.contains(&name.as_ref()))
        .filter(|(name, value)| name != "sslfactory" || !PLAIN_SSL_FACTORIES.contains(&value.as_ref()))
        .map(|(name, value)| {
            if name == "sslfactory" && value == SYSTEM_SSL_FACTORY {
                return ("sslrootcert".into(), "system".into());
            }
            let alias = ALIASES.iter().find(|(alias, _)| *alias == name);
            (alias.map_or(name, |(_, keyword)| (*keyword).into()), value)
        })
        .collect();
    // Prisma's URLs have both "sslmode=require" and "sslaccept=strict", and the second says more.
    if url.query_pairs().any(|(name, _)| name == "sslaccept") {
        pairs.retain(|(name, value)| name != "sslmode" || !["require", "prefer"].contains(&value.as_ref()));
    }
    let parameters = Parameters { pairs };
    parameters.check(url, &[COMMON, OWN, LIBPQ].concat())?;
    let mut keywords = location_keywords(location)?;
    for (name, value) in parameters.pairs.iter().filter(|(name, _)| LIBPQ.contains(&name.as_ref())) {
        let value = if name == "sslmode" { ssl_mode(value) } else { value };
        keywords.insert(name.to_string(), value.to_owned());
    }
    // An empty mode is refused later: a variable that is not set must not turn a protection off.
    keywords.retain(|keyword, value| {
        !value.is_empty() || ["sslmode", "channel_binding"].contains(&keyword.as_str())
    });
    Ok((parameters, keywords))
}

/// The mode of libpq for a value of another driver.
fn ssl_mode(value: &str) -> &str {
    match value {
        "true" | "1" | "strict" => "verify-full",
        "false" | "0" => "disable",
        "no-verify" | "accept_invalid_certs" => "require",
        mode => mode,
    }
}

/// Reads `user:password@host:port,host:port/dbname`, of which any part may be missing.
fn location_keywords(location: &str) -> Result<Keywords> {
    let (authority, database) = location.split_once('/').unwrap_or((location, ""));
    let (login, servers) = authority.rsplit_once('@').unwrap_or(("", authority));
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    if database.contains('@') {
        return Err(super::unescaped_password());
    }
    let (hosts, ports): (Vec<_>, Vec<_>) = servers.split(',').map(host_and_port).unzip();
    // In place of the port there may be a password whose @ is missing.
    if ports.iter().any(|port| !port.is_empty() && port.parse::<u16>().is_err()) {
        return Err(Error::invalid(
            "a port of the url is no number: write postgres://user:password@host:5432/database",
        ));
    }
    let parts = [
        ("user", user),
        ("password", password),
        ("host", &hosts.join(",")),
        ("port", &ports.join(",")),
        ("dbname", database),
    ];
    parts.into_iter().map(|(keyword, value)| Ok((keyword.to_owned(), decode(value)?))).collect()
}

fn host_and_port(server: &str) -> (&str, &str) {
    match server.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((address, rest)) => (address, rest.strip_prefix(':').unwrap_or(rest)),
        None => server.split_once(':').unwrap_or((server, "")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::url::Settings;

    fn parse(text: &str) -> Result<PostgresUrl> {
        let (_, deployment) = Settings::with_deployment(text, &OpenOptions::default())?;
        Ok(deployment.postgres.expect("a database"))
    }

    #[test]
    fn urls_are_read_as_libpq_and_other_drivers_read_them() {
        for (text, wanted) in [
            ("postgres://", ""),
            (r"host=db  dbname = 'my shop' password='a\'@&b'", "dbname=my shop host=db password=a'@&b"),
            (
                "postgres://db?TimeZone=UTC&statement_timeout=5&targetServerType=primary",
                "host=db target_session_attrs=primary",
            ),
            (
                "postgres://db?sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory",
                "host=db sslrootcert=system",
            ),
            ("postgresql:///shop?host=/var/run/postgresql", "dbname=shop host=/var/run/postgresql"),
            ("postgres://%2Ftmp:6432/a%20b", "dbname=a b host=/tmp port=6432"),
            ("postgres://ann:p?s#+@x@db", "host=db password=p?s#+@x user=ann"),
            ("postgres://a:1,[::1],c:3/d", "dbname=d host=a,::1,c port=1,,3"),
            ("postgres://db?user=ann@corp&password=a+b", "host=db password=a+b user=ann@corp"),
            ("postgresql+psycopg://db/d?options=-c%20x%3D1", "dbname=d host=db options=-c x=1"),
            ("postgres://db?sslmode=require&sslaccept=strict", "host=db sslmode=verify-full"),
            ("jdbc:postgresql://db/d?ssl=true", "dbname=d host=db sslmode=verify-full"),
            ("'postgres://db/d?schema=public&pgbouncer=true&connection_limit=1'\n", "dbname=d host=db"),
        ] {
            let url = parse(text).expect(text);
            let found: Vec<_> =
                url.keywords.iter().map(|(keyword, value)| format!("{keyword}={value}")).collect();
            assert_eq!((&*found.join(" "), &*url.schema), (wanted, "ponos"), "{text}");
        }
        let url =
            parse("postgres://u:pw@pool/d?schema=jobs&migrate=false&listen_url=postgres://db:5433").unwrap();
        assert_eq!((&*url.to_string(), url.migrates), ("postgres://pool/d?schema=jobs", false));
        assert_eq!(url.listener.unwrap()["port"], "5433");
    }

    #[test]
    fn errors_name_the_cause_and_no_password() {
        for (text, said) in [
            ("postgres://db?sslmod=require", "unknown parameter \"sslmod\""),
            ("postgres://db?sslfactory=com.shop.Pinned", "unknown parameter"),
            ("host=db password=my secret port=1", "behind a password"),
            ("postgres://db?pgbouncer=true?sslmode=require", "write & between"),
            ("postgres://db?schema=a;drop", "must have 1 to 48"),
            ("postgres://db?migrate=maybe", "\"true\" or \"false\""),
            ("postgres://db?listen_url=redis://x", "must be a postgres url"),
            ("postgres://ann:secret/shop", "is no number"),
            ("postgres://ann:12/secret@db/shop", "write / as %2F"),
            ("postgres://db?password=a&secret", "behind a password"),
        ] {
            let error = parse(text).err().expect(text);
            assert!(error.message().contains(said) && !error.message().contains("secret"), "{text}: {error}");
        }
    }
}
