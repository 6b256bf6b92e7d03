//! A value arrives as it was given, or is refused when it is given.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use ponos::pool::{Handlers, Job, Resident, TaskOptions, TaskState};
use ponos::{Codec, Error, Json, Ponos, Result};
use ponos_test_support::Chance;
use serde::{Deserialize, Serialize};

use super::everywhere;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Page<T> {
    items: Vec<T>,
    next: Option<u64>,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Value {
    Nothing,
    Numbers(i64, u64, i128),
    Float(Option<f64>),
    Text { text: String, bytes: Vec<u8> },
    Times(BTreeSet<Duration>),
    Page(Page<Self>),
    ByNumber(BTreeMap<i64, Self>),
}

fn draw(chance: &mut Chance, depth: u32) -> Value {
    let bits = chance.next();
    let parts = 0..chance.below(4);
    match chance.below(if depth == 0 { 5 } else { 9 }) {
        0 => Value::Nothing,
        1 => Value::Numbers(bits.cast_signed(), bits, i128::from(bits) << 40),
        2 => Value::Float(Some(f64::from_bits(bits)).filter(|number| number.is_finite())),
        3 => Value::Text {
            text: parts.map(|_| *chance.pick(&["null", "\"", "\0", "é", "😀"])).collect(),
            bytes: bits.to_be_bytes().into(),
        },
        4 => Value::Times(parts.map(|_| Duration::from_nanos(chance.next())).collect()),
        5 | 6 => Value::Page(Page {
            items: parts.map(|_| draw(chance, depth - 1)).collect(),
            next: chance.percent(50).then_some(bits),
        }),
        _ => Value::ByNumber(parts.map(|_| (chance.next().cast_signed(), draw(chance, depth - 1))).collect()),
    }
}

async fn echo(job: Job) -> Result<Bytes> {
    let value: Value = Json::decode(job.payload()).inspect_err(|error| job.decline(error.message()))?;
    Json::encode(&value)
}

async fn follow(job: Job) -> Result<Bytes> {
    let before = job.results().await?.remove(0).expect("a result");
    let value: Value = Json::decode(&before)?;
    Json::encode(&value)
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn drawn_values_arrive_as_they_were_given() {
    let seed = std::env::var("PONOS_SEED").ok().and_then(|text| text.parse().ok()).unwrap_or(1);
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = client.pool("p").await?;
        let _worker = pool.work(Handlers::new().on("echo", echo).on("follow", follow)).await?;
        let mut chance = Chance::new(seed);
        for _ in 0..30 {
            let items = (0..20).map(|_| draw(&mut chance, 3)).collect();
            let given = Value::Page(Page { items, next: None });
            let first = pool.enqueue("echo", Json::encode(&given)?).await?;
            let second = pool.enqueue_with("follow", "", TaskOptions::default().after(&first)).await?;
            let arrived: Value = Json::decode(&second.result().await?)?;
            assert_eq!(arrived, given, "PONOS_SEED={seed}");
        }
        client.close().await;
        Ok(())
    })
    .await;
}

#[test]
fn a_number_that_json_lacks_is_refused_unless_its_type_reads_null() {
    for number in [f64::NAN, f64::INFINITY] {
        let page = Page { items: vec![BTreeMap::from([(1, (0, number))])], next: None };
        assert!(Json::encode(&page).is_err_and(|error| error.message().contains("json has no")));
        assert_eq!(Json::encode(&Some(number)).expect("as in 0.2.0"), "null");
    }
}

#[tokio::test]
async fn a_declined_task_is_not_done_by_what_its_handler_returns() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = client.pool("p").await?;
        let declines = async |job: Job| {
            job.decline("too new");
            Ok::<_, Error>("done")
        };
        let _worker = pool.work(Handlers::new().on("a", declines)).await?;
        let task = pool.enqueue_with("a", "", TaskOptions::default().retries(0)).await?;
        assert!(task.result().await.is_err_and(|error| error.message().contains("too new")));
        assert_eq!(task.info().await?.state, TaskState::Dead);
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_wait_may_be_endless() {
    async fn answer(mut resident: Resident) -> Result<()> {
        while let Some(mut turn) = resident.turn().await {
            turn.letters().for_each(|letter| turn.answer(&letter, "here"));
            resident.done(turn).await?;
        }
        Ok(())
    }
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = client.pool("p").await?;
        let _worker = pool.work(Handlers::new().on("echo", echo).resident("answer", answer)).await?;
        let task = pool.enqueue("echo", Json::encode(&Value::Nothing)?).await?;
        assert_eq!(task.result_within(Duration::MAX).await?, r#""Nothing""#);
        pool.dispatch("answer", "k", "").await?.started(Duration::MAX).await?;
        assert_eq!(pool.ask("k", "", Duration::MAX).await?, "here");
        client.close().await;
        Ok(())
    })
    .await;
}

/// The calls of Rust carry bytes, so only the codec could change a value.
#[test]
fn the_awkward_values_of_all_languages_pass_through_the_codec() -> Result<()> {
    let table: serde_json::Value = Json::decode(include_bytes!("../../../tests/spec/vectors/values.json"))?;
    let arrived: serde_json::Value = Json::decode(&Json::encode(&table)?)?;
    assert_eq!(arrived, table);
    assert_eq!(arrived["whole_numbers"][3], u64::MAX);
    assert_eq!(arrived["floats"][1], 0.1 + 0.2);
    Ok(())
}
