//! A server that crashes again and again, and has only an old snapshot.

use ponos::stream::{Order, SinkOptions};
use ponos::{Item, Ponos, Result};
use ponos_test_support::{RedisServer, soon, until};

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn an_ordered_group_goes_on_after_each_return_to_the_same_snapshot() -> Result<()> {
    let mut server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("orders").await?;
    let sink = stream.sink_with("g", SinkOptions::default().order(Order::Total)).await?;
    // Each run has fewer events than the one before has lost.
    for (run, events, expected_gaps) in [("saved", 1, 0), ("first", 3, 0), ("second", 2, 1), ("third", 1, 1)]
    {
        let mut gaps = 0;
        for _ in 0..events {
            stream.publish("t", run).await?;
            loop {
                match soon(run, sink.next()).await.expect("it is open")? {
                    Item::Event(event) if event.payload() == run => break event.ack().await?,
                    Item::Gap(_) => gaps += 1,
                    other => panic!("{other:?} in the {run} run"),
                }
            }
        }
        assert_eq!(gaps, expected_gaps, "in the {run} run");
        if run == "saved" {
            server.run("SAVE");
        } else {
            server.restart();
            until("the server", async || Ok::<_, ponos::Error>(stream.info().await.is_ok())).await?;
        }
    }
    Ok(())
}
