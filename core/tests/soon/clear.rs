//! How soon a map is empty that is cleared.

use std::time::Duration;

use ponos::Ponos;
use ponos_test_support::thread_time;

/// What a large map held is freed beside other work: neither who clears it waits for that, nor any other call.
#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn a_large_map_is_cleared_as_fast_as_a_small_one() -> ponos::Result<()> {
    let client = Ponos::open("memory://large-clear").await?;
    let map = client.map("m").await?;
    let mut fastest = Duration::MAX;
    for _ in 0..3 {
        for part in 0..10 {
            let key = |number| format!("key {part} {number}");
            (0..1_000).fold(map.txn(), |txn, number| txn.set(&key(number), "x")).commit().await?;
        }
        let start = thread_time();
        map.clear().await?;
        fastest = fastest.min(thread_time() - start);
    }
    assert!(fastest < Duration::from_millis(5), "10,000 keys took {fastest:?}");
    Ok(())
}
