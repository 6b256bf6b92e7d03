//! Checkpoints, signals, and retrying from a checkpoint.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos::Error;
use ponos::pool::{Handlers, Job, TaskOptions, TaskState};
use ponos_test_support::{soon, until};

use crate::support::{Site, run};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_waiting_task_shows_its_checkpoints_goes_back_to_one_and_gets_its_signal() {
    let site = Site::start().await;
    let pool = site.client.pool("orders").await.unwrap();
    let charges = Arc::new(AtomicUsize::new(0));
    let order = move |job: Job| {
        let charges = charges.clone();
        async move {
            let charge = async {
                Ok::<_, Error>(format!("receipt {}", charges.fetch_add(1, Ordering::Relaxed)).into())
            };
            job.call("label", "label", "", TaskOptions::default().id("label")).await?;
            let receipt = job.once("charge", charge).await?;
            let approval = job.wait("approval", None).await?.unwrap_or_default();
            Ok::<_, Error>([receipt, approval].join(&b' '))
        }
    };
    let handlers = Handlers::new().on("order", order).on("label", async |_: Job| Ok::<_, Error>(()));
    let _worker = pool.work(handlers).await.unwrap();
    let task = pool.enqueue_with("order", "", TaskOptions::default().id("a")).await.unwrap();
    let waits = async || {
        Ok::<_, Error>(task.info().await?.state == TaskState::Waiting && task.checkpoints().await?.len() == 3)
    };
    until("it waits", waits).await.unwrap();

    let shown = site.ok("task orders a");
    for part in ["waits for the signal \"approval\"", "t.label", "receipt 0", "pending"] {
        assert!(shown.contains(part), "{part}: {shown}");
    }
    assert!(site.ok("tasks orders --state waiting").contains("t.a"));
    site.fails("retry orders a", 1, "is waiting");
    site.fails("retry orders a --from chrage", 2, "it has \"label\", \"charge\", \"approval\"");
    site.fails("retry orders --all --state waiting --forget-all", 1, "may repeat effects");
    site.ok("retry orders a --from charge");
    until("it waits again", waits).await.unwrap();

    let misspelt = run(&site.server.url(), "signal orders a aproval yes");
    assert!(misspelt.err.contains("still waits for the signal \"approval\""), "{misspelt:?}");
    site.ok("signal orders a approval yes");
    assert_eq!(soon("its end", task.result()).await.unwrap(), "receipt 1 yes");
    site.fails("signal orders a approval yes", 1, "has ended");
}
