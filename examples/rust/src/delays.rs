//! The long delays of each airport on a ring: counted by a command with state, and published.

use std::collections::BTreeMap;
use std::error::Error;

use ponos::Bytes;
use ponos::ring::{KeyState, Mode, Ring};
use ponos_apps::{PubSub, Received};
use serde::{Deserialize, Serialize};

use crate::flights::Flight;

/// Minutes from which a delay is counted.
const LONG_DELAY: i64 = 60;

type Board = BTreeMap<String, u64>;

/// The state of a key. A restarted peer repeats its last call, so the state has the last flight of each peer.
#[derive(Default, Serialize, Deserialize)]
struct Airport {
    count: u64,
    last: [usize; 4],
}

/// Counts a flight for its airport.
fn count(state: &mut KeyState, payload: &Bytes) -> serde_json::Result<String> {
    let mut airport: Airport =
        state.value().map(|kept| serde_json::from_slice(kept)).transpose()?.unwrap_or_default();
    let flight: usize = serde_json::from_slice(payload)?;
    let peer = flight % airport.last.len();
    if flight > airport.last[peer] {
        (airport.count, airport.last[peer]) = (airport.count + 1, flight);
        state.set(serde_json::to_vec(&airport)?);
    }
    Ok(airport.count.to_string())
}

pub(crate) fn define(ring: &Ring) -> ponos::Result<()> {
    ring.store("delays")?.define("count", Mode::Exact, count)
}

/// Counts a flight if its delay is long, and publishes the count.
pub(crate) async fn report(ring: &Ring, news: &PubSub, number: usize, flight: &Flight) -> ponos::Result<()> {
    if flight.delay >= LONG_DELAY {
        let count = ring.store("delays")?.apply("count", &flight.origin, number.to_string()).await?;
        news.publish(&format!("delays.{}", flight.origin), count).await?;
    }
    Ok(())
}

pub(crate) async fn stored(ring: &Ring) -> Result<Board, Box<dyn Error>> {
    let (mut entries, mut board) = (ring.store("delays")?.entries(), Board::new());
    while let Some((airport, found)) = entries.next().await? {
        board.insert(airport, serde_json::from_slice::<Airport>(&found.value.unwrap_or_default())?.count);
    }
    Ok(board)
}

/// Keeps a board of the delays until it is as wanted. It reads the store at the start, and after each gap.
pub(crate) async fn follow(ring: &Ring, news: &PubSub, wanted: Board) -> Result<(), Box<dyn Error>> {
    let events = news.subscribe("delays.*").await?;
    let mut board = stored(ring).await?;
    while board != wanted {
        match events.next().await?.ok_or("the subscription has ended")? {
            Received::Message(message) => {
                let airport = str::from_utf8(&message.topic)?.trim_start_matches("delays.");
                let count = board.entry(airport.to_owned()).or_default();
                *count = serde_json::from_slice::<u64>(&message.payload)?.max(*count); // publishers overtake each other
            }
            Received::Gap { .. } => board = stored(ring).await?,
        }
    }
    Ok(())
}

/// The board that the file gives.
pub(crate) fn of(flights: &[Flight]) -> Board {
    let mut board = Board::new();
    for flight in flights.iter().filter(|flight| flight.delay >= LONG_DELAY) {
        *board.entry(flight.origin.clone()).or_default() += 1;
    }
    board
}
