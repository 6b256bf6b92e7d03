//! A trace follows a task and an event, with the SDK of OpenTelemetry.

use std::sync::mpsc::Receiver;
use std::time::Duration;

use opentelemetry::global;
use opentelemetry::trace::{SpanId, SpanKind, Status};
use opentelemetry_sdk::error::OTelSdkResult;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::{SdkTracerProvider, SpanData, SpanExporter};
use ponos::pool::{BatchOptions, Handlers, Job, TaskOptions};
use ponos::stream::{Message, PublishOptions};
use ponos::{Item, Ponos, Result, otel};
use ponos_test_support::ran_in_own_process;

#[derive(Debug)]
struct Exporter(std::sync::mpsc::SyncSender<SpanData>);

impl SpanExporter for Exporter {
    async fn export(&self, spans: Vec<SpanData>) -> OTelSdkResult {
        spans.into_iter().for_each(|span| drop(self.0.send(span)));
        Ok(())
    }
}

const GIVEN: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
const GIVEN_SPAN: &str = "b7ad6b7169203331";

/// Sets the global provider, so each test needs a process of its own.
fn export() -> Receiver<SpanData> {
    let (sender, exported) = std::sync::mpsc::sync_channel(100);
    global::set_tracer_provider(SdkTracerProvider::builder().with_simple_exporter(Exporter(sender)).build());
    global::set_text_map_propagator(TraceContextPropagator::new());
    exported
}

fn attribute(span: &SpanData, name: &str) -> Option<String> {
    span.attributes.iter().find(|each| each.key.as_str() == name).map(|each| each.value.to_string())
}

fn links(span: &SpanData) -> Vec<String> {
    span.links.iter().map(|link| link.span_context.span_id().to_string()).collect()
}

#[tokio::test]
async fn each_span_is_the_child_of_the_one_that_has_sent_its_work() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let client = Ponos::open("memory://traces").await?;
    let (pool, stream) = (client.pool("mails").await?, client.stream("sent").await?);
    let (mut reader, to) = (stream.reader().await?, stream.clone());
    let handler = move |_: Job| {
        let (to, mut options) = (to.clone(), PublishOptions::default());
        otel::send("sent", async move |headers| {
            options.headers = headers;
            to.publish_with("mail", "", options).await.map(drop)
        })
    };
    let _worker = pool.work(otel::instrument(&pool, Handlers::new().on("send", handler))).await?;
    let enqueue = |headers| {
        let mut options = TaskOptions::default();
        options.headers = headers;
        pool.enqueue_with("send", "", options)
    };
    otel::send("mails", enqueue).await?.result().await?;
    let Some(Ok(Item::Event(event))) = reader.next().await else { panic!("no event") };
    assert!(otel::process(&stream, &event, async { Err::<(), _>("refused") }).await.is_err());
    let (spans, mut parent): (Vec<_>, _) = (exported.try_iter().collect(), SpanId::INVALID);
    for name in ["send mails", "process mails", "send sent", "process sent"] {
        let span = spans.iter().find(|span| span.name == name).expect(name);
        assert_eq!(
            (span.parent_span_id, span.status == Status::error("refused")),
            (parent, name == "process sent")
        );
        parent = span.span_context.span_id();
    }
    Ok(())
}

#[tokio::test]
async fn tasks_keep_the_context_that_their_caller_gave() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let pool = Ponos::open("memory://").await?.pool("mails").await?;
    let add = |options| pool.enqueue_many("send", ["a", "b"], BatchOptions::default().task(options));
    let given = TaskOptions::default().header("traceparent", GIVEN);
    let batch = otel::enqueue(&pool, "send", 2, given, add).await?;
    let sent = exported.try_recv().expect("a span");
    assert_eq!(sent.span_kind, SpanKind::Client);
    assert_eq!(links(&sent), [GIVEN_SPAN]);
    assert_eq!(attribute(&sent, "messaging.batch.message_count").as_deref(), Some("2"));
    assert_eq!(batch.tasks[1].headers().await?, [("traceparent".to_owned(), GIVEN.into())]);
    Ok(())
}

#[tokio::test]
async fn each_event_of_a_batch_keeps_a_valid_context_or_gets_that_of_the_span() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let stream = Ponos::open("memory://").await?.stream("orders").await?;
    let sink = stream.sink("billing").await?;
    let message = |context: &'static str| {
        let mut message = Message::new("placed", "");
        message.options.headers.push(("traceparent".to_owned(), context.into()));
        message
    };
    let messages = vec![message(GIVEN), message("broken")];
    otel::send_batch(&stream, messages, |messages| stream.publish_batch(messages)).await?;
    let sent = exported.try_recv().expect("a span");
    assert_eq!(sent.span_kind, SpanKind::Producer);
    assert_eq!(links(&sent), [GIVEN_SPAN]);
    assert_eq!(attribute(&sent, "messaging.batch.message_count").as_deref(), Some("2"));
    for parent in [GIVEN_SPAN.to_owned(), sent.span_context.span_id().to_string()] {
        let Some(Ok(Item::Event(event))) = sink.next().await else { panic!("no event") };
        otel::process_delivery(&stream, &event, event.ack()).await?;
        let processed = exported.try_recv().expect("a span");
        assert_eq!(processed.parent_span_id.to_string(), parent);
        assert_eq!(links(&processed), [parent]);
        assert_eq!(attribute(&processed, "messaging.consumer.group.name").as_deref(), Some("billing"));
        assert_eq!(attribute(&processed, "error.type"), None);
    }
    Ok(())
}

#[tokio::test]
async fn a_refused_publish_has_the_kind_of_its_error() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let stream = Ponos::open("memory://").await?.stream("orders").await?;
    let publish = |options| stream.publish_with("no topic", "", options);
    assert!(otel::send_with(&stream, PublishOptions::default(), publish).await.is_err());
    let sent = exported.try_recv().expect("a span");
    assert_eq!(attribute(&sent, "error.type").as_deref(), Some("invalid"));
    assert_eq!(attribute(&sent, "messaging.batch.message_count"), None);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_handler_has_an_error_type_unless_its_task_is_suspended() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let pool = Ponos::open("memory://").await?.pool("mails").await?;
    let handler = async |job: Job| match job.payload() {
        b"fails" => Err("refused".to_owned()),
        b"panics" => panic!("on purpose"),
        b"hangs" => std::future::pending().await,
        _ => job.sleep("nap", Duration::from_secs(3_600)).await.map_err(|error| error.to_string()),
    };
    let _worker = pool.work(otel::instrument(&pool, Handlers::new().on("send", handler))).await?;
    let cases =
        [("fails", Some("_OTHER")), ("panics", Some("panic")), ("hangs", Some("canceled")), ("sleeps", None)];
    for (payload, error_type) in cases {
        let mut options = TaskOptions::default().retries(0);
        options.time_limit = (payload == "hangs").then_some(Duration::from_millis(50));
        pool.enqueue_with("send", payload, options).await?;
        let span = exported.recv_timeout(Duration::from_secs(60)).expect(payload);
        assert_eq!(attribute(&span, "error.type").as_deref(), error_type, "{payload}");
        assert_eq!(span.status == Status::Unset, error_type.is_none(), "{payload}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_has_a_span_and_a_task_that_is_given_up_has_failed() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let exported = export();
    let pool = Ponos::open("memory://").await?.pool("mails").await?;
    let handler = async |job: Job| {
        job.once("reserve", async { Ok::<_, ponos::Error>("".into()) }).await?;
        drop(job.once_retried("charge", 0, || async { Err("declined") }).await);
        Ok::<_, ponos::Error>(ponos::pool::Done::GiveUp("no stock".into()))
    };
    let _worker = pool.work(otel::instrument(&pool, Handlers::new().on("send", handler))).await?;
    pool.enqueue("send", "").await?;
    let [reserve, charge, process] =
        [(); 3].map(|()| exported.recv_timeout(Duration::from_secs(60)).expect("a span"));
    assert_eq!((&*reserve.name, &reserve.status), ("step reserve", &Status::Unset));
    assert_eq!(
        (charge.parent_span_id, charge.status),
        (process.span_context.span_id(), Status::error("declined"))
    );
    assert_eq!(attribute(&process, "error.type").as_deref(), Some("task_failed"));
    Ok(())
}
