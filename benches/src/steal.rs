//! Steal time: how long a virtual machine had work and its host ran something else. Rates of programs that wait for each other fall
//! with it, so each result says how much there was.

use crate::sample::Sample;

/// The program and the measurement under which it is kept, in per cent of the time of all cores.
pub const STEAL: (&str, &str) = ("machine", "steal");

/// What Linux has counted since it started.
#[derive(Debug)]
pub struct Ticks {
    all: u64,
    stolen: u64,
}

impl Ticks {
    /// `None` on other systems.
    #[must_use]
    pub fn now() -> Option<Self> {
        let stat = std::fs::read_to_string("/proc/stat").ok()?;
        // The eighth number is steal time; those after it are part of the first ones.
        let numbers = stat.split_whitespace().skip(1).take(8).map(|number| number.parse().ok());
        let numbers: Vec<u64> = numbers.collect::<Option<_>>()?;
        Some(Self { all: numbers.iter().sum(), stolen: *numbers.get(7)? })
    }

    /// The share of steal time since then.
    #[must_use]
    pub fn since(self) -> Option<Sample> {
        let now = Self::now()?;
        let share = (now.stolen - self.stolen) as f64 / (now.all - self.all).max(1) as f64;
        Some(Sample { count: Some(100.0 * share), ..Sample::new(STEAL.1, &[]) })
    }
}
