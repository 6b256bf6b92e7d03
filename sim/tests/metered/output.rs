//! A reader's text equals the result of the task, from every cursor.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use futures_util::future::join_all;
use ponos::pool::{Done, Handlers, Job, KindOptions, OutputItem, ResumeOptions, Task, TaskOptions};
use ponos::{Bytes, Error, ErrorKind, Result};
use ponos_model::hash::mix;
use ponos_sim::fault::{Fault, Which};
use ponos_sim::run::stage;
use tokio::time::sleep;

use super::{Fleet, REDIS, ms, open};

/// A model that gives another answer each time, and sometimes fails in the middle of one.
#[derive(Clone, Default)]
struct Model(Arc<AtomicU64>);

impl Model {
    async fn answer(&self, job: &Job) -> Result<Bytes> {
        let call = self.0.fetch_add(1, Ordering::Relaxed);
        let mut text = String::new();
        for word in 0..12 {
            sleep(ms(20 + mix(call) % 200)).await;
            if mix(call + 1_000 * word).is_multiple_of(60) {
                return Err(Error::unavailable("the stream broke"));
            }
            let chunk = format!("{call}.{word} ");
            job.output(&chunk)?;
            text += &chunk;
        }
        Ok(text.into())
    }

    /// Writes inside and outside of steps, around a suspension.
    async fn agent(&self, job: &Job) -> Result<Bytes> {
        let mut text = Vec::new();
        for round in 0..3 {
            let heading = format!("[{round}] ");
            job.output(&heading)?;
            text.extend(heading.bytes());
            text.extend(job.step(&format!("answer {round}"), || self.answer(job)).await?);
            job.output("| ")?;
            text.extend(b"| ");
            job.sleep(&format!("pause {round}"), ms(round * 4_000)).await?;
        }
        Ok(text.into())
    }

    fn handlers(&self) -> Handlers {
        let retries = KindOptions::default().retries(100).backoff(ms(50), ms(500));
        let mut handlers = Handlers::new();
        for (kind, options) in
            [("plain", retries.clone()), ("durable", retries.clone()), ("workflow", retries.workflow())]
        {
            let model = self.clone();
            let handler = move |job: Job| {
                let model = model.clone();
                async move { if kind == "plain" { model.answer(&job).await } else { model.agent(&job).await } }
            };
            handlers = handlers.on(kind, handler).defaults(kind, options);
        }
        handlers
    }
}

#[derive(Clone, Default)]
struct Reader {
    chunks: Vec<String>,
    cursor: String,
    discards: usize,
}

impl Reader {
    fn take(&mut self, item: OutputItem) {
        if item.is_discard {
            assert!(item.index < self.chunks.len());
            self.chunks.truncate(item.index);
            self.discards += 1;
        } else {
            assert_eq!(item.index, self.chunks.len());
            self.chunks.push(item.text);
        }
        self.cursor = item.cursor;
    }

    /// Reads to the end. Returns each state that it has had.
    async fn follow(&mut self, task: &Task) -> Vec<Self> {
        let mut states = vec![self.clone()];
        loop {
            let items = match task.next_output(&self.cursor).await {
                Err(error) if error.is_outage() => continue,
                items => items.unwrap(),
            };
            if items.is_empty() {
                return states;
            }
            for item in items {
                self.take(item);
                states.push(self.clone());
            }
        }
    }
}

/// Returns how many discards the live readers have got.
fn read_through(seed: u64, url: &str, parts: usize, faults: &[(u64, Fault)], kills: u64) -> usize {
    stage(seed, 12, faults, async |net| {
        let (_client, pool) = open(&net, 0, url, parts).await;
        let mut tasks = Vec::new();
        for number in 0..12 {
            let kind = ["plain", "durable", "workflow"][number % 3];
            let options = TaskOptions::default().delay(ms(1_000 + 700 * number as u64));
            tasks.push(pool.enqueue_with(kind, "", options).await.unwrap());
        }
        let mut fleet = Fleet { url: url.to_owned(), ..Fleet::new(&net, parts, Model::default().handlers()) };
        fleet.start(3).await;
        let reading = join_all(tasks.iter().map(async |task| Reader::default().follow(task).await));
        let killing = async {
            for _ in 0..kills {
                sleep(ms(3_000 + mix(seed) % 2_000)).await;
                fleet.kill_and_replace().await;
            }
        };
        let (read, ()) = tokio::join!(reading, killing);
        // A failover may have lost the end that a reader has seen.
        sleep(ms(120_000)).await;
        for (task, states) in tasks.iter().zip(&read) {
            let result = task.result().await.unwrap();
            for state in states {
                let mut reader = state.clone();
                reader.follow(task).await;
                assert_eq!(reader.chunks.concat(), result, "seed {seed}, from {:?}", state.cursor);
            }
            assert!(task.output().await.unwrap().iter().all(|item| !item.is_discard));
        }
        read.iter().map(|states| states.last().unwrap().discards).sum()
    })
}

#[test]
fn with_a_crash_at_each_checkpoint() {
    assert!(
        (0..3)
            .map(|seed| read_through(seed, &format!("memory://output-{seed}?crash=always"), 1, &[], 0))
            .sum::<usize>()
            > 30
    );
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn with_kills_and_a_frozen_worker() {
    let frozen = [(2_500, Fault::Silence(3, Which::All, 9_000))];
    assert!(
        (0..6).map(|seed| read_through(seed, REDIS, 1 + seed as usize % 2 * 3, &frozen, 3)).sum::<usize>()
            > 30
    );
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn with_failovers_that_lose_the_last_writes() {
    let lose =
        |seed: u64| [3_000, 6_000, 9_000, 14_000].map(|at| (at + mix(seed + at) % 900, Fault::Restart(350)));
    assert!((0..12).map(|seed| read_through(seed, REDIS, 1, &lose(seed), 0)).sum::<usize>() > 30);
}

/// The handler writes after 10 s, and the server loses that. It writes nothing more, and goes on after 20 s.
#[test]
fn neither_a_checkpoint_nor_the_end_is_stored_behind_a_lost_page() {
    async fn write(job: Job) -> Result<&'static str> {
        let slow = async {
            sleep(ms(10_000)).await;
            job.output("word")?;
            sleep(ms(10_000)).await;
            Ok::<_, Error>(Bytes::new())
        };
        if job.payload() == b"step" { job.once("step", slow).await } else { slow.await }.map(|_| "word")
    }
    stage(0, 2, &[(15_000, Fault::Restart(7_000))], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("write", write));
        fleet.start(1).await;
        let tasks =
            [pool.enqueue("write", "step").await.unwrap(), pool.enqueue("write", "plain").await.unwrap()];
        for task in tasks {
            task.result().await.unwrap();
            assert_eq!(task.output().await.unwrap().len(), 1);
        }
    });
}

#[test]
fn a_replay_is_silent_and_parallel_steps_discard_only_their_own_chunks() {
    async fn fan_out(job: Job, tries: Arc<AtomicU64>) -> Result<()> {
        job.output("run ")?;
        let stream = async |word: &'static str, fails: bool| {
            for _ in 0..3 {
                job.output(word)?;
                sleep(ms(150)).await;
            }
            if fails { Err(Error::unavailable("broken")) } else { Ok(Bytes::new()) }
        };
        let flaky = || stream("b", tries.fetch_add(1, Ordering::Relaxed) == 0);
        tokio::try_join!(job.step("a", || stream("a", false)), job.step("b", flaky))?;
        job.start("child", "child", "", TaskOptions::default().delay(ms(60_000))).await?;
        job.output("waiting ")?;
        job.publish("status", "waiting").await?;
        job.join_child("child", None, false).await?;
        job.publish("status", "done").await?;
        job.sleep("last", ms(60_000)).await
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let tries = Arc::new(AtomicU64::new(0));
        let handlers = Handlers::new()
            .on("fan", move |job| fan_out(job, tries.clone()))
            .on("child", async |_: Job| Ok::<_, Error>(()));
        let mut fleet = Fleet::new(&net, 1, handlers);
        fleet.start(1).await;
        let task = pool.enqueue("fan", "").await.unwrap();
        let mut reader = Reader::default();
        let states = reader.follow(&task).await;
        assert_eq!((reader.chunks[1..].concat(), reader.discards), ("aaabbbwaiting ".to_owned(), 1));
        assert!(states[1..].iter().all(|state| state.chunks[0] == reader.chunks[0]));
        assert_eq!(task.published("status", ms(0)).await.unwrap().unwrap(), "done");
    });
}

#[test]
fn the_bounds_are_errors_and_published_values_outlast_a_new_beginning() {
    async fn flood(job: Job) -> Result<Done> {
        if job.payload().is_empty() {
            job.publish("round", "first").await?;
            return Ok(Done::Again("second".into()));
        }
        let megabyte = "x".repeat((1 << 20) - 8);
        (0..4).try_for_each(|_| job.output(&megabyte))?;
        assert_eq!(job.output("x").unwrap_err().kind(), ErrorKind::Limited);
        assert_eq!(job.publish("large", vec![0; 64 << 10]).await.unwrap_err().kind(), ErrorKind::Limited);
        job.publish("other", "value").await.map(Done::from)
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("flood", flood));
        fleet.start(1).await;
        let task = pool.enqueue_with("flood", "", TaskOptions::default().retries(0)).await.unwrap();
        assert_eq!(task.published("other", ms(60_000)).await.unwrap().unwrap(), "value");
        task.result().await.unwrap();
        assert_eq!(task.output().await.unwrap().len(), 4);
        assert_eq!(task.published_names().await.unwrap(), ["other", "round"]);
    });
}

/// Each attempt streams outside of steps what its payload has for it, around two steps, and all but the last one fail.
#[test]
fn a_retry_that_says_something_else_outside_of_steps_replaces_the_earlier_text() {
    async fn say(job: Job) -> Result<String> {
        let payload = String::from_utf8_lossy(job.payload()).into_owned();
        let mut attempts = payload.split(';').skip(job.attempt() as usize - 1);
        let mut text = String::new();
        for (number, passage) in attempts.next().unwrap().split('|').enumerate() {
            for word in passage.split_inclusive(' ') {
                job.output(word)?;
                sleep(ms(120)).await;
            }
            let step = async { job.output("<step>").map(|()| Bytes::new()) };
            job.once(&number.to_string(), step).await?;
            text += &format!("{passage}<step>");
        }
        attempts.next().map_or(Ok(text), |_| Err(Error::unavailable("it fails")))
    }
    let passages = ["", "a ", "a b ", "a c d ", "b "];
    let attempts: Vec<_> =
        passages.iter().flat_map(|one| passages.map(|other| format!("{one}|{other}"))).collect();
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("say", say));
        fleet.start(1).await;
        let check = async |number: usize| {
            let attempt = |place: usize| attempts[place % attempts.len()].as_str();
            let payload = [attempt(number), attempt(number / 25), attempt(number * 7 + number / 25)];
            let payload = payload[..2 + number % 2].join(";");
            let task = pool.enqueue("say", payload.clone()).await.unwrap();
            let mut reader = Reader::default();
            reader.follow(&task).await;
            assert_eq!(reader.chunks.concat(), task.result().await.unwrap(), "{payload}");
        };
        join_all((0..attempts.len().pow(2)).map(check)).await;
    });
}

#[test]
fn a_loop_that_goes_on_at_a_remembered_value_keeps_its_earlier_rounds() {
    async fn count(job: Job) -> Result<()> {
        job.output(&format!("[attempt {}]", job.attempt()))?;
        let first = job.recall("next").map_or(0, |next| next[0]);
        for round in first..4 {
            job.output(&round.to_string())?;
            if (round, job.attempt()) == (2, 1) {
                return Err(Error::unavailable("it fails"));
            }
            job.remember("next", vec![round + 1]).await?;
        }
        Ok(())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("count", count));
        fleet.start(1).await;
        let mut reader = Reader::default();
        reader.follow(&pool.enqueue("count", "").await.unwrap()).await;
        assert_eq!(reader.chunks.concat(), "[attempt 1]01[attempt 2]23");
    });
}

#[test]
fn so_does_such_a_loop_inside_a_step() {
    async fn export(job: Job, has_failed: Arc<AtomicU64>) -> Result<()> {
        let pages = || async {
            for page in job.recall("next").map_or(0, |next| next[0])..4 {
                job.output(&page.to_string())?;
                if page == 2 && has_failed.fetch_add(1, Ordering::Relaxed) == 0 {
                    return Err(Error::unavailable("it fails"));
                }
                job.remember("next", vec![page + 1]).await?;
            }
            Ok(Bytes::new())
        };
        job.step("export", pages).await.map(drop)
    }
    for url in [REDIS, "memory://export?crash=always"] {
        stage(0, 2, &[], async |net| {
            let (_client, pool) = open(&net, 0, url, 1).await;
            let has_failed = Arc::new(AtomicU64::new(0));
            let handlers = Handlers::new().on("export", move |job| export(job, has_failed.clone()));
            let mut fleet = Fleet { url: url.to_owned(), ..Fleet::new(&net, 1, handlers) };
            fleet.start(1).await;
            let mut reader = Reader::default();
            reader.follow(&pool.enqueue("export", "").await.unwrap()).await;
            assert_eq!(reader.chunks.concat(), "0123", "{url}");
        });
    }
}

#[test]
fn a_step_that_an_operator_has_forgotten_writes_at_its_old_place() {
    async fn edit(job: Job) -> Result<Done> {
        let draft = async { job.output("draft ").map(|()| Bytes::new()) };
        job.once("draft", draft).await?;
        job.output("| ")?;
        let review = async { job.output(&String::from_utf8_lossy(job.payload())).map(|()| Bytes::new()) };
        job.once("review", review).await?;
        Ok(Done::GiveUp("refused".to_owned()))
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("edit", edit));
        fleet.start(1).await;
        for review in ["review", ""] {
            let task = pool.enqueue("edit", review).await.unwrap();
            task.result().await.unwrap_err();
            task.resume_with(None, ResumeOptions::default().forget("draft")).await.unwrap();
            task.result().await.unwrap_err();
            let texts: Vec<_> = task.output().await.unwrap().into_iter().map(|item| item.text).collect();
            assert_eq!(texts.concat(), format!("draft | {review}"));
        }
    });
}

#[test]
fn chunks_that_a_step_hands_to_another_branch_stay_and_are_not_doubled() {
    async fn chat(job: Job) -> Result<()> {
        let (sender, mut tokens) = tokio::sync::mpsc::unbounded_channel();
        let stream = async move {
            for token in ["a", "b", "\n"] {
                sender.send(token).unwrap();
                sleep(ms(150)).await;
            }
            Ok::<_, Error>(Bytes::new())
        };
        let forward = async {
            while let Some(token) = tokens.recv().await {
                job.output(token)?;
            }
            Ok(())
        };
        let parallel = async {
            job.sleep("moment", ms(50)).await?;
            job.output("!")
        };
        tokio::try_join!(biased; job.once("answer", stream), forward, parallel)?;
        job.output("\n")?;
        job.sleep("pause", ms(60_000)).await?;
        job.output("\n")
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let handlers = Handlers::new().on("chat", chat).defaults("chat", KindOptions::default().workflow());
        let mut fleet = Fleet::new(&net, 1, handlers);
        fleet.start(1).await;
        let mut reader = Reader::default();
        reader.follow(&pool.enqueue("chat", "").await.unwrap()).await;
        assert_eq!((reader.chunks.concat(), reader.discards), ("a!b\n\n\n".to_owned(), 0));
    });
}

#[test]
fn a_published_value_is_that_of_the_last_run_or_of_its_later_step() {
    async fn order(job: Job) -> Result<()> {
        job.publish("status", "open").await?;
        job.publish("stage", "begun").await?;
        job.once("pack", async { job.publish("stage", "packed").await.map(|()| Bytes::new()) }).await?;
        if job.attempt() == 1 {
            job.publish("status", "failed").await?;
            return Err(Error::unavailable("it fails"));
        }
        match job.payload() {
            b"step" => job
                .once("ship", async {
                    sleep(ms(60_000)).await;
                    Ok::<_, Error>(Bytes::new())
                })
                .await
                .map(drop),
            b"wait" => job.wait("go", None).await.map(drop),
            _ => Ok(()),
        }
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("order", order));
        fleet.start(1).await;
        for next in ["step", "wait", "end"] {
            let task = pool.enqueue("order", next).await.unwrap();
            sleep(ms(20_000)).await;
            let value = async |name| task.published(name, ms(0)).await.unwrap().unwrap();
            assert_eq!([value("status").await, value("stage").await], ["open", "packed"], "{next}");
        }
    });
}
