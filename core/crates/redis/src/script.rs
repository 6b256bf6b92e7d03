//! The scripts: what is done at the server, in one step each.

use std::sync::{LazyLock, OnceLock};

use ponos_model::error::Error;

use super::answers;
use super::args::Args;
use super::constants::LINE_MARKER;
use crate::fence::Fence;
use crate::library::Library;

/// A script, as it is for single servers and for the nodes of a cluster.
pub(super) struct Script {
    plain: Text,
    sharded: OnceLock<Text>,
    pub(super) effect: Effect,
    /// The end of the name of the function that does the same, if the [library](crate::library) has one.
    pub(super) function: Option<&'static str>,
}

/// The text of a script, with the name that the server knows it by.
struct Text {
    text: String,
    sha: String,
}

/// What a command does to the server's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    None,
    /// It only reads, but with `confirm=replica` its answer waits until replicas have what it has seen.
    DurableRead,
    /// It writes what may be lost, such as a heartbeat.
    Volatile,
    /// With `confirm=replica` its answer waits for replicas.
    Durable,
}

/// What a call has to know of the server that it is sent to.
#[derive(Clone, Copy, Default)]
pub(super) struct Target<'a> {
    /// The script gets it as `server_run`.
    pub(super) run: u64,
    /// In a cluster, a key of the slot that never exists. With it among its keys, a script is refused as a whole while the slot
    /// moves. Without it, the script would stop half way, at the first key that it creates.
    pub(super) guard: Option<&'a [u8]>,
    /// For a write that must not be applied after its retry.
    pub(super) fence: Option<&'a Fence>,
    /// The library, if the call is to use that.
    pub(super) library: Option<&'a Library>,
}

/// The most keys and arguments of one command. ElastiCache Serverless takes 3,999, and a script has a few of its own.
pub(super) const MOST_WORDS: usize = 3_990;

/// What a server does with a script while it is full. What it refuses to run it has not begun: that is why all scripts
/// say which they are.
#[derive(Clone, Copy)]
enum When {
    /// It refuses to run it.
    HasMemory,
    /// It runs it all the same: most of all what makes room again.
    Always,
}

/// Each script with its file. `make generate` writes those from the sources in `lua/`.
macro_rules! scripts {
    ($($(#[$doc:meta])* $name:ident = $when:ident $effect:ident, $file:literal $(or $function:literal)?;)*) => {
        $($(#[$doc])* pub(super) static $name: LazyLock<Script> =
            LazyLock::new(|| {
                let text = include_str!(concat!("../generated/", $file));
                Script::new(When::$when, Effect::$effect, text, [$($function)?].first().copied())
            });)*

        /// All scripts by their names.
        pub(super) fn all() -> Vec<(&'static str, String)> {
            vec![$((stringify!($name), $name.plain.text.clone())),*]
        }
    };
}

scripts! {
    /// Says what the server lacks.
    PROBE = Always None, "probe.lua";
    /// Gives a barrier something to wait for.
    MARKER = Always Volatile, "marker.lua";
    /// Shuts out the late writes of the caller.
    RAISE_FENCE = Always Durable, "raise_fence.lua";
    /// Applies writes.
    WRITE = HasMemory Durable, "map.write.lua";
    /// Applies writes that only take something away.
    FREE = Always Durable, "map.write.lua";
    /// Sets keys, whatever they hold.
    SET = HasMemory Durable, "map.set.lua";
    /// Reads any number of fields.
    FIELDS = Always None, "map.fields.lua";
    /// Gives a map that has lost changes a new generation.
    RENEW = Always Volatile, "map.renew.lua";
    /// Removes a map.
    DESTROY = Always Durable, "map.destroy.lua";
    /// Appends events.
    APPEND = HasMemory Durable, "stream.append.lua";
    /// Publishes what has conditions, ids or delays.
    PUBLISH = HasMemory Durable, "stream.commit_publish.lua";
    /// Appends delayed events.
    RELEASE = Always Volatile, "stream.release.lua";
    /// Looks where streams are.
    HEARTBEAT = Always Volatile, "stream.heartbeat.lua";
    /// Looks for a time.
    SINCE = Always None, "stream.since.lua";
    /// Takes an event out.
    REMOVE = Always Durable, "stream.remove.lua";
    /// Removes a stream.
    DESTROY_STREAM = Always Durable, "stream.destroy.lua";
    /// Removes groups that a destroyed stream has left.
    SWEEP = Always Durable, "stream.group.sweep.lua";
    /// Removes a group.
    DELETE_GROUP = Always Durable, "stream.group.delete.lua";
    /// Changes a group from outside.
    EDIT_GROUP = Always Durable, "stream.group.edit.lua";
    /// Trims all events.
    PURGE = Always Durable, "stream.purge.lua";
    /// Gives consumers the counts that the server has lost.
    RESTORE_LEASES = Always Volatile, "stream.group.restore_leases.lua";
    /// Says what the log of a stream holds.
    MEASURE = Always None, "stream.measure.lua";
    /// Does one step of the migration of a stream from format 1.
    MIGRATE = HasMemory Durable, "stream.migrate.lua";
    /// Becomes a member of a group.
    JOIN = Always Durable, "stream.group.join.lua";
    /// Undoes that.
    LEAVE = Always Volatile, "stream.group.leave.lua";
    /// Changes parts of a group.
    GROUP = Always Durable, "stream.group.commit.lua";
    /// Applies commands to a pool, of which some add data.
    GROW_POOL = HasMemory Durable, "pool.apply.lua" or "_grow";
    /// Applies other commands to a pool.
    APPLY_POOL = Always Durable, "pool.apply.lua" or "_apply";
    /// Renews the lease of a worker.
    RENEW_LEASE = Always Volatile, "pool.renew.lua";
    /// Looks for lost keys of a pool.
    MEND_POOL = Always Volatile, "pool.mend.lua";
    /// Shuts clients of format 2 out of a pool.
    FENCE_POOL = Always Durable, "pool.fence.lua";
    /// Hides slots of format 2 from their clients.
    FREEZE_SLOTS = Always Durable, "pool.freeze.lua";
    /// Removes a pool.
    DESTROY_POOL = Always Durable, "pool.destroy.lua";
    /// Stores the settings of a map, or destroys it at its deadline.
    MAINTAIN_MAP = Always Durable, "map.maintain.lua";
    /// The same for a stream, which it also trims.
    MAINTAIN_STREAM = Always Durable, "stream.maintain.lua";
    /// Removes and adds alarms.
    EDIT_ALARMS = Always Durable, "edit_alarms.lua";
    /// Takes alarms that are due.
    TAKE_ALARMS = Always Volatile, "take_alarms.lua";
    /// Stores a page of an import.
    STAGE_IMPORT = HasMemory Durable, "stage_import.lua";
    /// Makes an import visible.
    COMMIT_IMPORT = Always Durable, "commit_import.lua";
    /// Does several things to objects of a scope: each part is a function with keys and arguments of its own.
    STEP = HasMemory Durable, "step.lua";
}

impl Script {
    fn new(when: When, effect: Effect, text: &str, function: Option<&'static str>) -> Self {
        let flags = match when {
            // Such a script also runs while the server refuses writes.
            _ if effect == Effect::None => " flags=no-writes",
            When::HasMemory => "",
            When::Always => " flags=allow-oom",
        };
        // The flags replace a comment, so the server counts lines as the file does.
        let (_, code) = text.split_once('\n').unwrap_or_default();
        Self { plain: Text::new(format!("#!lua{flags}\n{code}")), sharded: OnceLock::new(), effect, function }
    }

    /// Adds the source file and line to an error that names a line of this script, or of the library that was called in its place.
    pub(super) fn locate(&self, error: Error, library: Option<&Library>) -> Error {
        let line = answers::refusal(&error).and_then(answers::Refusal::script_line);
        let text = library.map_or(&self.plain.text, |library| &library.text);
        match line.and_then(|line| source_of(text, line)) {
            Some(source) => error.with_note(&format!("in lua/{source}")),
            None => error,
        }
    }

    /// The whole call of it, for a server that knows it or for one that does not.
    pub(super) fn command(&self, known: bool, target: Target<'_>, keys: &[Vec<u8>], args: &Args) -> Vec<u8> {
        let (mut run_digits, mut epoch_digits) = (itoa::Buffer::new(), itoa::Buffer::new());
        let run = run_digits.format(target.run).as_bytes();
        let fence_key = target.fence.map_or(&[][..], |fence| &fence.key);
        let epoch = epoch_digits.format(target.fence.map_or(0, signed_epoch)).as_bytes();
        let for_prelude = [fence_key, epoch, run];
        if keys.len() + args.len() <= MOST_WORDS {
            return self.call(known, target, keys, args, &for_prelude);
        }
        // A server allows keys that are not declared, if they are in the slot of the others.
        let (declared, others) = keys.split_at(keys.len().min(MOST_WORDS));
        let mut packed = Args::default();
        packed.push_list(others.iter().map(Vec::as_slice));
        packed.push_list(args.iter().chain(for_prelude));
        self.call(known, target, declared, &packed, &[b"packed"])
    }

    fn call(
        &self,
        known: bool,
        target: Target<'_>,
        keys: &[Vec<u8>],
        args: &Args,
        last: &[&[u8]],
    ) -> Vec<u8> {
        let sharded = || self.sharded.get_or_init(|| Text::new(for_cluster(&self.plain.text)));
        let Text { text, sha } = if target.guard.is_some() { sharded() } else { &self.plain };
        let function =
            target.library.zip(self.function).map(|(library, end)| format!("{}{end}", library.name));
        let (name, script) = match &function {
            Some(function) => ("FCALL", function),
            None if known => ("EVALSHA", sha),
            None => ("EVAL", text),
        };
        let count = keys.len() + usize::from(target.guard.is_some());
        let mut command = Args::command(3 + count + args.len() + last.len(), args);
        command.push(name);
        command.push(script);
        command.push_number(count);
        keys.iter().map(Vec::as_slice).chain(target.guard).for_each(|key| command.push(key));
        command.append(args);
        last.iter().for_each(|word| command.push(word));
        command.into_bytes()
    }
}

/// The library that stands in for the scripts of pools.
pub(super) fn library(is_cluster: bool) -> &'static Library {
    const SOURCE: &str = include_str!("../generated/pool.forms.library.lua");
    static PLAIN: LazyLock<Library> = LazyLock::new(|| Library::new(SOURCE));
    static SHARDED: LazyLock<Library> = LazyLock::new(|| Library::new(&for_cluster(SOURCE)));
    if is_cluster { &SHARDED } else { &PLAIN }
}

/// In a cluster a script drops the guard from its keys, and uses the channels of its shard.
fn for_cluster(text: &str) -> String {
    const START_OF_PRELUDE: &str = "local server_run = ";
    text.replacen(START_OF_PRELUDE, &format!("table.remove(KEYS) {START_OF_PRELUDE}"), 1)
        .replace("'PUBLISH'", "'SPUBLISH'")
        .replace("'NUMSUB'", "'SHARDNUMSUB'")
}

fn source_of(text: &str, line: usize) -> Option<String> {
    let earlier_lines: Vec<_> = text.lines().take(line.checked_sub(1)?).collect();
    earlier_lines.iter().rev().enumerate().find_map(|(distance, line)| {
        let (path, first_line) = line.strip_prefix(LINE_MARKER)?.split_once(':')?;
        Some(format!("{path}:{}", first_line.parse::<usize>().ok()? + distance))
    })
}

/// The sign tells `lua/prelude.lua` whether to raise the fence. One more argument would cost each call half a microsecond.
const fn signed_epoch(fence: &Fence) -> i64 {
    let epoch = fence.epoch.cast_signed();
    if fence.must_rise { -epoch } else { epoch }
}

impl Text {
    fn new(text: String) -> Self {
        Self { sha: redis::Script::new(&text).get_hash().to_owned(), text }
    }
}

/// Whether the server does not know the script: it is new, was restarted, or has forgotten its scripts or functions.
pub(super) fn unknown(error: &Error) -> bool {
    answers::refusal(error).is_some_and(answers::Refusal::lacks_code)
}
