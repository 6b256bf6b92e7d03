//! Test tiers, and those of this run.

/// From the quickest to the slowest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tier {
    /// `make test`.
    Test,
    /// `make ci`.
    Ci,
    /// `make ci-long`.
    Long,
    /// `make test-full`, which also repeats the others.
    Full,
}

impl Tier {
    const fn name(self) -> &'static str {
        match self {
            Self::Test => "test",
            Self::Ci => "ci",
            Self::Long => "long",
            Self::Full => "full",
        }
    }

    /// Whether `PONOS_TIER` selects it. Without that variable, all tiers but the full one run.
    #[must_use]
    pub fn is_selected(self) -> bool {
        match std::env::var("PONOS_TIER").unwrap_or_default().as_str() {
            "" => self != Self::Full,
            named => named.split(',').any(|name| name == self.name() || name == Self::Full.name()),
        }
    }
}
