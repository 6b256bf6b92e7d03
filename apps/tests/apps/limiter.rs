//! The rate limiter.

use std::time::{Duration, Instant};

use futures_util::future::join_all;
use ponos::ring::{Mode, Ring};
use ponos::{ErrorKind, Result};
use ponos_apps::{Limit, Limiter, LimiterOptions, WhenDown, take_all};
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
    for (limiter, wanted) in [(allow, 50), (local, 10)] {
        assert_eq!(allowed(&limiter, [1; 50].into_iter()).await, wanted);
        assert!(limiter.take("1", 1).await?.degraded);
        assert_eq!(limiter.take("1", 31).await.unwrap_err().kind(), ErrorKind::Invalid);
        assert_eq!(limiter.reset("1").await.unwrap_err().kind(), ErrorKind::Quorum);
    }
    Ok(())
}
