//! The rate limiter.

use std::time::{Duration, Instant};

use futures_util::future::{join_all, try_join_all};
use ponos::ring::{Mode, Ring};
use ponos::{ErrorKind, Result};
use ponos_apps::{Limit, Limiter, LimiterOptions, WhenDown, take_all};
use ponos_test_support::until;
use tokio::time::sleep;

use crate::peers::{join, ring, settled};

const DAY: Duration = Duration::from_secs(86_400);

/// A new runner uses agreement for two seconds. After this time the fast path is tested.
const SETTLED: Duration = Duration::from_millis(2_300);

fn open(peer: &Ring, name: &str, limit: Limit, set: impl Fn(&mut LimiterOptions)) -> Limiter {
    let mut options = LimiterOptions::default();
    set(&mut options);
    Limiter::new(peer, name, &[limit], options).unwrap()
}

async fn allowed(limiter: &Limiter, keys: impl Iterator<Item = usize>) -> usize {
    let mut count = 0;
    for some in keys.collect::<Vec<_>>().chunks(32) {
        let takes = some
            .iter()
            .map(async |key| usize::from(limiter.take(&key.to_string(), 1).await.unwrap().allowed));
        count += join_all(takes).await.iter().sum::<usize>();
    }
    count
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn used_up_keys_stay_refused_through_a_join_a_leave_and_a_kill() -> Result<()> {
    let mut peers = ring(3).await;
    let limiter = open(&peers[0], "l", Limit::new(1, DAY), |_| {});
    peers.iter().try_for_each(ponos_apps::install)?;
    sleep(SETTLED).await;
    assert_eq!(allowed(&limiter, 0..900).await, 900);
    peers.push(join(&peers[0]).await);
    ponos_apps::install(&peers[3])?;
    settled(&peers).await;
    assert_eq!(allowed(&limiter, 0..900).await, 0, "after a join");
    let leaving = peers.remove(1);
    assert!(
        matches!(tokio::join!(allowed(&limiter, 0..900), leaving.leave()), (0, Ok(()))),
        "during a leave"
    );
    sleep(SETTLED).await;
    assert_eq!(allowed(&limiter, 0..1_200).await, 300, "after a leave");
    sleep(Duration::from_secs(1)).await;
    peers[1].close().await;
    assert_eq!(allowed(&limiter, 0..1_200).await, 0, "after a kill");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn each_mode_keeps_its_total_through_whichever_peer_and_refills() -> Result<()> {
    let peers = ring(4).await;
    peers.iter().try_for_each(ponos_apps::install)?;
    sleep(SETTLED).await;
    for (name, mode, lease) in
        [("fast", Mode::Fast, false), ("exact", Mode::Exact, false), ("leased", Mode::Fast, true)]
    {
        let (limit, began) = (Limit::new(50, Duration::from_secs(1)).with_burst(100), Instant::now());
        let open = |peer| open(peer, name, limit, |options| (options.mode, options.lease) = (mode, lease));
        let callers = peers.iter().map(async |peer| allowed(&open(peer), [7; 300].into_iter()).await);
        let total: usize = join_all(callers).await.iter().sum();
        assert!((100..=100 + began.elapsed().as_millis() as usize / 20).contains(&total), "{name}: {total}");
        assert!(open(&peers[0]).wait("7", 10, None).await?.allowed);
    }
    Ok(())
}

#[tokio::test]
async fn a_refusal_of_one_key_refunds_the_others() -> Result<()> {
    let peer = ring(1).await.remove(0);
    let [users, all] =
        [("users", 2), ("all", 10)].map(|(name, count)| open(&peer, name, Limit::new(count, DAY), |_| {}));
    for wanted in [true, true, false, false] {
        assert_eq!(take_all(&[(&all, "ann", 1), (&users, "ann", 1)]).await?.allowed, wanted);
    }
    assert_eq!(
        take_all(&[(&all, "ann", 1), (&users, "ann", 3)]).await.unwrap_err().kind(),
        ErrorKind::Invalid
    );
    assert_eq!(all.peek("ann", 1).await?.remaining, 8);
    assert!(!users.wait("ann", 1, Some(DAY / 4)).await?.allowed, "it does not wait in vain");
    users.reset("ann").await?;
    assert!(users.take("ann", 2).await?.allowed);
    for wrong in [
        Limit::new(0, 2 * DAY),
        Limit::new(1, Duration::ZERO),
        Limit::new(5, DAY),
        Limit::new(1, 2 * DAY).with_burst(u64::MAX),
    ] {
        assert_eq!(users.also(wrong).unwrap_err().kind(), ErrorKind::Invalid, "{wrong:?}");
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn an_outage_is_an_error_or_a_marked_answer_as_chosen() -> Result<()> {
    let peers = ring(3).await;
    let [fail, allow, local] = [WhenDown::Fail, WhenDown::Allow, WhenDown::Local].map(|when_down| {
        open(&peers[0], "l", Limit::new(30, DAY), |options| {
            (options.mode, options.when_down) = (Mode::Exact, when_down);
        })
    });
    assert!(!local.take("1", 1).await?.degraded);
    join_all(peers[1..].iter().map(Ring::close)).await;
    let error = fail.take("1", 1).await.unwrap_err();
    assert_eq!((error.kind(), error.operation(), error.object()), (ErrorKind::Quorum, "limiter.take", "l"));
    for (limiter, wanted) in [(allow, 50), (local, 30)] {
        assert_eq!(allowed(&limiter, [1; 50].into_iter()).await, wanted);
        assert!(limiter.take("1", 1).await?.degraded);
        assert_eq!(limiter.take("1", 31).await.unwrap_err().kind(), ErrorKind::Invalid);
        assert_eq!(limiter.reset("1").await.unwrap_err().kind(), ErrorKind::Quorum);
    }
    Ok(())
}

#[tokio::test]
async fn in_an_outage_clients_share_the_limit_and_one_more_can_start() -> Result<()> {
    let peer = ring(1).await.remove(0);
    ponos_apps::install(&peer)?;
    let url = format!("ring://{}?timeout=30s", peer.address());
    let open_locally = |client: &Ring| {
        open(client, "l", Limit::new(100, DAY), |options| {
            options.when_down = WhenDown::Local;
            options.timeout = Some(Duration::from_millis(100));
        })
    };
    let clients = try_join_all((0..5).map(|_| Ring::connect(&url))).await?;
    let limiters: Vec<Limiter> = clients.iter().map(open_locally).collect();
    // The member counts the callers, and announces that number.
    let announced = async |client: &Ring| {
        let all = client.channel("ponos.limits")?.announcements().await?;
        Ok(all.iter().any(|announcement| announcement.value.ends_with(&[5])))
    };
    for client in &clients {
        until("all are counted", async || announced(client).await).await?;
    }
    peer.close().await;
    let shares = join_all(limiters.iter().map(|limiter| allowed(limiter, [1; 32].into_iter()))).await;
    assert_eq!(shares, [20; 5]);
    // The peer of another test may have got the freed port. This one is taken, and nothing listens at it.
    let vacant = tokio::net::TcpSocket::new_v4().unwrap();
    vacant.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let late =
        Ring::connect(&format!("ring://{}?timeout=30s&start_when_down=true", vacant.local_addr().unwrap()))
            .await?;
    assert!(open_locally(&late).take("1", 1).await?.degraded);
    Ok(())
}

#[tokio::test]
async fn a_changed_limit_keeps_the_used_count() -> Result<()> {
    let peer = ring(1).await.remove(0);
    let [small, large] = [100, 10_000].map(|count| open(&peer, "l", Limit::new(count, 365 * DAY), |_| {}));
    assert!(small.take("raised", 100).await?.allowed);
    assert_eq!(large.take("raised", 1).await?.remaining, 9_899);
    assert!(large.take("lowered", 500).await?.allowed);
    assert!(!small.take("lowered", 1).await?.allowed);
    Ok(())
}

#[tokio::test]
async fn a_user_that_is_refused_takes_nothing_from_the_tenant() -> Result<()> {
    let peers = ring(2).await;
    let [users, tenants] = [("users", 1), ("tenants", 51)]
        .map(|(name, count)| open(&peers[0], name, Limit::new(count, DAY), |_| {}));
    let take = async |user: String| take_all(&[(&tenants, "acme", 1), (&users, &user, 1)]).await;
    assert!(take("greedy".into()).await?.allowed);
    let users = (0..500).map(|number| if number % 10 == 9 { number.to_string() } else { "greedy".into() });
    let decisions = try_join_all(users.map(take)).await?;
    assert_eq!(decisions.iter().filter(|decision| decision.allowed).count(), 50);
    Ok(())
}

#[tokio::test]
async fn waiters_are_served_in_order_and_a_large_one_is_not_overtaken() -> Result<()> {
    let peer = ring(1).await.remove(0);
    let limiter = open(&peer, "l", Limit::new(100, Duration::from_secs(1)).with_burst(5), |_| {});
    let served = parking_lot::Mutex::new(Vec::new());
    let wait = async |number: u64| {
        limiter.wait("k", if number == 10 { 5 } else { 1 }, None).await?;
        served.lock().push(number);
        Ok::<_, ponos::Error>(())
    };
    try_join_all((0..100).map(wait)).await?;
    let place = served.lock().iter().position(|number| *number == 10);
    assert!(place < Some(50), "{:?}", served.lock());
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn expired_keys_leave_a_full_peer_free() -> Result<()> {
    let peer = Ring::join("ring://127.0.0.1:0?timeout=30s&partitions=16&max_memory=1MiB").await?;
    let limiter = open(&peer, "l", Limit::new(1, Duration::from_secs(5)), |_| {});
    let name = "k".repeat(1_000);
    let mut keys = (0..).map(|number| format!("{name}{number}"));
    let error = loop {
        if let Err(error) = limiter.take(&keys.next().unwrap(), 1).await {
            break error;
        }
    };
    assert_eq!(error.kind(), ErrorKind::Limited);
    until("the memory is free", async || peer.status().await.map(|status| status.bytes < 10_000)).await?;
    // The peer says so with its next heartbeat.
    let take = async || match limiter.take("new", 1).await {
        Err(error) if error.kind() == ErrorKind::Limited => Ok(false),
        decision => decision.map(|decision| decision.allowed),
    };
    until("a new key is allowed", take).await
}

#[tokio::test]
async fn a_wait_that_is_cancelled_on_another_thread_gives_its_tokens_back() -> Result<()> {
    let peer = ring(1).await.remove(0);
    let limiter = open(&peer, "l", Limit::new(5, DAY), |_| {});
    limiter.take("k", 4).await?;
    let remain = async |count| limiter.peek("k", 1).await.map(|decision| decision.remaining == count);
    let mut wait = Box::pin(limiter.wait("k", 5, None));
    tokio::select! {
        decision = &mut wait => panic!("{decision:?}"),
        reserved = until("the tokens are reserved", async || remain(0).await) => reserved?,
    }
    // It takes its answer in.
    assert!(futures_util::poll!(&mut wait).is_pending());
    std::thread::scope(|scope| drop(scope.spawn(|| drop(wait))));
    until("they are back", async || remain(1).await).await
}
