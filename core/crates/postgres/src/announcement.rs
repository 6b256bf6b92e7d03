//! The text of a commit's notification, in hexadecimal numbers: the commit, its channels, a zero, and three for each hint.
//!
//! Release 0.3.0 takes all but the first for channels, so it polls for each hint.

use ponos_applier::announcement::{Announcement, Hint};
use ponos_store::notice::Channel;

/// A notification may have 8,000 bytes.
const MAX_NUMBERS: usize = 400;

/// The text for a commit, unless it concerns nobody.
pub(crate) fn write(commit: u64, announcement: &Announcement) -> Option<String> {
    let Announcement { is_for_all, channels, result_channels, hints } = announcement;
    let mut numbers: Vec<_> = channels.iter().chain(result_channels).map(|channel| channel.0).collect();
    if !hints.is_empty() {
        numbers.push(0);
        numbers.extend(hints.iter().flat_map(|hint| [hint.channel.0, hint.group.unwrap_or(0), hint.seq]));
    }
    let mut text = format!("{commit:x}");
    if *is_for_all || numbers.len() > MAX_NUMBERS {
        return Some(text + " *");
    }
    text.extend(numbers.iter().map(|number| format!(" {number:x}")));
    (!numbers.is_empty()).then_some(text)
}

/// The number of the commit in such a text, and whom it concerns.
pub(crate) fn read(text: &str) -> Option<(u64, Announcement)> {
    let mut words = text.split(' ').map(|word| u64::from_str_radix(word, 16).ok());
    let commit = words.next()??;
    let Some(numbers) = words.collect::<Option<Vec<_>>>() else {
        return Some((commit, Announcement { is_for_all: true, ..Announcement::default() }));
    };
    let mut lists = numbers.splitn(2, |number| *number == 0);
    let channels = lists.next()?.iter().copied().map(Channel).collect();
    let hint = |&[channel, group, seq]: &[u64; 3]| Hint {
        channel: Channel(channel),
        group: (group != 0).then_some(group),
        seq,
    };
    let hints = lists.next().unwrap_or_default().as_chunks().0.iter().map(hint).collect();
    Some((commit, Announcement { channels, hints, ..Announcement::default() }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn channels_and_hints_are_read_as_they_were_written() {
        let hints = [None, Some(9)].map(|group| Hint { channel: Channel(7), group, seq: 255 }).into();
        let announcement = Announcement { channels: [Channel(5)].into(), hints, ..Announcement::default() };
        assert_eq!(write(16, &announcement).unwrap(), "10 5 0 7 0 ff 7 9 ff");
        assert_eq!(read("10 5 0 7 0 ff 7 9 ff"), Some((16, announcement)));
    }
}
