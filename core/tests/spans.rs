//! Traces show what a program waits for. By itself, because what is noted holds for the whole process.

use std::fmt::Debug;
use std::sync::{Arc, Mutex};

use ponos::Ponos;
use ponos::pool::{Handlers, Job};
use ponos_test_support::{ran_in_own_process, soon};
use tracing::field::{Field, Visit};
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Metadata, Subscriber};

/// Notes the spans of Ponos, as text, and which of them are entered.
#[derive(Clone, Default)]
struct Notes(Arc<Mutex<Vec<String>>>, Arc<Mutex<Vec<Id>>>);

impl Notes {
    /// The span that would be the parent of a new one.
    fn current(&self) -> String {
        let id = self.1.lock().expect("no panic").last().expect("a span").into_u64();
        self.0.lock().expect("no panic")[id as usize - 1].clone()
    }
}

struct Text(String);

impl Visit for Text {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.0 += &format!(" {field}={value:?}");
    }
}

impl Subscriber for Notes {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.is_span() && metadata.target().starts_with("ponos")
    }

    fn new_span(&self, span: &Attributes<'_>) -> Id {
        let mut text = Text(span.metadata().name().to_owned());
        span.record(&mut text);
        let mut notes = self.0.lock().expect("no panic");
        notes.push(text.0);
        Id::from_u64(notes.len() as u64)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn event(&self, _: &Event<'_>) {}
    fn enter(&self, id: &Id) {
        self.1.lock().expect("no panic").push(id.clone());
    }
    fn exit(&self, _: &Id) {
        self.1.lock().expect("no panic").pop();
    }
}

#[test]
fn calls_and_handlers_have_a_span_with_their_operation_and_their_object() {
    if ran_in_own_process() {
        return;
    }
    let notes = Notes::default();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
    tracing::subscriber::with_default(notes.clone(), || {
        runtime.block_on(async {
            let client = Ponos::open("memory://spans").await.expect("it opens");
            client.map("prices").await.expect("it opens").set("btc", "1").await.expect("it is set");
            client
                .stream("orders")
                .await
                .expect("it opens")
                .publish("new", "1")
                .await
                .expect("it is published");
            handlers_run_inside_a_span(&client, &notes).await.expect("no call fails");
        });
    });
    let notes = notes.0.lock().expect("no panic").clone();
    for expected in [("map.set", "prices"), ("stream.publish", "orders")] {
        let wanted = format!("ponos operation={:?} object={:?}", expected.0, expected.1);
        assert!(notes.contains(&wanted), "{wanted} is not in {notes:?}");
    }
}

async fn handlers_run_inside_a_span(client: &Ponos, notes: &Notes) -> ponos::Result<()> {
    let (notes, (parents, mut parent)) = (notes.clone(), tokio::sync::mpsc::channel(2));
    let note = move || std::future::ready(parents.try_send(notes.current()));
    let (orders, for_event) = (client.stream("served").await?, note.clone());
    let _serving = orders.serve("billing", move |_, _| for_event()).await?;
    orders.publish("new", "1").await?;
    let wanted = r#"ponos operation="stream.serve" object="billing""#;
    assert_eq!(soon("the event", parent.recv()).await.as_deref(), Some(wanted));
    let mails = client.pool("mails").await?;
    let _worker = mails.work(Handlers::new().on("send", move |_: Job| note())).await?;
    mails.enqueue("send", "").await?;
    let wanted = r#"ponos operation="pool.work" object="mails""#;
    assert_eq!(soon("the task", parent.recv()).await.as_deref(), Some(wanted));
    Ok(())
}
