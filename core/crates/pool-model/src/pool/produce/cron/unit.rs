//! The range of each field of a cron expression, and the names of its values.

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const WEEKDAYS: [&str; 7] = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];

/// What a field counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Second,
    Minute,
    Hour,
    Day,
    Month,
    Weekday,
}

impl Unit {
    /// What errors call it.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Second => "second",
            Self::Minute => "minute",
            Self::Hour => "hour",
            Self::Day => "day",
            Self::Month => "month",
            Self::Weekday => "weekday",
        }
    }

    /// Its lowest and its highest number.
    pub(super) const fn bounds(self) -> (i64, i64) {
        match self {
            Self::Second | Self::Minute => (0, 59),
            Self::Hour => (0, 23),
            Self::Day => (1, 31),
            Self::Month => (1, 12),
            Self::Weekday => (0, 7),
        }
    }

    /// After how many numbers it begins again.
    pub(super) const fn round(self) -> i64 {
        match (self, self.bounds()) {
            (Self::Weekday, _) => 7, // Sunday has two numbers
            (_, (lowest, highest)) => highest - lowest + 1,
        }
    }

    /// Reads a number, or a name in lower case of which three letters are enough; or says what was expected.
    pub(super) fn number(self, text: &str) -> Result<i64, String> {
        let (names, others): (&[&str], _) = match self {
            Self::Day => (&[], ", or a form such as L, LW or 15W"),
            Self::Month => (&MONTHS, ", or a name such as JAN"),
            Self::Weekday => (&WEEKDAYS, ", a name such as MON, or a form such as FRI#2 or 5L"),
            _ => (&[], ""),
        };
        let (lowest, highest) = self.bounds();
        let named = (lowest..).zip(names).find(|(_, name)| text.len() >= 3 && name.starts_with(text));
        let number = named.map(|(number, _)| number).or_else(|| text.parse::<u32>().ok().map(i64::from));
        number
            .filter(|number| (lowest..=highest).contains(number))
            .ok_or_else(|| format!("expected {lowest} to {highest}{others}"))
    }
}
