//! Applications on the ring of Ponos: a rate [`Limiter`] and [`PubSub`]. They use only its public API, so they also show how to build your own.
//!
//! ```
//! # #[tokio::main]
//! # async fn main() -> ponos::Result<()> {
//! use std::time::Duration;
//!
//! use ponos_apps::{Limit, Limiter, LimiterOptions, PubSub, Received};
//!
//! let ring = ponos::ring::Ring::join("ring://127.0.0.1:0").await?;
//! let logins = Limiter::new(&ring, "logins", &[Limit::new(5, Duration::from_secs(60))], LimiterOptions::default())?;
//! assert_eq!(logins.take("ann", 1).await?.remaining, 4);
//!
//! let news = PubSub::open(&ring, "news").await?;
//! let users = news.subscribe("users.*").await?;
//! news.publish("users.login", "ann").await?;
//! assert!(matches!(users.next().await?, Some(Received::Message(message)) if message.payload == "ann"));
//! # Ok(())
//! # }
//! ```

mod error;
mod limiter;
mod pubsub;
mod rt;

pub use limiter::gcra::{Decision, Limit};
pub use limiter::{Limiter, LimiterOptions, WhenDown, install, take_all};
pub use pubsub::{Filter, Message, PubSub, Received, Sent, SubscribeOptions, Subscription};
