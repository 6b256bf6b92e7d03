//! Samples of a pool's or a group's numbers over the last day, for charts. There are at most 160, in about two kilobytes.

use bytes::Bytes;

/// The time between two samples of the last hour, in milliseconds.
pub const PERIOD: u64 = 60_000;

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;

/// The time between two older samples.
const COARSE_PERIOD: u64 = 15 * PERIOD;

/// Some numbers at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The moment, in whole seconds but as milliseconds since 1970.
    pub at: u64,
    /// The numbers. A later release may add some.
    pub values: Vec<u64>,
}

impl Sample {
    /// One of its numbers; 0 if the release that has taken it lacked that.
    #[must_use]
    pub fn value(&self, index: usize) -> u64 {
        self.values.get(index).copied().unwrap_or(0)
    }
}

/// Samples, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Samples(pub Vec<Sample>);

impl Samples {
    /// Whether the next sample is to be taken.
    #[must_use]
    pub fn is_due(&self, now: u64) -> bool {
        self.0.last().is_none_or(|last| last.at.abs_diff(now) >= PERIOD)
    }

    /// Adds a sample, and thins the older ones out. Nothing is stored while nothing changes, so `quiet_until` says until when the
    /// last sample is known to have held.
    pub fn add(&mut self, now: u64, values: Vec<u64>, quiet_until: u64) {
        let at = now / 1_000 * 1_000;
        // The clock may have gone back.
        self.0.retain(|sample| sample.at < at);
        let quiet_until = quiet_until / 1_000 * 1_000;
        if let Some(last) = self.0.last().filter(|last| (last.at + PERIOD..at).contains(&quiet_until)) {
            self.0.push(Sample { at: quiet_until, values: last.values.clone() });
        }
        self.0.push(Sample { at, values });
        self.thin_out(at);
    }

    fn thin_out(&mut self, now: u64) {
        // One sample before the day gives a chart its left end.
        let expired = self.0.partition_point(|sample| sample.at + DAY <= now);
        self.0.drain(..expired.saturating_sub(1));
        self.0.dedup_by(|later, earlier| {
            let period = if later.at + HOUR < now { COARSE_PERIOD } else { PERIOD };
            later.at < now && later.at / period == earlier.at / period
        });
    }

    /// For each sample its time in seconds, the number of its values, and those.
    #[must_use]
    pub fn encode(&self) -> Bytes {
        let mut out = Vec::new();
        for Sample { at, values } in &self.0 {
            let numbers = [at / 1_000, values.len() as u64].into_iter().chain(values.iter().copied());
            numbers.for_each(|number| write_number(number, &mut out));
        }
        out.into()
    }

    /// The samples up to the first one that is damaged.
    #[must_use]
    pub fn decode(mut bytes: &[u8]) -> Self {
        let next = || {
            let at = u64::from(u32::try_from(read_number(&mut bytes)?).ok()?) * 1_000;
            let count = read_number(&mut bytes)?;
            let values = (0..count).map(|_| read_number(&mut bytes)).collect::<Option<_>>()?;
            Some(Sample { at, values })
        };
        Self(std::iter::from_fn(next).collect())
    }
}

/// Seven bits a byte, lowest first. The eighth says that more follow.
fn write_number(mut number: u64, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn read_number(from: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..u64::BITS).step_by(7) {
        let byte = *from.split_off_first()?;
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_week_of_samples_leaves_each_minute_of_an_hour_and_each_quarter_of_a_day() {
        let mut samples = Samples::default();
        for minute in 0..7 * 24 * 60 {
            assert!(samples.is_due(minute * PERIOD));
            samples.add(minute * PERIOD, vec![minute, u64::MAX], 0);
        }
        let now = samples.0.last().unwrap().at;
        assert!(!samples.is_due(now + PERIOD - 1));
        assert_eq!(samples.0.iter().filter(|sample| sample.at + HOUR > now).count(), 60);
        assert!((150..=160).contains(&samples.0.len()), "{}", samples.0.len());
        assert!(samples.0[0].at + DAY <= now);
        assert!(samples.0.windows(2).all(|pair| pair[1].at - pair[0].at <= COARSE_PERIOD));
        assert_eq!(Samples::decode(&samples.encode()), samples);
    }

    #[test]
    fn a_quiet_time_stays_flat() {
        let mut samples = Samples::default();
        samples.add(0, vec![1], 0);
        samples.add(5 * HOUR, vec![900], 5 * HOUR - PERIOD);
        let seen: Vec<_> = samples.0.iter().map(|sample| (sample.at, sample.value(0))).collect();
        assert_eq!(seen, [(0, 1), (5 * HOUR - PERIOD, 1), (5 * HOUR, 900)]);
    }

    #[test]
    fn a_clock_that_goes_back_and_torn_bytes_cost_only_the_last_samples() {
        let mut samples = Samples::default();
        [1, 2, 60, 3].into_iter().for_each(|minute| samples.add(minute * PERIOD, vec![300], 0));
        assert_eq!(samples.0.len(), 3);
        let bytes = samples.encode();
        assert_eq!(Samples::decode(&bytes[..bytes.len() - 1]).0, samples.0[..2]);
    }
}
