//! The features of a SQLite file alone: notices between its clients, large rows, copies, and dropped tables.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use futures_util::FutureExt;
use ponos::stream::{Item, ReaderOptions, Start};
use ponos::{ClientStatus, ErrorKind, Ponos, Result, SetOptions};
use ponos_test_support::{HANG_TIMEOUT, RedisServer, SqliteFile, ran_in_own_process, soon, until};
use rusqlite::OptionalExtension;

/// Runs SQL on the file beside its clients, and returns the number that it selects, if any.
fn sql(file: &SqliteFile, statement: &str) -> Option<i64> {
    let connection = rusqlite::Connection::open(file.path()).expect("the file opens");
    let mut statement = connection.prepare(statement).expect("valid SQL");
    statement.query_row([], |row| row.get(0)).optional().expect("it runs")
}

/// Notices that cannot be read count as missed.
fn garble_notices(file: &SqliteFile) {
    sql(file, "CREATE TRIGGER garble AFTER INSERT ON commits BEGIN UPDATE commits SET notices = x'3f'; END");
}

#[tokio::test]
async fn a_value_changes_between_small_and_large_and_leaves_nothing_behind() -> Result<()> {
    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let other = Ponos::open(&file.url()).await?;
    let map = client.map("m").await?;
    let copy = other.map("m").await?;
    for size in [10, 5_000, 0, 1 << 20, 2_000, 10, 5_000] {
        map.set("k", vec![7; size]).await?;
        let has_it = || copy.get("k").is_some_and(|value| value.len() == size);
        until("the other client has it", async || Result::<_>::Ok(has_it())).await?;
        let stored = other.scope("m").map_entries("m", Default::default()).await?;
        assert_eq!(stored.entries[0].value.len(), size);
    }
    let count = "SELECT (SELECT count(*) FROM large) - (SELECT count(*) FROM rows WHERE value IS NULL)";
    assert_eq!(sql(&file, count), Some(0));
    map.destroy().await?;
    let is_swept = || sql(&file, "SELECT count(*) FROM rows") == Some(1);
    until("its rows are swept", async || Result::<_>::Ok(is_swept())).await?;
    assert_eq!(sql(&file, "SELECT count(*) FROM large"), Some(0));
    Ok(())
}

#[tokio::test]
async fn a_row_that_cannot_be_read_fails_its_command_and_is_not_taken_for_missing() -> Result<()> {
    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let map = client.map("m").await?;
    map.set("k", vec![b'1'; 5_000]).await?;
    sql(&file, "DELETE FROM large");
    let error = map.incr("k", 1).await.expect_err("the value is gone");
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Internal, false));
    assert!(error.message().contains("is damaged"), "{error}");
    assert_eq!(client.scope("m").map_info("m").await?.position.revision, 1);
    Ok(())
}

#[tokio::test]
async fn a_client_that_has_missed_notices_finds_the_delayed_event_among_them() -> Result<()> {
    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let stream = client.stream("s").await?;
    let publisher = Ponos::open(&file.url()).await?;
    garble_notices(&file);
    let options = ponos::stream::PublishOptions::default().delay(Duration::from_millis(300));
    publisher.stream("s").await?.publish_with("t", "late", options).await?;
    publisher.close().await;
    sql(&file, "DROP TRIGGER garble");
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await?;
    assert!(matches!(soon("the event", reader.next()).await, Some(Ok(Item::Event(_)))));
    Ok(())
}

#[tokio::test]
async fn a_request_fails_when_its_reply_may_be_among_missed_notices() -> Result<()> {
    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let stream = client.stream("s").await?;
    let other_client = Ponos::open(&file.url()).await?;
    let other = other_client.stream("s").await?;
    let mut reader = other.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let miss_a_notice = async {
        soon("the request", reader.next()).await;
        garble_notices(&file);
        other.publish("t", "missed").await
    };
    let request = soon("the error", stream.request("t", "?", Duration::from_secs(3_600)));
    let (reply, published) = tokio::join!(request, miss_a_notice);
    published?;
    assert_eq!(reply.map_err(|error| error.kind()), Err(ErrorKind::Unavailable));
    Ok(())
}

/// Writes, takes a copy, and writes more. Then it restores the copy and writes again: the lost positions must name nothing new.
async fn restore(
    url: &str,
    copy: impl AsyncFnOnce(Ponos) -> Result<()>,
    put_back: impl AsyncFnOnce() -> Result<()>,
) -> Result<()> {
    let write = async |value: &'static str| -> Result<_> {
        let client = Ponos::open(url).await?;
        let map = client.map("s").await?;
        let stream = client.stream("s").await?;
        map.set("k", value).await?;
        stream.publish("t", value).await?;
        Ok((client, map, stream))
    };
    copy(write("kept").await?.0).await?;
    let (client, map, stream) = write("lost").await?;
    let lost_event = stream.info().await?.and_then(|info| info.last).expect("an event");
    let lost_revision = map.entry("k").expect("an entry").revision;
    client.close().await;
    put_back().await?;

    let (_client, map, stream) = write("new").await?;
    let stale = map.set_with("k", "stale", SetOptions::default().if_revision(lost_revision)).await;
    assert_eq!(stale.map(drop).map_err(|error| error.kind()), Err(ErrorKind::Conflict));
    let mut reader = stream.reader_with(ReaderOptions::default().from(Start::Behind(lost_event))).await?;
    assert!(matches!(soon("the gap", reader.next()).await, Some(Ok(Item::Gap(_)))));
    let next = soon("the event", reader.next()).await;
    assert!(matches!(next, Some(Ok(Item::Event(event))) if event.payload() == "new"));
    Ok(())
}

#[tokio::test]
async fn a_restored_file_begins_new_generations() -> Result<()> {
    // A program that another test starts shares the locks of the file until its `exec`. The closed file would seem to be in use.
    if ran_in_own_process() {
        return Ok(());
    }
    for (is_backup, keeps_lock_file) in [(true, true), (false, true), (false, false)] {
        let file = SqliteFile::new();
        let saved = file.folder().join("saved.db");
        let copy = async |client: Ponos| {
            if is_backup {
                client.backup(&saved).await?;
            }
            client.close().await;
            if !is_backup {
                std::fs::copy(file.path(), &saved).unwrap();
            }
            Ok(())
        };
        let put_back = async || {
            std::fs::copy(&saved, file.path()).unwrap();
            if !keeps_lock_file {
                std::fs::remove_file(file.folder().join("ponos.db-lock")).unwrap();
            }
            Ok(())
        };
        restore(&file.url(), copy, put_back).await?;
    }
    Ok(())
}

#[tokio::test]
async fn an_imported_scope_begins_new_generations_on_every_engine() -> Result<()> {
    let server = RedisServer::start();
    let file = SqliteFile::new();
    for (number, url) in ["memory://restored".to_owned(), file.url(), server.url()].into_iter().enumerate() {
        let operator = Ponos::open(&url).await?;
        let scope = operator.scope("s");
        let saved = file.folder().join(format!("{number}.ponos"));
        let copy = async |_| scope.export_file(&saved, &|_| {}).await.map(drop);
        let put_back = async || {
            scope.destroy_map("s").await?;
            scope.destroy_stream("s").await?;
            scope.import(&mut std::fs::File::open(&saved).unwrap(), Default::default()).await.map(drop)
        };
        restore(&url, copy, put_back).await?;
    }
    Ok(())
}

/// Waits without letting any task of the test's runtime run.
#[expect(clippy::disallowed_methods, reason = "tests have a clock of their own")]
fn block_until(what: &str, holds: impl Fn() -> bool) {
    let began = std::time::Instant::now();
    while !holds() {
        assert!(began.elapsed() < HANG_TIMEOUT, "{what}");
        std::thread::sleep(Duration::from_millis(2));
    }
}

#[tokio::test]
async fn a_late_answer_of_an_earlier_commit_does_not_hide_that_the_file_is_gone() -> Result<()> {
    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let map = client.map("m").await?;
    map.set("early", "v").await?;
    // While the file is held, the write is queued and cannot be answered.
    let holder = rusqlite::Connection::open(file.path()).expect("the file opens");
    holder.execute_batch("BEGIN IMMEDIATE").expect("the file is free");
    let mut write = std::pin::pin!(map.set("late", vec![7; 5_000]));
    assert!(write.as_mut().now_or_never().is_none());
    drop(holder);
    block_until("it is committed", || sql(&file, "SELECT count(*) FROM large") > Some(0));
    std::fs::remove_file(file.path()).expect("the file is there");
    block_until("the client notices", || client.status() == ClientStatus::Lost);

    write.await?;
    map.set("refused", "v").await.expect_err("the file is gone");
    assert_eq!(client.status(), ClientStatus::Lost);
    Ok(())
}

#[tokio::test]
async fn no_file_is_used_with_the_log_of_another_or_under_two_names() -> Result<()> {
    let file = SqliteFile::new();
    let named = |name: &str| file.folder().join(name);
    let refusal =
        async |name| Ponos::open(&format!("sqlite:///{}", named(name).display())).await.unwrap_err();
    let client = Ponos::open(&file.url()).await?;
    client.map("m").await?.set("k", "v").await?;
    std::fs::set_permissions(file.path(), Permissions::from_mode(0o600)).unwrap();
    client.backup(&named("copy.db")).await?;
    assert_eq!(named("copy.db").metadata().unwrap().permissions().mode() & 0o777, 0o600);

    for log in ["copy.db-wal", "gone.db-wal"] {
        std::fs::copy(named("ponos.db-wal"), named(log)).unwrap();
    }
    assert!(refusal("copy.db").await.message().contains("belong to an earlier file"));
    assert!(client.backup(&named("gone.db")).await.unwrap_err().message().contains("its -wal is left"));
    std::fs::hard_link(file.path(), named("link.db")).unwrap();
    assert!(refusal("link.db").await.message().contains("in use under another name"));
    Ok(())
}

#[tokio::test]
async fn a_restart_of_the_machine_begins_a_generation_only_after_unflushed_writes() -> Result<()> {
    // No lock survives a restart, but one would survive here in a program that another test is starting.
    if ran_in_own_process() {
        return Ok(());
    }
    for (parameters, begins) in [("", false), ("?sync=normal", true)] {
        let file = SqliteFile::new();
        let mut generations = Vec::new();
        for has_restarted in [false, false, true] {
            if has_restarted {
                sql(&file, "UPDATE state SET unflushed_boot = 'earlier' WHERE unflushed_boot NOT NULL");
            }
            let client = Ponos::open(&format!("{}{parameters}", file.url())).await?;
            let stream = client.stream("s").await?;
            stream.publish("t", "x").await?;
            generations.push(stream.info().await?.and_then(|info| info.last).unwrap().generation);
            client.close().await;
        }
        assert_eq!([generations[1] > generations[0], generations[2] > generations[1]], [false, begins]);
    }
    Ok(())
}

#[tokio::test]
async fn a_client_stops_writing_when_a_later_release_has_migrated_the_file() -> Result<()> {
    let file = SqliteFile::new();
    let map = Ponos::open(&file.url()).await?.map("m").await?;
    map.set("k", "1").await?;
    sql(&file, "PRAGMA user_version = 2");
    let error = map.set("k", "2").await.expect_err("the format is newer");
    assert!(error.message().contains("has format 2") && !error.maybe_applied(), "{error}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_export_says_which_objects_have_changed_meanwhile() -> Result<()> {
    /// Writes to a map when the export has come to another object.
    struct Meddler(Vec<u8>, Option<ponos::Map>);

    impl std::io::Write for Meddler {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            if let Some(map) = self.1.take_if(|_| bytes.windows(4).any(|part| part == b"m:b:")) {
                let write = || tokio::runtime::Handle::current().block_on(map.set("k", "changed"));
                tokio::task::block_in_place(write).unwrap();
            }
            self.0.write(bytes)
        }

        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }

    let file = SqliteFile::new();
    let client = Ponos::open(&file.url()).await?;
    let scope = client.scope("shop");
    for name in ["a", "b"] {
        scope.map(name).await?.set("k", "v").await?;
    }
    let mut export = Meddler(Vec::new(), Some(scope.map("a").await?));
    let changed = scope.export(&mut export).await?.changed;
    assert_eq!(changed.iter().map(|object| &*object.name).collect::<Vec<_>>(), ["a"]);
    let refused = client.scope("copy").import(&mut &export.0[..], Default::default()).await;
    assert!(refused.is_err_and(|error| error.message().contains("changed during the export")));
    assert_eq!(client.objects().await?.objects.len(), 2);
    Ok(())
}
