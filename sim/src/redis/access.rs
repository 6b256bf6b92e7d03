//! Users and their rights: commands, keys and channels.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use bytes::Bytes;
use foldhash::fast::FixedState;

use super::table::{self, Command};

/// A user.
#[derive(Clone, Debug, Default)]
pub(crate) struct User {
    enabled: bool,
    /// Whether any password will do.
    open: bool,
    passwords: BTreeSet<String>,
    commands: HashSet<&'static str, FixedState>,
    keys: Vec<Bytes>,
    channels: Vec<Bytes>,
}

/// What a user lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Lacks {
    Command(&'static str),
    Key(Bytes),
    Channel(Bytes),
}

/// All users by their names.
#[derive(Clone, Debug)]
pub(crate) struct Users(BTreeMap<String, User>);

impl Default for Users {
    fn default() -> Self {
        let mut users = Self(BTreeMap::new());
        for rule in ["on", "nopass", "~*", "&*", "+@all"] {
            users.change("default", rule).expect("a rule that exists");
        }
        users
    }
}

impl Users {
    pub(crate) fn get(&self, name: &str) -> Option<&User> {
        self.0.get(name)
    }

    pub(crate) fn remove(&mut self, name: &str) -> bool {
        self.0.remove(name).is_some()
    }

    /// Whether somebody may log in as this user with this password.
    pub(crate) fn admits(&self, name: &str, password: &str) -> bool {
        let user = self.get(name).filter(|user| user.enabled);
        user.is_some_and(|user| user.open || user.passwords.contains(password))
    }

    /// Whether who connects is the default user without logging in.
    pub(crate) fn open(&self) -> bool {
        self.get("default").is_some_and(|user| user.enabled && user.open)
    }

    /// Changes a user, who is made if there is none, by one of the server's rules.
    pub(crate) fn change(&mut self, name: &str, rule: &str) -> Result<(), String> {
        let user = self.0.entry(name.to_owned()).or_default();
        match rule {
            "on" => user.enabled = true,
            "off" => user.enabled = false,
            "nopass" => user.open = true,
            "resetpass" => {
                user.open = false;
                user.passwords.clear();
            }
            "resetkeys" => user.keys.clear(),
            "resetchannels" => user.channels.clear(),
            "reset" => *user = User::default(),
            "allkeys" => user.keys.push(Bytes::from("*")),
            "allchannels" => user.channels.push(Bytes::from("*")),
            "allcommands" => user.allow("@all", true)?,
            "nocommands" => user.allow("@all", false)?,
            _ => match rule.split_at_checked(1) {
                Some((">", password)) => {
                    user.open = false;
                    user.passwords.insert(password.to_owned());
                }
                Some(("~", pattern)) => user.keys.push(Bytes::copy_from_slice(pattern.as_bytes())),
                Some(("&", pattern)) => user.channels.push(Bytes::copy_from_slice(pattern.as_bytes())),
                Some(("+", name)) => user.allow(name, true)?,
                Some(("-", name)) => user.allow(name, false)?,
                _ => return Err("Syntax error".into()),
            },
        }
        Ok(())
    }
}

impl User {
    fn allow(&mut self, name: &str, allowed: bool) -> Result<(), String> {
        let name = name.to_ascii_lowercase();
        let meant = |command: &Command| {
            let container = command.name.split('|').next();
            let category = name.starts_with('@') && command.categories.split(' ').any(|word| word == name);
            name == "@all" || category || command.name == name || container == Some(&*name)
        };
        let mut found = false;
        for command in table::all().filter(|command| meant(command)) {
            found = true;
            if allowed {
                self.commands.insert(command.name);
            } else {
                self.commands.remove(command.name);
            }
        }
        // A command that is not simulated cannot be called anyway.
        if found || !name.starts_with('@') {
            Ok(())
        } else {
            Err("Unknown command or category name in ACL".into())
        }
    }

    /// What it lacks for a call, if anything.
    pub(crate) fn lacks(&self, command: &'static Command, words: &[Bytes]) -> Option<Lacks> {
        if !self.commands.contains(command.name) && !command.is(table::flag::NO_AUTH) {
            return Some(Lacks::Command(command.name));
        }
        let foreign = |key: &&Bytes| !self.keys.iter().any(|pattern| matches(pattern, key));
        if let Some(key) = command.keys(words).iter().find(foreign) {
            return Some(Lacks::Key(key.clone()));
        }
        let channels = match command.name {
            "publish" | "spublish" => &words[1..2],
            "subscribe" | "ssubscribe" => &words[1..],
            _ => &[],
        };
        let foreign = |name: &&Bytes| !self.channels.iter().any(|pattern| matches(pattern, name));
        channels.iter().find(foreign).map(|channel| Lacks::Channel(channel.clone()))
    }
}

/// Whether a text is of a pattern with `*` and `?`; in time that grows with both lengths only.
pub(crate) fn matches(pattern: &[u8], text: &[u8]) -> bool {
    if pattern == b"*" {
        return true;
    }
    let (mut at, mut place) = (0, 0);
    let mut star: Option<(usize, usize)> = None;
    while place < text.len() {
        match pattern.get(at) {
            Some(b'*') => {
                star = Some((at, place));
                at += 1;
            }
            Some(letter) if *letter == b'?' || *letter == text[place] => {
                at += 1;
                place += 1;
            }
            _ => {
                let Some((from, taken)) = star else { return false };
                star = Some((from, taken + 1));
                (at, place) = (from + 1, taken + 1);
            }
        }
    }
    pattern[at..].iter().all(|letter| *letter == b'*')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_as_shells_have_them() {
        for (pattern, text, fits) in [
            ("ponos:*", "ponos:{a}:m:a:h", true),
            ("ponos:*", "pono", false),
            ("*", "", true),
            ("a*b?c", "axxbyc", true),
            ("a*b?c", "axxbyyc", false),
            ("*?*?*?*x", "aaaaaaaaaaaaaaaaaaaaaaaaaaaa", false),
        ] {
            assert_eq!(matches(pattern.as_bytes(), text.as_bytes()), fits, "{pattern} {text}");
        }
    }

    #[test]
    fn rights_are_given_and_taken_in_order() {
        let mut users = Users::default();
        for rule in ["on", ">secret", "~a:*", "&a:*", "+@all", "-@dangerous", "-hdel"] {
            users.change("u", rule).expect("a rule");
        }
        let user = users.get("u").expect("a user");
        let lacks = |words: &[&str]| {
            let words: Vec<Bytes> =
                words.iter().map(|word| Bytes::copy_from_slice(word.as_bytes())).collect();
            user.lacks(table::find(&words).expect("a command"), &words)
        };
        assert_eq!(lacks(&["HGET", "a:1", "x"]), None);
        assert_eq!(lacks(&["HDEL", "a:1", "x"]), Some(Lacks::Command("hdel")));
        assert_eq!(lacks(&["CONFIG", "GET", "x"]), Some(Lacks::Command("config|get")));
        assert_eq!(lacks(&["HGET", "b", "x"]), Some(Lacks::Key("b".into())));
        assert_eq!(lacks(&["PUBLISH", "b", "x"]), Some(Lacks::Channel("b".into())));
        assert!(users.admits("u", "secret") && !users.admits("u", "") && users.admits("default", "any"));
    }
}
