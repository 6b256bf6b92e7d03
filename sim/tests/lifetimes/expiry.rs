//! Stored limits, `max_age`, and the time to live of whole objects.

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::stream::{
    MAX_WAIT, Order, PublishOptions, ReaderOptions, ServeOptions, SinkOptions, WhenBehind, merge,
};
use ponos::{ErrorKind, Item, MapOptions, Ponos, Result, SetOptions, StreamOptions, Ttl};
use ponos_test_support::Log;
use tokio::time::sleep;

use super::{consume_one, on_each_engine, publish_many, seconds};

/// An inspection removes nothing, so it shows what is stored.
async fn stored_events(client: &Ponos, scope: &str, name: &str) -> Result<u64> {
    let stream = client.scope(scope).stream_with(name, StreamOptions::default().inspect()).await?;
    Ok(stream.info().await?.unwrap().len)
}

/// Events of this age in seconds are lost for groups too.
fn skipping_after(max_age: u64) -> StreamOptions {
    StreamOptions::default().max_age(seconds(max_age)).when_behind(WhenBehind::Skip)
}

#[test]
fn delayed_events_and_dead_letters_go_by_the_stored_limits() {
    on_each_engine(0, async |[owner, other], _| {
        let stream = owner.stream_with("s", StreamOptions::default().max_len(3)).await?;
        owner
            .scope("s")
            .stream_with("dead", StreamOptions::default().max_len(2).max_age(seconds(60)).store_limits())
            .await?;
        for _ in 0..5 {
            stream.publish_with("t", "v", PublishOptions::default().delay(seconds(5))).await?;
        }
        owner.close().await;
        let stream = other.stream("s").await?;
        sleep(seconds(10)).await;
        assert_eq!(stored_events(other, "s", "s").await?, 3);

        let sink = stream.sink_with("g", SinkOptions::default().dead_letter("dead")).await?;
        for _ in 0..4 {
            stream.publish("t", "v").await?;
            sink.next().await.unwrap()?.event().unwrap().term("bad").await?;
        }
        assert_eq!(stored_events(other, "s", "dead").await?, 2);
        sleep(seconds(65)).await;
        assert_eq!(stored_events(other, "s", "dead").await?, 0);
        Ok(())
    });
}

#[test]
fn a_lower_max_bytes_trims_no_more_than_it_has_to() {
    on_each_engine(0, async |[one, other], _| {
        let stream = one.stream("s").await?;
        publish_many(&stream, 100).await?;
        let half = stream.info().await?.unwrap().bytes / 2;
        other.stream_with("s", StreamOptions::default().max_bytes(half).store_limits()).await?;
        for _ in 0..60 {
            assert_eq!(stream.info().await?.unwrap().len, 50);
            stream.publish("t", "v").await?;
        }
        Ok(())
    });
}

#[test]
fn old_events_are_a_gap_also_if_they_are_cached_or_prefetched() {
    on_each_engine(0, async |[publisher, other], _| {
        let viewed = other.stream("s").await?;
        let mut reader = viewed.reader().await?;
        let unordered = viewed.sink("unordered").await?;
        let ordered = viewed.sink_with("ordered", SinkOptions::default().order(Order::ByKey(4))).await?;
        viewed.sink("absent").await?.close().await?;
        let stream = publisher.stream_with("s", skipping_after(10)).await?;
        publish_many(&stream, 3).await?;
        sleep(seconds(6)).await;
        publish_many(&stream, 1).await?;
        sleep(seconds(5)).await;

        assert!(matches!(reader.next().await.unwrap()?, Item::Gap(gap) if gap.count == 3));
        assert_eq!(reader.next().await.unwrap()?.event().unwrap().id().seq, 4);
        for sink in [unordered, ordered, viewed.sink("absent").await?] {
            assert_eq!(consume_one(&sink).await?, (3, 4), "{sink:?}");
        }
        Ok(())
    });
}

#[test]
fn old_events_wait_for_a_group_if_that_is_asked_for_or_the_age_is_raised() {
    for change in [
        StreamOptions::default().when_behind(WhenBehind::Keep),
        StreamOptions::default().max_age(seconds(50)),
    ] {
        on_each_engine(0, async |[one, other], _| {
            let stream = one.stream_with("s", skipping_after(10)).await?;
            let sink = stream.sink("g").await?;
            publish_many(&stream, 1).await?;
            other.stream_with("s", change.clone()).await?;
            sleep(seconds(40)).await;
            assert_eq!(consume_one(&sink).await?, (0, 1));
            sleep(seconds(30)).await;
            assert_eq!(stored_events(other, "s", "s").await?, 0);
            Ok(())
        });
    }
}

#[test]
fn what_has_expired_goes_although_nobody_has_it_open() {
    on_each_engine(0, async |[writer, other], _| {
        let _unrelated = other.map("unrelated").await?;
        let life = seconds(100);
        publish_many(&writer.stream_with("aging", StreamOptions::default().max_age(life)).await?, 5).await?;
        let visit = writer.stream_with("visit", StreamOptions::default().ttl(Ttl::Fixed(life))).await?;
        visit.sink("g").await?.close().await?;
        let cart = writer.map("cart").await?;
        cart.set_ttl(Ttl::Sliding(life)).await?;
        cart.set("k", "v").await?;
        let sessions = writer.map("sessions").await?;
        for number in 0..600 {
            let ttl = (number % 100 == 0).then_some(life);
            sessions.set_with(&number.to_string(), "v", SetOptions { ttl, ..SetOptions::default() }).await?;
        }
        writer.close().await;
        assert_eq!(other.objects().await?.objects.len(), 4);

        sleep(life + seconds(12)).await;
        let names: Vec<_> = other.objects().await?.objects.into_iter().map(|object| object.name).collect();
        assert_eq!(names, ["aging", "sessions"]);
        assert_eq!(stored_events(other, "aging", "aging").await?, 0);
        assert_eq!(other.scope("sessions").map_info("sessions").await?.keys, 594);
        Ok(())
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_stream_is_removed_in_whichever_millisecond_it_was_opened() {
    on_each_engine(0, async |[client, _], _| {
        let visit = async |number: u64| {
            sleep(Duration::from_millis(number)).await;
            let options = StreamOptions::default().ttl(Ttl::Fixed(seconds(3)));
            client.scope("visits").stream_with(&number.to_string(), options).await?.publish("t", "v").await
        };
        try_join_all((0..1_024).map(visit)).await?;
        sleep(seconds(10)).await;
        assert_eq!(client.objects().await?.objects, []);
        Ok(())
    });
}

#[test]
fn readers_deliver_no_event_that_has_expired_since_they_fetched_it() {
    on_each_engine(0, async |[client, _], _| {
        let streams = [client.stream_with("s", StreamOptions::default().max_age(seconds(10))).await?];
        let mut reader = streams[0].reader().await?;
        let mut merged = merge(&streams, ReaderOptions::default(), MAX_WAIT).await?;
        publish_many(&streams[0], 3).await?;
        sleep(seconds(6)).await;
        publish_many(&streams[0], 1).await?;
        assert!(reader.ready().await? && merged.ready().await?);
        sleep(seconds(5)).await;
        assert!(matches!(reader.next().await.unwrap()?, Item::Gap(gap) if gap.count == 3));
        assert_eq!(reader.next().await.unwrap()?.event().unwrap().id().seq, 4);
        assert!(matches!(merged.next().await.unwrap()?.item, Item::Gap(_)));
        Ok(())
    });
}

#[test]
fn an_event_that_expires_before_its_retry_frees_its_key() {
    on_each_engine(0, async |[client, _], _| {
        let stream = client.stream_with("s", skipping_after(10)).await?;
        let sink = stream.sink_with("g", SinkOptions::default().order(Order::Total)).await?;
        publish_many(&stream, 1).await?;
        sink.next().await.unwrap()?.event().unwrap().nack_after(seconds(600)).await?;
        sleep(seconds(5)).await;
        publish_many(&stream, 1).await?;
        assert_eq!(consume_one(&sink).await?, (1, 2));
        Ok(())
    });
}

#[test]
fn adding_a_member_again_renews_a_sliding_time_to_live() {
    on_each_engine(0, async |[client, _], _| {
        let map = client.map("m").await?;
        map.set_ttl(Ttl::Sliding(seconds(10))).await?;
        for _ in 0..4 {
            map.set_add("online", vec!["ann".into()]).await?;
            sleep(seconds(7)).await;
            assert!(map.contains("online"));
        }
        sleep(seconds(4)).await;
        assert!(map.is_empty());
        Ok(())
    });
}

#[test]
fn writes_of_any_program_renew_only_a_sliding_time_to_live() {
    for (ttl, lasts) in [(Ttl::Fixed(seconds(20)), false), (Ttl::Sliding(seconds(20)), true)] {
        on_each_engine(0, async |[owner, other], _| {
            let stream = owner.stream_with("s", StreamOptions::default().ttl(ttl)).await?;
            let map = owner.map("m").await?;
            map.set_ttl(ttl).await?;
            for _ in 0..2 {
                other.stream("s").await?.publish("t", "v").await?;
                other.map("m").await?.set("k", "v").await?;
                other.map("m").await?.set_with("brief", "v", SetOptions::default().ttl(seconds(15))).await?;
                sleep(seconds(11)).await;
            }
            assert_eq!((map.contains("k"), stream.info().await?.is_some()), (lasts, lasts));
            sleep(seconds(10)).await;
            assert_eq!((map.len(), stream.info().await?), (0, None));
            // Long enough for each writer to compare its receipts, when the tombstones are gone.
            sleep(seconds(60)).await;
            Ok(())
        });
    }
}

#[test]
fn a_sliding_time_to_live_waits_for_a_delayed_event() {
    on_each_engine(0, async |[client, _], _| {
        let stream = client.stream_with("s", StreamOptions::default().ttl(Ttl::Sliding(seconds(5)))).await?;
        let sink = stream.sink("g").await?;
        stream.publish_with("t", "v", PublishOptions::default().delay(seconds(60))).await?;
        assert_eq!(consume_one(&sink).await?, (0, 1));
        Ok(())
    });
}

#[test]
fn a_consumer_does_not_bring_an_expired_stream_back_but_follows_its_next_life() {
    on_each_engine(0, async |[publisher, other], _| {
        let stream =
            publisher.stream_with("s", StreamOptions::default().ttl(Ttl::Fixed(seconds(10)))).await?;
        let sink = other.stream("s").await?.sink("g").await?;
        for _ in 0..3 {
            stream.publish("t", "v").await?;
            assert_eq!(consume_one(&sink).await?, (0, 1));
            assert!(matches!(sink.next().await.unwrap()?, Item::Deleted));
            sleep(seconds(30)).await;
            assert_eq!(other.objects().await?.objects, []);
        }
        sink.close().await
    });
}

#[test]
fn the_name_of_an_object_that_has_ended_takes_another_codec() {
    on_each_engine(0, async |[client, _], _| {
        let stream = client.stream_with("s", StreamOptions::default().ttl(Ttl::Fixed(seconds(1)))).await?;
        stream.publish("t", "v").await?;
        let map = client.map("m").await?;
        map.set("k", "v").await?;
        sleep(seconds(1)).await;
        map.destroy().await?;
        let stream = client.stream_with("s", StreamOptions::default().codec("json")).await?;
        assert_eq!(stream.publish("t", "1").await?.seq, 1);
        assert_eq!(
            client.map_with("m", MapOptions::default().codec("json")).await?.set("k", "1").await?.revision,
            1
        );
        Ok(())
    });
}

#[test]
fn a_refused_write_does_not_bring_an_expired_map_back() {
    on_each_engine(0, async |[client, _], _| {
        let map = client.map("m").await?;
        map.set_ttl(Ttl::Fixed(seconds(5))).await?;
        map.set("k", "v").await?;
        sleep(seconds(60)).await;
        assert!(map.clear_if("k", ponos::Condition::Present).await.is_err());
        assert_eq!(client.objects().await?.objects, []);
        Ok(())
    });
}

#[test]
fn a_revision_of_an_expired_map_matches_nothing_in_its_later_lives() {
    on_each_engine(0, async |[writer, other], _| {
        let map = writer.map("m").await?;
        let copy = other.map("m").await?;
        map.set_ttl(Ttl::Fixed(seconds(5))).await?;
        let mut stale = map.set("k", "v").await?.revision;
        for pause in [5, 8, 60] {
            sleep(seconds(pause)).await;
            let revision = map.set("k", "v").await?.revision;
            assert!(revision > stale, "{revision} after {stale}");
            assert!(copy.set_with("k", "stale", SetOptions::default().if_revision(stale)).await.is_err());
            stale = copy.set_with("k", "new", SetOptions::default().if_revision(revision)).await?.revision;
        }
        Ok(())
    });
}

#[test]
fn a_late_dead_letter_begins_its_stream_with_the_same_settings() {
    on_each_engine(0, async |[owner, other], _| {
        owner.scope("s").stream_with("dead", StreamOptions::default().ttl(Ttl::Sliding(seconds(10)))).await?;
        let stream = other.stream("s").await?;
        let sink = stream.sink_with("g", SinkOptions::default().dead_letter("dead")).await?;
        for _ in 0..3 {
            sleep(seconds(60)).await;
            stream.publish("t", "v").await?;
            sink.next().await.unwrap()?.event().unwrap().term("bad").await?;
            assert_eq!(stored_events(other, "s", "dead").await?, 1);
        }
        Ok(())
    });
}

#[test]
fn a_delayed_event_ages_from_when_it_was_due() {
    on_each_engine(0, async |[owner, other], _| {
        let stream = owner.stream_with("s", skipping_after(60)).await?;
        stream.sink("g").await?;
        for delay in [5, 100] {
            stream.publish_with("t", "v", PublishOptions::default().delay(seconds(delay))).await?;
        }
        owner.close().await;
        sleep(seconds(120)).await;
        let sink = other.stream("s").await?.sink("g").await?;
        assert_eq!(consume_one(&sink).await?, (1, 2));
        Ok(())
    });
}

#[test]
fn a_consumer_warns_only_if_its_stream_expires_with_events_that_it_has_not_handled() {
    for (events, is_last_delayed, warnings) in [(3, false, 0), (40, false, 1), (1, true, 1)] {
        on_each_engine(0, async |[client, _], _| {
            let log = Log::capture();
            let ttl = if is_last_delayed { Ttl::Fixed(seconds(5)) } else { Ttl::Sliding(seconds(5)) };
            let stream = client.stream_with("s", StreamOptions::default().ttl(ttl)).await?;
            let handle = async |_, _| {
                sleep(seconds(1)).await;
                Ok::<_, ponos::Error>(())
            };
            let _serving = stream.serve_with("g", ServeOptions::default().concurrency(1), handle).await?;
            for _ in 0..events {
                stream.publish("t", "v").await?;
            }
            if is_last_delayed {
                stream.publish_with("t", "v", PublishOptions::default().delay(seconds(600))).await?;
            }
            sleep(seconds(60)).await;
            assert_eq!(log.lines().iter().filter(|line| line.contains("were not handled")).count(), warnings);
            Ok(())
        });
    }
}

#[test]
fn a_consumer_with_if_exists_never_creates_its_stream() {
    for parts in [1, 3] {
        on_each_engine(0, async |[owner, other], _| {
            let stream = owner.stream_with("s", StreamOptions::default().parts(parts)).await?;
            let join =
                async || other.stream("s").await?.sink_with("g", SinkOptions::default().if_exists()).await;
            assert_eq!(join().await.unwrap_err().kind(), ErrorKind::NotFound);
            stream.publish("t", "v").await?;
            let sink = join().await?;
            stream.destroy().await?;
            assert!(matches!(sink.next().await.unwrap()?, Item::Deleted));
            sleep(seconds(30)).await;
            assert!(stream.info().await?.is_none());
            stream.publish("t", "again").await?;
            assert_eq!(sink.next().await.unwrap()?.event().unwrap().payload(), "again");
            Ok(())
        });
    }
}

#[test]
fn rising_revisions_rise_across_destructions_and_expiries() {
    on_each_engine(0, async |[owner, other], _| {
        let (map, short) = (owner.map("m").await?, other.map("m").await?);
        map.keep_revisions_rising().await?;
        let mut revisions = vec![1];
        for round in 0..4 {
            revisions.push(map.set("key", "value").await?.revision);
            if round % 2 == 0 {
                short.destroy().await?;
            } else {
                short.set_ttl(Ttl::Fixed(seconds(1))).await?;
            }
            sleep(seconds(30)).await;
        }
        assert!(revisions.is_sorted_by(|earlier, later| earlier < later), "{revisions:?}");
        Ok(())
    });
}

#[test]
fn rising_revisions_rise_in_a_write_that_follows_a_destruction_at_once() {
    on_each_engine(0, async |[owner, other], _| {
        let map = owner.map("m").await?;
        map.keep_revisions_rising().await?;
        let mut revisions = vec![1];
        for destructions in [1, 2, 1, 0] {
            revisions.push(map.set("key", "value").await?.revision);
            sleep(seconds(1)).await;
            for _ in 0..destructions {
                other.destroy_map("m").await?;
            }
        }
        assert!(revisions.is_sorted_by(|earlier, later| earlier < later), "{revisions:?}");
        Ok(())
    });
}
