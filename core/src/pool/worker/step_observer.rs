//! Lets tracing see the steps of a handler in Rust. The other languages run their steps themselves.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;

/// Begins to observe one try of the step with this name.
pub(crate) type StepObserver = fn(&str) -> Box<dyn ObservedStep>;

/// One try of a step. It is dropped without its end if the try is.
pub(crate) trait ObservedStep: Send {
    /// Runs a part of its function.
    fn enter(&mut self, part: &mut dyn FnMut());

    fn end(&mut self, error: Option<String>);
}

pub(crate) async fn observe<T>(
    mut observed: Option<Box<dyn ObservedStep>>,
    mut step: Pin<&mut impl Future<Output = T>>,
    error_of: impl FnOnce(&T) -> Option<String>,
) -> T {
    let Some(observed) = &mut observed else { return step.await };
    let outcome = poll_fn(|context| {
        let mut polled = Poll::Pending;
        observed.enter(&mut || polled = step.as_mut().poll(context));
        polled
    })
    .await;
    observed.end(error_of(&outcome));
    outcome
}
