//! An unreadable record or object is named in a warning, stops no other, and can be deleted.

use std::time::Duration;

use ponos::pool::{Handlers, Job, PoolOptions, Resident, ScheduleOptions, TaskOptions, When};
use ponos::stream::{Message, Order, SinkOptions, Start};
use ponos::{Error, ErrorKind, Item, Ponos, Result, Sink};
use ponos_test_support::{Log, patient, soon, until};

use super::{digest, has_warned, keys, lua, read, server, text};

#[tokio::test]
async fn entries_of_a_map() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let writer = Ponos::open(&patient(&server.url())).await?.map("m").await?;
    writer.set("good", "1").await?;
    // Segments of a list make the scripts look at the segments of each entry.
    for _ in 0..3 {
        writer.list_append("list", vec![vec![7; 400].into()]).await?;
    }
    lua(
        &server,
        r"local numbers = struct.pack('>I8I8', 1, 0)
        redis.call('HSET', 'ponos:{m}:m:m:h', 'short', 'x', 'shape', numbers .. '\9new', 'long', numbers .. '\129\255\255\255\255')
        redis.call('DEL', 'ponos:{m}:m:m:log')",
    );
    let map = Ponos::open(&patient(&server.url())).await?.map("m").await?;
    assert_eq!((map.len(), map.get("good")), (2, Some("1".into())));
    for key in ["short", "shape", "long"] {
        assert!(has_warned(&log, &["map=\"m\"", &format!("key=\"{key}\"")]), "{:?}", log.lines());
        assert!(map.get_latest(key).await.is_err());
        assert!(map.delete(key).await?.changed);
        assert_eq!(map.get_latest(key).await?, None);
    }
    Ok(())
}

#[tokio::test]
async fn changes_in_the_log_of_a_map() -> Result<()> {
    let server = server();
    let follower = Ponos::open(&patient(&server.url())).await?.map("m").await?;
    follower.set("a", "1").await?;
    // Adds a key with a change that is in the log and is not published.
    let add = |key: &str, change: &str| {
        let script = format!(
            r"local hash = 'ponos:{{m}}:m:m:h'
            local head = redis.call('HGET', hash, '')
            local generation, revision = struct.unpack('>I8I8', head)
            local id, entry = string.rep('{key}', 16), struct.pack('>I8B', 0, 0) .. 'v'
            local put = id .. struct.pack('>BI2c1', 1, 1, 'P') .. framed('{key}') .. struct.pack('>I4', 1) .. entry
            local message = struct.pack('>I8I8I8I4', generation, 0, revision + 1, 1) .. framed({change})
            redis.call('XADD', 'ponos:{{m}}:m:m:log', string.format('%d-%d', generation, revision + 1), 'd', message)
            head = struct.pack('>I8I8', generation, revision + 1) .. id .. head:sub(33)
            redis.call('HSET', hash, '', head, '{key}', struct.pack('>I8', revision + 1) .. entry)"
        );
        lua(&server, &script);
    };
    add("b", "put .. field(200, '')");
    assert_eq!(Ponos::open(&patient(&server.url())).await?.map("m").await?.len(), 2);
    until("the last change arrives", async || Ok::<_, Error>(follower.len() == 2)).await?;
    add("c", "put");
    add("d", "'damaged'");
    add("e", "put");
    assert_eq!(Ponos::open(&patient(&server.url())).await?.map("m").await?.len(), 5);
    until("the changes around it arrive", async || Ok(follower.len() == 5)).await
}

/// The next items of a sink, which acknowledges them: the payloads, and how many events are reported as missing.
async fn consume(sink: &Sink, count: usize) -> Result<(Vec<String>, u64)> {
    let (mut payloads, mut missing) = (Vec::new(), 0);
    while payloads.len() + (missing as usize) < count {
        match soon("the next item", sink.next()).await.unwrap()? {
            Item::Event(event) => {
                payloads.push(text(&event.payload()));
                event.ack().await?;
            }
            Item::Gap(gap) => missing += gap.count,
            other => panic!("{other:?}"),
        }
    }
    Ok((payloads, missing))
}

#[tokio::test]
async fn events_of_a_stream() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let stream = Ponos::open(&patient(&server.url())).await?.stream("s").await?;
    let mut ids = Vec::new();
    for batch in [&["1", "2", "3"][..], &["4", "5"], &["6"], &["7"]] {
        let published =
            stream.publish_batch(batch.iter().map(|payload| Message::new("t", *payload)).collect()).await?;
        ids.extend(published.iter().filter_map(|published| published.id));
    }
    lua(
        &server,
        r"local log = 'ponos:{s}:s:s:log'
        rewrite_log(log, 1, function(head) return head, framed(event('1')) .. framed('?') .. framed(event('3')) end)
        rewrite_log(log, 2, function() return 'e', 'damaged' end)
        rewrite_log(log, 4, function(head, events) return head, events .. field(200, '') end)",
    );
    assert_eq!(read(&stream, 6).await?, ["1", "gap of 1", "3", "gap of 2", "6", "gap of 1"]);
    assert!(has_warned(&log, &["stream=\"s\"", &format!("event={}", ids[1])]), "{:?}", log.lines());
    for (group, order) in [("any", Order::None), ("ordered", Order::Total)] {
        let sink = stream.sink_with(group, SinkOptions::default().from(Start::First).order(order)).await?;
        assert_eq!(consume(&sink, 7).await?, (vec!["1".into(), "3".into(), "6".into()], 4), "{group}");
    }
    for id in [ids[1], ids[4], ids[6]] {
        assert!(stream.remove(id).await?);
    }
    stream.publish("t", "8").await?;
    assert_eq!(read(&stream, 5).await?, ["1", "3", "gap of 1", "6", "8"]);
    Ok(())
}

#[tokio::test]
async fn groups_of_a_stream() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let stream = Ponos::open(&patient(&server.url())).await?.stream("s").await?;
    stream.sink("torn").await?.close().await?;
    let (good, _mistyped) = (stream.sink("good").await?, stream.sink("mistyped").await?);
    lua(
        &server,
        "redis.call('HSET', 'ponos:{s}:g:1:s:torn', 'l0', '?') redis.call('SET', 'ponos:{s}:p:1:s:mistyped', '?')",
    );
    let lease = digest(&server, "*:p:1:s:good");
    until("the good lease is renewed", async || Ok::<_, Error>(digest(&server, "*:p:1:s:good") != lease))
        .await?;
    stream.publish("t", "1").await?;
    assert_eq!(consume(&good, 1).await?.0, ["1"]);
    assert_eq!(stream.info().await?.unwrap().groups.len(), 1);
    let error = stream.sink("torn").await.unwrap_err();
    assert!(error.message().contains("\"torn\"") && error.message().contains("delete the group"), "{error}");
    for group in ["torn", "mistyped"] {
        assert!(has_warned(&log, &["stream=\"s\"", &format!("group=\"{group}\"")]), "{:?}", log.lines());
        assert!(stream.delete_group(group).await?);
        stream.sink(group).await?;
    }
    Ok(())
}

#[tokio::test]
async fn whole_objects() -> Result<()> {
    for damage in
        ["redis.call('HSET', key, '', 'x', 'g', 'x')", "redis.call('DEL', key) redis.call('SET', key, 'x')"]
    {
        let (server, log) = (server(), Log::capture());
        let (client, other) =
            (Ponos::open(&patient(&server.url())).await?, Ponos::open(&patient(&server.url())).await?);
        let (_open, healthy) = (client.stream("x").await?, client.stream("healthy").await?);
        let _sink = healthy.sink("g").await?;
        let keys_of_heads = "'ponos:{x}:m:x:h', 'ponos:{x}:s:x:i', 'ponos:{x}:w:x:b'";
        lua(&server, &format!("for _, key in ipairs({{ {keys_of_heads} }}) do {damage} end"));
        until("a warning", async || Ok::<_, Error>(has_warned(&log, &["stream=\"x\""]))).await?;
        let lease = digest(&server, "ponos:{healthy}:p:*");
        until("the other lease is renewed", async || {
            Ok::<_, Error>(digest(&server, "ponos:{healthy}:p:*") != lease)
        })
        .await?;
        for error in [other.map("x").await.err(), other.stream("x").await.err(), other.pool("x").await.err()]
        {
            assert!(matches!(error.unwrap().kind(), ErrorKind::Invalid | ErrorKind::Internal));
        }
        assert!(
            other.destroy_map("x").await?
                && other.destroy_stream("x").await?
                && other.destroy_pool("x").await?
        );
        assert_eq!(keys(&server, "ponos:{x}*"), [""; 0]);
    }
    Ok(())
}

#[tokio::test]
async fn tasks_and_schedules_of_a_pool() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let pool =
        Ponos::open(&patient(&server.url())).await?.pool_with("p", PoolOptions::default().slots(1)).await?;
    let add = async |id: &str| pool.enqueue_with("k", "x", TaskOptions::default().id(id)).await;
    let (torn, newer, good) = (add("torn").await?, add("newer").await?, add("good").await?);
    let year = When::Every(Duration::from_secs(365 * 86_400));
    pool.schedule("yearly", year, "k", "x", ScheduleOptions::default()).await?;
    lua(
        &server,
        "each_record('^jt.torn', function(key, name) redis.call('HSET', key, name, '?') end)
        each_record('^jt.newer', function(key, name) redis.call('HSET', key, name, 'Z' .. redis.call('HGET', key, name):sub(2)) end)
        each_record('^S', function(key, name) redis.call('HSET', key, name, '?') end)",
    );
    let _worker = pool.work(Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()))).await?;
    soon("a task beside them", good.result()).await?;
    soon("a new task", add("new").await?.result()).await?;
    for task in [torn, newer] {
        until("a warning", async || Ok::<_, Error>(has_warned(&log, &["pool=\"p\"", &task.id()]))).await?;
        assert!(task.info().await.unwrap_err().message().contains("cancel it"));
        task.cancel().await?;
        assert_eq!(task.info().await.unwrap_err().kind(), ErrorKind::NotFound);
    }
    assert!(pool.schedules().await?.is_empty());
    assert!(has_warned(&log, &["pool=\"p\"", "the schedule \"yearly\""]), "{:?}", log.lines());
    pool.unschedule("yearly").await?;
    assert_eq!(pool.schedule_info("yearly").await.unwrap_err().kind(), ErrorKind::NotFound);
    Ok(())
}

#[tokio::test]
async fn a_resident_does_not_start_without_its_inbox() -> Result<()> {
    let (server, log) = (server(), Log::capture());
    let pool =
        Ponos::open(&patient(&server.url())).await?.pool_with("p", PoolOptions::default().slots(1)).await?;
    let resident = pool.dispatch("r", "key", "").await?;
    pool.notify("key", "message").await?;
    lua(&server, "each_record('^q.*tx$', function(key, name) redis.call('HSET', key, name, '?') end)");
    let stay = async |_: Resident| -> Result<()> { panic!("it has started") };
    let _worker =
        pool.work(Handlers::new().resident("r", stay).on("k", async |_: Job| Ok::<_, Error>(()))).await?;
    soon("a later task", pool.enqueue("k", "x").await?.result()).await?;
    assert!(soon("its end", resident.result()).await.unwrap_err().message().contains("is damaged"));
    until("a warning", async || Ok::<_, Error>(has_warned(&log, &[&resident.id(), "dead letter"]))).await?;
    assert_ne!(pool.dispatch("r", "key", "").await?.id(), resident.id());
    Ok(())
}
