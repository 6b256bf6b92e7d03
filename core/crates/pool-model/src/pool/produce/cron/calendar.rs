//! Dates of the Gregorian calendar, counted in days.

/// A day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Date {
    /// Days since 1 January 1970.
    pub(super) number: i64,
    year: i64,
    pub(super) month: i64,
    pub(super) day: i64,
}

const fn is_leap(year: i64) -> bool {
    year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)
}

const fn days_of(year: i64) -> i64 {
    if is_leap(year) { 366 } else { 365 }
}

const fn days_in(year: i64, month: i64) -> i64 {
    match month {
        2 if is_leap(year) => 29,
        2 => 28,
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

impl Date {
    /// The day of this number.
    pub(super) const fn of(number: i64) -> Self {
        /// Days in 400 years, after which the calendar repeats itself.
        const ERA: i64 = 146_097;
        let (mut year, mut left) = (1970 + 400 * number.div_euclid(ERA), number.rem_euclid(ERA));
        while left >= days_of(year) {
            left -= days_of(year);
            year += 1;
        }
        let mut month = 1;
        while left >= days_in(year, month) {
            left -= days_in(year, month);
            month += 1;
        }
        Self { number, year, month, day: left + 1 }
    }

    /// The day after it.
    pub(super) const fn next(&self) -> Self {
        let Self { number, year, month, day } = *self;
        let (year, month, day) = match () {
            () if !self.is_last() => (year, month, day + 1),
            () if month < 12 => (year, month + 1, 1),
            () => (year + 1, 1, 1),
        };
        Self { number: number + 1, year, month, day }
    }

    /// Whether it is the last of its month.
    pub(super) const fn is_last(&self) -> bool {
        self.day == self.days_in_month()
    }

    /// How many days its month has.
    pub(super) const fn days_in_month(&self) -> i64 {
        days_in(self.year, self.month)
    }

    /// The day from Monday to Friday in its month that is nearest to `day`; none if the month has no such `day`.
    pub(super) const fn nearest_workday(&self, day: i64) -> Option<i64> {
        let last = self.days_in_month();
        match (self.weekday() + day - self.day).rem_euclid(7) {
            _ if day > last => None,
            6 if day == 1 => Some(3),
            6 => Some(day - 1),
            0 if day == last => Some(day - 2),
            0 => Some(day + 1),
            _ => Some(day),
        }
    }

    /// 0 for Sunday.
    pub(super) const fn weekday(&self) -> i64 {
        (self.number + 4).rem_euclid(7)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_has_the_same_date_whichever_way_one_comes_to_it() {
        let mut date = Date::of(-800_000);
        while date.number < 400_000 {
            date = date.next();
            if date.number % 97 == 0 || date.day == 1 {
                assert_eq!(date, Date::of(date.number));
            }
        }
    }

    #[test]
    fn known_days() {
        let days = [
            (0, 1970, 1, 1, 4),
            (11_016, 2000, 2, 29, 2),
            (20_806, 2026, 12, 19, 6),
            (47_541, 2100, 3, 1, 1),
        ];
        for (number, year, month, day, weekday) in days {
            let date = Date::of(number);
            assert_eq!((date.year, date.month, date.day, date.weekday()), (year, month, day, weekday));
        }
    }
}
