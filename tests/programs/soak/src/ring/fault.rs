//! What goes wrong with peers, one thing at a time.

use std::time::Duration;

use ponos_test_support::{Chance, pause};

use super::peers::{PEERS, Peers};

/// One thing that goes wrong, with the number of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It is killed, and comes back with nothing.
    Kill(usize),
    /// It leaves, and comes back.
    Leave(usize),
    /// All leave one after the other, and come back, as when a new version of a program is rolled out.
    Roll,
    /// It stands still.
    Pause(usize),
    /// It is cut off, with the next one or alone.
    Split(usize, bool),
    /// It hears nothing, and is heard.
    Deafen(usize),
    /// Little reaches it, and late.
    Slow(usize),
    /// A fifth of the packets to it are lost.
    Loss(usize),
}

impl Fault {
    /// Rolls one.
    pub const fn roll(dice: &mut Chance) -> Self {
        let peer = dice.below(PEERS as u64) as usize;
        match dice.below(22) {
            0..=4 => Self::Kill(peer),
            5..=7 => Self::Leave(peer),
            8 => Self::Roll,
            9..=11 => Self::Pause(peer),
            12..=15 => Self::Split(peer, dice.percent(70)),
            16 | 17 => Self::Deafen(peer),
            18 | 19 => Self::Slow(peer),
            _ => Self::Loss(peer),
        }
    }

    /// How long it may last, in seconds. The longest pauses reach the time after which a member is replaced.
    #[must_use]
    pub const fn lasts(self) -> (u64, u64) {
        if matches!(self, Self::Pause(_)) { (1, 30) } else { (1, 12) }
    }

    /// Has it happen, and ends it after a while.
    ///
    /// # Errors
    /// What the ring does not stand.
    pub async fn happen(self, peers: &mut Peers, lasts: Duration) -> Result<(), String> {
        match self {
            Self::Kill(peer) => peers.replace(peer, false).await?,
            Self::Leave(peer) => peers.replace(peer, true).await?,
            Self::Roll => {
                for peer in 0..PEERS {
                    peers.replace(peer, true).await?;
                    peers.healed().await?;
                }
            }
            Self::Pause(peer) => {
                let process = peers.process(peer).ok_or("a peer has ended")?;
                pause(process, true);
                tokio::time::sleep(lasts).await;
                pause(process, false);
            }
            Self::Split(peer, with_next) => {
                let cut = [peer, (peer + 1) % PEERS];
                let cut = &cut[..1 + usize::from(with_next)];
                cut.iter().for_each(|peer| peers.port(*peer).split(true));
                tokio::time::sleep(lasts).await;
                cut.iter().for_each(|peer| peers.port(*peer).split(false));
            }
            Self::Deafen(peer) => {
                peers.port(peer).deafen();
                tokio::time::sleep(lasts).await;
                peers.port(peer).free();
            }
            Self::Slow(peer) => {
                peers.port(peer).slow();
                tokio::time::sleep(lasts).await;
                peers.port(peer).free();
            }
            Self::Loss(peer) => {
                peers.port(peer).lose(true);
                tokio::time::sleep(lasts).await;
                peers.port(peer).lose(false);
            }
        }
        Ok(())
    }
}
