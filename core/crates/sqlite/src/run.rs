//! The run of a file: a number that rises when the file may lack commits that a client has seen.

use ponos_base::time;
use rusqlite::{Connection, OptionalExtension, Result, params};

/// `unflushed_boot` names the boot of the machine in which commits went without a flush.
pub(crate) const SCHEMA: &str = "
    CREATE TABLE state (run INTEGER NOT NULL, inode INTEGER NOT NULL, unflushed_boot TEXT);
    INSERT INTO state VALUES (0, 0, NULL);";

#[derive(Clone, PartialEq)]
struct State {
    run: i64,
    inode: i64,
    unflushed_boot: Option<String>,
}

/// The facts that only the first client of a file judges.
pub(crate) struct Origin {
    /// A copy has another one.
    pub(crate) inode: u64,
    /// Whether the lock file is new, or knows of later commits. Then the file may be an older copy of itself.
    pub(crate) is_restored: bool,
}

/// Notes a client that opens the file, and returns the run.
pub(crate) fn join(sql: &Connection, origin: Option<Origin>, boot: String, flushes: bool) -> Result<u64> {
    let read = |row: &rusqlite::Row<'_>| {
        Ok(State { run: row.get(0)?, inode: row.get(1)?, unflushed_boot: row.get(2)? })
    };
    let Some(before) = sql.query_row("SELECT run, inode, unflushed_boot FROM state", [], read).optional()?
    else {
        begin_after_loss(sql, 0)?;
        return join(sql, origin, boot, flushes);
    };
    let mut state = before.clone();
    if let Some(origin) = origin {
        let has_restarted = state.unflushed_boot.take_if(|earlier| *earlier != boot).is_some();
        state.inode = origin.inode as i64;
        state.run += i64::from(has_restarted || origin.is_restored || state.inode != before.inode);
    }
    if !flushes {
        state.unflushed_boot.get_or_insert(boot);
    }
    if state != before {
        let values = params![state.run, state.inode, state.unflushed_boot];
        sql.execute("UPDATE state SET run = ?1, inode = ?2, unflushed_boot = ?3", values)?;
    }
    Ok(state.run as u64)
}

/// The stored run, which is 0 if the tables were emptied, and the number of the last commit.
pub(crate) fn stored(sql: &Connection) -> Result<(u64, i64)> {
    let question =
        "SELECT coalesce((SELECT run FROM state), 0), coalesce((SELECT max(number) FROM commits), 0)";
    sql.prepare_cached(question)?.query_row([], |row| Ok((row.get::<_, i64>(0)? as u64, row.get(1)?)))
}

/// Begins a run on tables that were restored or emptied in place. Those do not show which runs other clients know, so it is the time.
pub(crate) fn begin_after_loss(sql: &Connection, known: u64) -> Result<u64> {
    let run = time::wall_ms().max(known + 1);
    if sql.execute("UPDATE state SET run = ?1", [run as i64])? == 0 {
        sql.execute("INSERT OR REPLACE INTO state (rowid, run, inode) VALUES (1, ?1, 0)", [run as i64])?;
    }
    Ok(run)
}
