//! The error of a script names the source file and line at which it has failed.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::path::Path;

use ponos::{Error, Ponos, Result};
use ponos_test_support::{RedisServer, patient};

/// The file that an error names, and the text of its line.
fn source_of(error: &Error) -> (String, String) {
    let (_, place) =
        error.message().rsplit_once("(in lua/").unwrap_or_else(|| panic!("no source in: {error}"));
    let (file, line) = place.trim_end_matches(')').split_once(':').unwrap();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("crates/redis/lua").join(file);
    let text = std::fs::read_to_string(path).unwrap();
    (file.to_owned(), text.lines().nth(line.parse::<usize>().unwrap() - 1).unwrap().to_owned())
}

#[tokio::test]
async fn an_error_names_the_line_of_an_included_file_or_a_lazy_module() -> Result<()> {
    let server = RedisServer::start();
    let pool = Ponos::open(&patient(&server.url())).await?.pool("p").await?;
    for (key, wanted, call) in
        [("m", "pool/counts.lua", "'HMGET', ACCOUNTS"), ("i", "pool/prelude.lua", "'ZRANGEBYLEX'")]
    {
        assert_eq!(server.command(&["SET", &format!("ponos:{{p}}:w:p:{key}"), "a string"]), "+OK\r\n");
        let (file, line) = source_of(&pool.enqueue("mail", "").await.unwrap_err());
        assert_eq!(file, wanted);
        assert!(line.contains(call), "{line}");
    }
    Ok(())
}
