//! Which dead letters `on_dead` leaves alone. The simulation has the ways to die.

use std::time::Duration;

use bytes::Bytes;
use ponos::pool::{Done, Handlers, Job, KindOptions, TaskFilter, TaskOptions};
use ponos::{Error, Ponos};

use super::everywhere;

fn doomed(options: KindOptions) -> Handlers {
    let give_up = async |_: Job| Ok::<_, Error>(Done::GiveUp("no use".into()));
    Handlers::new().on("doomed", give_up).defaults("doomed", options)
}

#[tokio::test]
async fn the_option_holds_from_when_it_is_stored_until_a_worker_removes_it() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let unnamed = KindOptions::default;
        let deploys = [
            ("before", unnamed()),
            ("with", unnamed().on_dead("after")),
            ("unnamed", unnamed()),
            ("removed", unnamed().on_dead("")),
        ];
        for (payload, options) in deploys {
            let worker = pool.work(doomed(options).on("ping", async |_: Job| Ok::<_, Error>(()))).await?;
            pool.enqueue("doomed", payload).await?.result().await.expect_err("it dies");
            // Its claim runs the timers that are due.
            pool.enqueue_with("ping", "", TaskOptions::default().delay(Duration::from_millis(5)))
                .await?
                .result()
                .await?;
            worker.close().await;
        }
        let mut payloads: Vec<Bytes> = Vec::new();
        for (task, _) in pool.find(&TaskFilter::default().kind("after"), 10).await?.tasks {
            payloads.push(task.payload().await?);
        }
        assert_eq!(payloads, ["with", "unnamed"]);
        Ok(())
    })
    .await;
}
