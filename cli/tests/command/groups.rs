//! Mending a consumer group while its program runs.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ponos::stream::{Order, PublishOptions, ServeOptions, SinkOptions};
use ponos::{Delivery, Result};
use ponos_test_support::{soon, until};
use serde_json::json;

use crate::support::{Site, column};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_poisoned_event_is_found_given_up_and_sent_to_its_group_again() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.scope("shop").stream("orders").await?;
    orders.sink("audit").await?.close().await?;
    let (is_fixed, (sender, mut handled)) = (Arc::new(AtomicBool::new(false)), tokio::sync::mpsc::channel(9));
    let fix = is_fixed.clone();
    let handler = move |event: Delivery, _| {
        let fails = event.payload() == "poison" && !is_fixed.load(Ordering::Relaxed);
        std::future::ready(if fails {
            Err("no price\x1b[2J")
        } else {
            sender.try_send(event.id()).map_err(|_| "full")
        })
    };
    let options = SinkOptions::default().order(Order::ByKey(4)).backoff([Duration::from_millis(20)]);
    let _serving = orders.serve_with("billing", ServeOptions::default().sink(options), handler).await?;
    let publish = async |payload| {
        orders.publish_with("paid", payload, PublishOptions::default().key("ann")).await.unwrap().id.unwrap()
    };
    let (poison, blocked) = (publish("poison").await, publish("fine").await);
    until("it has failed twice", async || {
        Result::Ok(matches!(&orders.pending("billing", 9).await?[..], [first, _] if first.deliveries > 2))
    })
    .await?;

    let pending = site.json("group pending orders billing");
    assert_eq!(column(&pending, "id"), [poison.to_string(), blocked.to_string()]);
    assert!(pending[1]["consumer"].is_string(), "{pending}");
    assert!(site.ok("group pending orders billing").contains(r"no price\u{1b}[2J"));
    let why = site.json(&format!("group why orders billing {blocked}"));
    assert_eq!([&why["cause"], &why["subject"]], ["key", &poison.to_string()]);
    assert!(site.ok("group why orders billing").contains("max_deliver and dead_letter"));

    site.fails("group edit orders billing --max-deliver 3", 1, "drops the events");
    site.ok("group edit orders billing --max-deliver 3 --dead-letter dead");
    assert_eq!(soon("the key goes on", handled.recv()).await, Some(blocked));
    assert!(site.ok("stream view dead").contains(&poison.to_string()));

    fix.store(true, Ordering::Relaxed);
    site.ok("group redrive orders billing --dry-run");
    assert_eq!(
        site.json("group redrive orders billing --yes"),
        json!({ "sent": 1, "gone": 0, "more": false })
    );
    assert_eq!(soon("it comes again", handled.recv()).await, Some(poison));
    assert_eq!(site.json("stream view dead"), json!([]));
    assert_eq!(column(&site.json("group ls orders"), "lag"), [2, 0]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_skips_an_event_and_is_paused_moved_and_deleted() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await?;
    let first = orders.publish("paid", "1").await?;
    let sink = orders.sink("billing").await?;
    let next = async || soon("an event", sink.next()).await.unwrap().unwrap().event().unwrap().id();
    let second = orders.publish("paid", "2").await?;
    until("it is taken", async || Result::Ok(orders.pending("billing", 1).await?.len() == 1)).await?;
    assert_eq!(next().await, second);
    site.fails(&format!("group skip orders billing {second}"), 1, "--yes");
    site.ok(&format!("group skip orders billing {second} --yes"));
    site.fails(&format!("group skip orders billing {second} --yes"), 3, "not pending");

    site.fails("group pause orders biling", 3, "did you mean \"billing\"?");
    site.ok("group pause orders billing");
    site.fails("group seek orders billing --yes", 2, "--first");
    site.ok("group seek orders billing --since 1h --yes");
    let group = &site.json("group ls orders")[0];
    assert_eq!(json!([group["lag"], group["pending"], group["paused"]]), json!([2, 0, true]));
    site.ok("group resume orders billing");
    assert_eq!(next().await, first);

    site.fails("group delete orders billing --yes", 1, "stop the group's consumers");
    sink.close().await?;
    site.ok("group delete orders billing --yes");
    assert_eq!(site.json("group ls orders"), json!([]));
    Ok(())
}
