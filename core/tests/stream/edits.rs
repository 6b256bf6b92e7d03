//! Edits of a group while its consumers run, on both engines.

use std::time::Duration;

use ponos::engine::Engine;
use ponos::engine::redis::Redis;
use ponos::engine::stream::{StreamId, StreamListener};
use ponos::model::stream::group::{Edit, Group, Request, Settling, Taking};
use ponos::model::stream::record::Batch;
use ponos::model::stream::settings::Settings;
use ponos::stream::{GroupOptions, Order, PublishOptions, RedriveOptions, SinkOptions, Start, WhenBehind};
use ponos::{Delivery, ErrorKind, EventId, Item, Ponos, Result, Sink, Stream, StreamOptions, WaitCause};
use ponos_test_support::{Chance, RedisServer, patient, soon, until};

const HOUR: Duration = Duration::from_secs(3_600);

/// Runs a test with the stream of a program, and with the same stream as a tool in that program opens it.
async fn on_both(
    name: &str,
    options: StreamOptions,
    test: impl AsyncFn(Stream, Stream) -> Result<()>,
) -> Result<()> {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in [format!("memory://{name}"), file.url(), server.url()] {
        let client = Ponos::open(&url).await?;
        let stream = client.stream_with("orders", options.clone().codec("text")).await?;
        stream.publish("t", "first").await?;
        soon(&url, test(stream, client.stream_with("orders", StreamOptions::default().inspect()).await?))
            .await?;
        client.close().await;
    }
    Ok(())
}

async fn next(sink: &Sink) -> Result<Delivery> {
    Ok(sink.next().await.expect("an open sink")?.event().expect("an event"))
}

async fn publish(stream: &Stream, key: &str) -> Result<EventId> {
    Ok(stream.publish_with("t", "x", PublishOptions::default().key(key)).await?.id.expect("not delayed"))
}

async fn pending(stream: &Stream, count: usize) -> Result<()> {
    until("events are taken", async || Ok(stream.pending("g", 100).await?.len() == count)).await
}

#[tokio::test]
async fn skipping_a_poisoned_event_frees_its_key_in_one_group() -> Result<()> {
    on_both("skip", StreamOptions::default(), async |stream, tool| {
        let sink = stream.sink_with("g", SinkOptions::default().order(Order::ByKey(1))).await?;
        let other = stream.sink("other").await?;
        let ids = [publish(&stream, "a").await?, publish(&stream, "a").await?, publish(&stream, "a").await?];
        next(&sink).await?.nack_after(HOUR).await?;
        let unrelated = publish(&stream, "b").await?;
        assert_eq!(next(&sink).await?.id(), unrelated);
        assert_eq!(tool.why("g", Some(unrelated)).await?.cause, WaitCause::Running);
        let why = tool.why("g", Some(ids[2])).await?;
        assert_eq!((why.cause, why.subject, why.count), (WaitCause::Key, Some(ids[0].to_string()), Some(2)));

        assert!(tool.skip("g", ids[0]).await?, "it waits for its next delivery");
        let held = next(&sink).await?;
        assert!(tool.skip("g", held.id()).await?, "a consumer holds it");
        assert_eq!(next(&sink).await?.id(), ids[2]);
        assert_eq!(held.ack().await.map_err(|error| error.kind()), Err(ErrorKind::Fenced));
        assert!(!tool.skip("g", ids[0]).await?);
        assert_eq!(next(&other).await?.id(), ids[0]);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_paused_group_takes_and_delivers_nothing_but_settles_what_runs() -> Result<()> {
    on_both("pause", StreamOptions::default(), async |stream, tool| {
        let sink = stream.sink("g").await?;
        let ids = [publish(&stream, "").await?, publish(&stream, "").await?, publish(&stream, "").await?];
        let running = [next(&sink).await?, next(&sink).await?];
        pending(&tool, 3).await?;
        tool.pause("g").await?;
        let later = publish(&stream, "").await?;
        // After a nack the sink reads its group, before it sends the next answer.
        running[0].nack_after(HOUR).await?;
        running[1].ack().await?;
        assert!(sink.try_next_batch(10).transpose()?.unwrap_or_default().is_empty());
        assert_eq!(tool.pending("g", 10).await?.len(), 2);
        tool.resume("g").await?;
        assert_eq!([next(&sink).await?.id(), next(&sink).await?.id()], [ids[2], later]);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn deploys_with_old_and_new_options_join_and_running_consumers_follow() -> Result<()> {
    on_both("deploy", StreamOptions::default(), async |stream, tool| {
        let old = stream.sink("g").await?;
        let limited = |times| SinkOptions::default().max_deliver(times).dead_letter("dead");
        stream.sink_with("g", limited(5)).await?.close().await?;
        assert!(stream.sink_with("g", limited(2)).await.is_err(), "a deploy replaces no value");
        let mut options = GroupOptions::default();
        options.max_deliver = Some(2);
        tool.edit_group("g", options).await?;
        for times in [0, 2, 5] {
            stream.sink_with("g", limited(times)).await?.close().await?;
        }
        assert_eq!(tool.group("g").await?.max_deliver, 2);
        publish(&stream, "").await?;
        next(&old).await?.nack().await?;
        next(&old).await?.nack().await?;
        assert_eq!(tool.redrive("g", RedriveOptions::default()).await?.sent, 1);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_dead_letter_returns_to_its_group_after_the_running_event_of_its_key() -> Result<()> {
    on_both("redrive", StreamOptions::default(), async |stream, tool| {
        let options = SinkOptions::default().order(Order::ByKey(8)).dead_letter("dead");
        let (sink, other) =
            (stream.sink_with("g", options.clone()).await?, stream.sink_with("other", options).await?);
        let ids = [publish(&stream, "a").await?, publish(&stream, "a").await?, publish(&stream, "a").await?];
        for sink in [&sink, &sink, &other] {
            next(sink).await?.term("bad").await?;
        }
        let running = next(&sink).await?;
        stream.remove(ids[1]).await?;
        for sent in [1, 0] {
            let done = tool.redrive("g", RedriveOptions::default()).await?;
            assert_eq!((done.sent, done.gone, done.more), (sent, 1, false));
        }
        until("it is taken", async || Result::Ok(tool.pending("g", 1).await?[0].consumer.is_some())).await?;
        let unrelated = publish(&stream, "b").await?;
        assert_eq!(next(&sink).await?.id(), unrelated);
        assert!(sink.try_next_batch(10).transpose()?.unwrap_or_default().is_empty());
        running.ack().await?;
        let again = next(&sink).await?;
        assert_eq!((again.id(), again.count()), (ids[0], 1));
        assert_eq!(tool.why("other", Some(ids[0])).await?.cause, WaitCause::Nothing);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_running_consumer_follows_a_seek_and_a_purge_is_a_gap() -> Result<()> {
    on_both("seek", StreamOptions::default(), async |stream, tool| {
        let sink = stream.sink("g").await?;
        tool.seek("g", Start::First).await?;
        assert_eq!(next(&sink).await?.payload(), "first");
        tool.pause("g").await?;
        publish(&stream, "").await?;
        assert_eq!([tool.purge().await?, tool.purge().await?], [2, 0]);
        let id = publish(&stream, "").await?;
        assert_eq!(
            tool.events(Start::First, 9).await?.iter().map(|event| event.id()).collect::<Vec<_>>(),
            [id]
        );
        tool.resume("g").await?;
        assert!(matches!(sink.next().await, Some(Ok(Item::Gap(gap))) if gap.count == 1));
        assert_eq!(next(&sink).await?.id(), id);
        Ok(())
    })
    .await
}

#[tokio::test]
async fn an_inspected_stream_measures_like_an_open_one_and_keeps_its_limits() -> Result<()> {
    let options = StreamOptions::default().max_len(23).when_behind(WhenBehind::Skip);
    on_both("measure", options, async |stream, tool| {
        stream
            .publish_batch((0..5).map(|_| ponos::stream::Message::new("t", "x")).collect::<Vec<_>>())
            .await?;
        for _ in 0..20 {
            publish(&tool, "").await?;
        }
        assert_eq!((tool.info().await?, tool.stored_codec()), (stream.info().await?, "text"));
        let events = tool.events(Start::First, 100).await?;
        assert_eq!(events.len(), 23);
        for at in events.iter().flat_map(|event| [event.at(), event.at() + 1]) {
            assert_eq!(
                tool.events(Start::Time(at), 1).await?.first(),
                events.iter().find(|event| event.at() >= at)
            );
        }
        Ok(())
    })
    .await
}

struct Deaf;

impl StreamListener for Deaf {
    fn last(&self) -> EventId {
        EventId::default()
    }
    fn appended(&self, _: &Batch) {}
    fn grown(&self, _: EventId) {}
    fn removed(&self, _: EventId) {}
    fn delayed(&self, _: u64) {}
    fn group_changed(&self, _: &str) {}
    fn lost(&self) {}
    fn restored(&self) {}
}

#[tokio::test]
async fn the_script_edits_a_group_as_the_model_does() -> Result<()> {
    const LAST: u64 = 24;
    let server = RedisServer::start();
    let stream = Ponos::open(&patient(&server.url())).await?.stream("s").await?;
    for _ in 0..LAST {
        publish(&stream, "").await?;
    }
    let engine = Redis::open(&server.url()).await?;
    let id = StreamId { scope: "s".into(), name: "s".into(), codec: "bytes".into() };
    let link = engine.stream(id, std::sync::Weak::<Deaf>::new()).await?;
    let settings = Settings { order: Order::ByKey(2), ..Settings::default() };
    let state = |group: &Group| {
        (group.partitions().to_vec(), group.pending_events().collect::<Vec<_>>(), group.members().len())
    };
    for seed in 1..=10 {
        let (name, mut chance) = (format!("g{seed}"), Chance::new(seed));
        let member =
            link.join(name.clone(), settings.clone(), Start::First).await?.member(&name, &settings)?;
        for (partition, first) in [(0, 1), (1, 11)] {
            member.apply(Request::Claim(partition)).await?;
            member
                .apply(Request::Take(vec![Taking {
                    to: 20,
                    fresh: vec![(first, first + 9)],
                    ..Taking::at(partition, 0)
                }]))
                .await?;
            let parts = vec![Settling {
                partition,
                back: vec![(first + 2, 7), (first + 7, 0)],
                ..Settling::default()
            }];
            member.apply(Request::Settle { parts, is_atomic: false }).await?;
        }
        let mut model = Group::clone(&*link.find_group(&name).await?.expect("a group"));
        for step in 0..30 {
            let [seq, other] = [(); 2].map(|()| chance.below(LAST + 2));
            let edit = match step {
                25 => Edit::Seek(seq),
                _ if step % 3 == 0 => {
                    Edit::Requeue([seq, other].map(|seq| (u16::from(seq > 10), seq)).into())
                }
                _ => Edit::Skip(seq),
            };
            let is_done = model.edit(&edit, 1, LAST);
            assert_eq!(
                link.edit_group(&name, 0, edit.clone()).await?,
                Some(is_done),
                "seed {seed}: {edit:?}"
            );
            assert_eq!(
                state(&link.find_group(&name).await?.expect("a group")),
                state(&model),
                "seed {seed}: {edit:?}"
            );
            let floor = server.command(&["HGET", "ponos:{s}:s:s:i", &name]);
            assert_eq!(floor.lines().last(), Some(&*model.floor().to_string()), "seed {seed}: {edit:?}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn a_dead_letter_with_another_codec_is_refused() -> Result<()> {
    let shop = Ponos::open("memory://codecs").await?.scope("shop");
    let (stream, mut options) =
        (shop.stream_with("orders", StreamOptions::default().codec("json")).await?, GroupOptions::default());
    let _open = (stream.sink("g").await?, shop.stream("other").await?.publish("t", "x").await?);
    options.dead_letter = Some("other".into());
    assert!(stream.edit_group("g", options).await.unwrap_err().message().contains("has the codec"));
    Ok(())
}
