//! The numbers in the text for Prometheus. `tests/system/monitoring` gives that text to a real one.

use ponos::pool::{TaskOptions, Whose};
use ponos::stream::{SinkOptions, Start};
use ponos::{Item, MetricsOptions, Ponos};

use super::{everywhere, sleepers};

#[track_caller]
fn assert_has(text: &str, samples: &[&str]) {
    for sample in samples {
        assert!(text.lines().any(|line| line == *sample), "no {sample} in\n{text}");
    }
}

#[tokio::test]
async fn a_process_counts_its_own_work() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let (pool, map, stream) =
            (client.pool("p").await?, client.map("m").await?, client.stream("s").await?);
        let _worker = pool.work(sleepers("k").0).await?;
        pool.enqueue("k", "80").await?.result().await?;
        map.set("key", "text").await?;
        map.incr("key", 1).await.expect_err("it is no number");
        stream.publish("topic", "").await?;
        let sink = stream.sink_with("g", SinkOptions::default().from(Start::First)).await?;
        for is_last in [false, true] {
            let Some(Ok(Item::Event(event))) = sink.next().await else { panic!("no event") };
            if is_last { event.term("bad").await? } else { event.nack().await? }
        }
        let text = client.metrics(MetricsOptions::default()).await?;
        assert_has(
            &text,
            &[
                r#"ponos_calls_total{scope="p",pool="p"} 1"#,
                r#"ponos_task_run_seconds_bucket{scope="p",pool="p",kind="k",le="0.025"} 0"#,
                r#"ponos_task_run_seconds_bucket{scope="p",pool="p",kind="k",le="300"} 1"#,
                r#"ponos_task_wait_seconds_count{scope="p",pool="p",kind="k"} 1"#,
                r#"ponos_calls_total{scope="m",map="m"} 2"#,
                r#"ponos_call_errors_total{scope="m",map="m",error="invalid"} 1"#,
                r#"ponos_map_stale{scope="m",map="m"} 0"#,
                r#"ponos_call_seconds_count{scope="s",stream="s"} 1"#,
                r#"ponos_group_delivered_total{scope="s",stream="s",group="g"} 2"#,
                r#"ponos_group_redelivered_total{scope="s",stream="s",group="g"} 1"#,
                r#"ponos_group_dead_total{scope="s",stream="s",group="g"} 1"#,
            ],
        );
        assert!(!text.contains("ponos_tasks"), "every process would report the same tasks");
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn only_the_largest_kinds_and_tenants_get_series() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = client.pool("p").await?;
        for name in (0..204).map(|number| number.to_string()).chain(["z\"".into(), "z\"".into()]) {
            pool.enqueue_with(&name, "", TaskOptions::default().tenant(&name)).await?;
        }
        pool.pause(&Whose::Kind("z\"".into())).await?;
        let mut options = MetricsOptions::default();
        options.tenants = true;
        let text = client.metrics(options).await?;
        assert_eq!(text.matches("ponos_tasks_enqueued_total{").count(), 200);
        assert_has(
            &text,
            &[
                "ponos_names_omitted 10",
                r#"ponos_tasks_blocked{scope="p",pool="p",kind="z\"",cause="paused"} 2"#,
                r#"ponos_tenant_tasks{scope="p",pool="p",tenant="z\"",state="waiting"} 2"#,
            ],
        );
        Ok(())
    })
    .await;
}
