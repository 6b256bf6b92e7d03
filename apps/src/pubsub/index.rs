//! Values by filter. Finding those of a topic does not get slower with more filters, except for globs.

use bytes::Bytes;
use foldhash::HashMap;
use smallvec::SmallVec;

use super::filter::{Filter, glob, levels};

pub(super) type Matches<'a, T> = SmallVec<[&'a T; 4]>;

#[derive(Default)]
pub(super) struct Index<T> {
    trie: Node<T>,
    exact: HashMap<Bytes, T>,
    globs: HashMap<Bytes, T>,
}

#[derive(Default)]
struct Node<T> {
    value: Option<T>,
    children: HashMap<Box<[u8]>, Self>,
}

impl<T: Default> Index<T> {
    /// Changes the value of a filter. It is removed if `change` returns false.
    pub(super) fn update(&mut self, filter: &Filter, change: impl FnOnce(&mut T) -> bool) {
        let (table, key) = match filter {
            Filter::Topics(pattern) => return self.trie.update(levels(pattern.as_bytes()), change),
            Filter::Exact(topic) => (&mut self.exact, topic),
            Filter::Glob(pattern) => (&mut self.globs, pattern),
        };
        if !change(table.entry(key.clone()).or_default()) {
            table.remove(key);
        }
    }

    /// The values of all filters that match.
    pub(super) fn find(&self, topic: &[u8]) -> Matches<'_, T> {
        let mut found = Matches::new();
        found.extend(self.exact.get(topic));
        self.trie.find(levels(topic), &mut found);
        found.extend(self.globs.iter().filter(|(pattern, _)| glob(pattern, topic)).map(|(_, value)| value));
        found
    }
}

impl<T: Default> Node<T> {
    fn update<'a>(&mut self, mut path: impl Iterator<Item = &'a [u8]>, change: impl FnOnce(&mut T) -> bool) {
        let Some(level) = path.next() else {
            let mut value = self.value.take().unwrap_or_default();
            return self.value = change(&mut value).then_some(value);
        };
        let child = self.children.entry(level.into()).or_default();
        child.update(path, change);
        if child.value.is_none() && child.children.is_empty() {
            self.children.remove(level);
        }
    }

    fn find<'a, 'b>(&'a self, mut topic: impl Iterator<Item = &'b [u8]> + Clone, found: &mut Matches<'a, T>) {
        let Some(level) = topic.next() else { return found.extend(&self.value) };
        found.extend(self.children.get(&b">"[..]).and_then(|rest| rest.value.as_ref()));
        // A raw topic may have a level that looks like a wildcard.
        let literal = self.children.get(level).filter(|_| !matches!(level, b"*" | b">"));
        for child in literal.into_iter().chain(self.children.get(&b"*"[..])) {
            child.find(topic.clone(), found);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_finds_each_filter_that_matches_once_and_frees_what_is_removed(
            patterns in prop::collection::btree_set("([ab*]\\.){0,2}[ab*>]", 0..20),
            topic in "[ab*>](\\.[ab*>]){0,3}",
        ) {
            let forms = |text: String| [Filter::Exact(text.clone().into()), Filter::Glob(text.clone().into()), Filter::Topics(text)];
            let (filters, mut index) = (patterns.into_iter().flat_map(forms).collect::<Vec<_>>(), Index::default());
            for (number, filter) in filters.iter().enumerate() {
                index.update(filter, |value| { *value = number; true });
            }
            let mut found: Vec<usize> = index.find(topic.as_bytes()).into_iter().copied().collect();
            found.sort_unstable();
            let wanted = (0..filters.len()).filter(|number| filters[*number].matches(topic.as_bytes()));
            prop_assert_eq!(found, wanted.collect::<Vec<_>>());
            filters.iter().for_each(|filter| index.update(filter, |_| false));
            prop_assert!(index.trie.children.is_empty() && index.exact.is_empty() && index.globs.is_empty());
        }
    }
}
