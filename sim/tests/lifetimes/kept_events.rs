//! What a stream keeps although a program names limits, and the warnings about that.

use ponos::stream::{Message, WhenBehind};
use ponos::{Result, StepBuilder, Stream, StreamOptions};
use ponos_test_support::Log;
use tokio::time::sleep;

use super::{consume_one, on_each_engine, publish_many, seconds, warnings};

async fn len_of(stream: &Stream) -> Result<u64> {
    Ok(stream.info().await?.unwrap().len)
}

fn count(log: &Log, option: &str) -> usize {
    warnings(log).iter().filter(|line| line.contains(option)).count()
}

#[test]
fn a_group_gets_events_past_max_age_whether_or_not_keep_is_named() {
    let aging = StreamOptions::default().max_age(seconds(10));
    for (options, wanted_warnings) in [(aging.clone(), 1), (aging.when_behind(WhenBehind::Keep), 0)] {
        on_each_engine(0, async |[publisher, consumer], log| {
            let stream = publisher.stream_with("s", options.clone()).await?;
            stream.sink("g").await?.close().await?;
            for _ in 0..3 {
                publish_many(&stream, 1).await?;
                sleep(seconds(30)).await;
            }
            let sink = consumer.stream("s").await?.sink("g").await?;
            for seq in 1..=3 {
                assert_eq!(consume_one(&sink).await?, (0, seq));
            }
            assert_eq!(count(log, "when_behind"), wanted_warnings);
            sleep(seconds(30)).await;
            assert_eq!(len_of(&stream).await?, 0);
            Ok(())
        });
    }
}

#[test]
fn a_group_without_consumers_that_keeps_old_events_is_reported() {
    on_each_engine(0, async |[publisher, _], log| {
        let stream = publisher.stream_with("s", StreamOptions::default().max_age(seconds(10))).await?;
        publish_many(&stream, 1).await?;
        sleep(seconds(30)).await;
        assert_eq!((len_of(&stream).await?, warnings(log).len()), (0, 0));
        stream.sink("g").await?.close().await?;
        publish_many(&stream, 1).await?;
        sleep(seconds(30)).await;
        assert_eq!((len_of(&stream).await?, count(log, "when_behind")), (1, 1));
        Ok(())
    });
}

#[test]
fn a_lower_limit_waits_for_the_first_publish_of_its_handle() {
    let lower = [
        StreamOptions::default().max_len(1),
        StreamOptions::default().max_bytes(60),
        StreamOptions::default().max_age(seconds(10)),
    ];
    for options in lower {
        on_each_engine(0, async |[publisher, viewer], log| {
            let stream = publisher.stream("s").await?;
            publish_many(&stream, 20).await?;
            sleep(seconds(20)).await;
            let viewed = viewer.stream_with("s", options.clone()).await?;
            viewer.stream_with("s", options.clone()).await?.sink("g").await?.close().await?;
            viewed.delete_group("g").await?;
            publish_many(&stream, 1).await?;
            assert_eq!((len_of(&stream).await?, count(log, "store_limits")), (21, 1));
            StepBuilder::new().publish(&viewed, vec![Message::new("t", "v")]).commit().await?;
            assert!(len_of(&stream).await? <= 2);
            Ok(())
        });
    }
}

#[test]
fn limits_that_were_never_stored_are_reported_at_the_end() {
    on_each_engine(0, async |[client, _], log| {
        let options = StreamOptions::default().max_len(3);
        let published = client.stream_with("published", options.clone()).await?;
        publish_many(&published, 1).await?;
        published.close().await;
        client.stream_with("published", options.clone()).await?.close().await;
        client.stream_with("stored", options.clone().store_limits()).await?.close().await;
        assert_eq!(warnings(log), [""; 0]);
        client.stream_with("unused", options).await?.close().await;
        assert_eq!(count(log, "store_limits"), 1);
        Ok(())
    });
}

#[test]
fn a_late_first_publish_does_not_undo_a_newer_limit() {
    on_each_engine(0, async |[old, new], _| {
        let of_old = old.stream_with("s", StreamOptions::default().max_len(2)).await?;
        publish_many(&new.stream_with("s", StreamOptions::default().max_len(10)).await?, 5).await?;
        publish_many(&of_old, 1).await?;
        assert_eq!(len_of(&of_old).await?, 6);
        Ok(())
    });
}
