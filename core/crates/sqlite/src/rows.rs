//! The rows of a store in SQL.
//!
//! All tables of the store share the table `rows`. SQLite reads a whole row of such a table to compare its key. So a large value is in
//! `large`, and its row has NULL.

use std::path::Path;

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_store::rows::{Buffer, NO_END, Range, Snapshot, Table, Visitor};
use rusqlite::{Connection, OptionalExtension, Row, params};

use crate::errors::from_sqlite;

pub(crate) const SCHEMA: &str = "
    CREATE TABLE rows (tbl INTEGER NOT NULL, key BLOB NOT NULL, value BLOB, PRIMARY KEY (tbl, key)) WITHOUT ROWID;
    CREATE TABLE large (tbl INTEGER NOT NULL, key BLOB NOT NULL, value BLOB NOT NULL, UNIQUE (tbl, key));";

/// The most bytes of a key and a value that stay in a page of `rows`.
const SMALL: usize = 900;

const GET: &str = "SELECT value FROM rows WHERE tbl = ?1 AND key = ?2";
const SCAN: &str = "SELECT value, key FROM rows WHERE tbl = ?1 AND key >= ?2 AND key < ?3 ORDER BY key";
const SCAN_BACK: &str =
    "SELECT value, key FROM rows WHERE tbl = ?1 AND key >= ?2 AND key < ?3 ORDER BY key DESC";
const COUNT: &str = "SELECT count(*) FROM rows WHERE tbl = ?1 AND key >= ?2 AND key < ?3";
const PUT_SMALL: &str =
    "INSERT INTO rows VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET value = ?3 WHERE value NOT NULL";
const DELETE_SMALL: &str = "DELETE FROM rows WHERE tbl = ?1 AND key = ?2 AND value NOT NULL";
const PUT: &str = "INSERT OR REPLACE INTO rows VALUES (?1, ?2, ?3)";
const DELETE: &str = "DELETE FROM rows WHERE tbl = ?1 AND key = ?2";
const GET_LARGE: &str = "SELECT value FROM large WHERE tbl = ?1 AND key = ?2";
const PUT_LARGE: &str = "INSERT OR REPLACE INTO large VALUES (?1, ?2, ?3)";
const DELETE_LARGE: &str = "DELETE FROM large WHERE tbl = ?1 AND key = ?2";

/// The rows as an open transaction sees them.
pub(crate) struct Rows<'a> {
    pub(crate) sql: &'a Connection,
    pub(crate) path: &'a Path,
}

impl Rows<'_> {
    /// The value of a row whose first column has it, unless it is large.
    fn value(&self, table: i64, key: &[u8], row: &Row<'_>) -> rusqlite::Result<Bytes> {
        if let Some(small) = row.get_ref(0)?.as_blob_or_null()? {
            return Ok(Bytes::copy_from_slice(small));
        }
        let large: Vec<u8> =
            self.sql.prepare_cached(GET_LARGE)?.query_row(params![table, key], |row| row.get(0))?;
        Ok(large.into())
    }

    fn visit_range(&self, table: i64, range: Range<'_>, visit: Visitor<'_>) -> rusqlite::Result<()> {
        let mut statement = self.sql.prepare_cached(if range.is_reversed { SCAN_BACK } else { SCAN })?;
        let mut rows = statement.query(params![table, range.from, range.end.unwrap_or(NO_END)])?;
        while let Some(row) = rows.next()? {
            let key = row.get_ref(1)?.as_blob()?;
            if !visit(key, &self.value(table, key, row)?) {
                break;
            }
        }
        Ok(())
    }

    pub(crate) fn write(&self, buffer: &Buffer) -> rusqlite::Result<()> {
        let mut put_small = self.sql.prepare_cached(PUT_SMALL)?;
        let mut delete_small = self.sql.prepare_cached(DELETE_SMALL)?;
        let run =
            |text: &str, values: &[&dyn rusqlite::ToSql]| self.sql.prepare_cached(text)?.execute(values);
        for (table, key, value) in buffer.writes() {
            let table = table.0 as i64;
            // The statements for small values change nothing if the row has a large one.
            match value.map(|value| &value[..]) {
                Some(value) if key.len() + value.len() > SMALL => {
                    run(PUT, params![table, key, None::<&[u8]>])?;
                    run(PUT_LARGE, params![table, key, value])?;
                }
                Some(value) if put_small.execute(params![table, key, value])? == 0 => {
                    run(PUT, params![table, key, value])?;
                    run(DELETE_LARGE, params![table, key])?;
                }
                None if delete_small.execute(params![table, key])? == 0
                    && run(DELETE, params![table, key])? > 0 =>
                {
                    run(DELETE_LARGE, params![table, key])?;
                }
                _ => {}
            }
        }
        Ok(())
    }
}

impl Snapshot for Rows<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        let table = table.0 as i64;
        let read = || {
            let mut statement = self.sql.prepare_cached(GET)?;
            // The inner result is an error if a large value is missing, which must not look like a missing row.
            statement
                .query_row(params![table, key], |row| Ok(self.value(table, key, row)))
                .optional()?
                .transpose()
        };
        read().map_err(|error| from_sqlite(self.path, error))
    }

    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        self.visit_range(table.0 as i64, range, visit).map_err(|error| from_sqlite(self.path, error))
    }

    fn count(&self, table: Table, range: Range<'_>) -> Result<usize> {
        let bounds = params![table.0 as i64, range.from, range.end.unwrap_or(NO_END)];
        let count =
            self.sql.prepare_cached(COUNT).and_then(|mut count| count.query_row(bounds, |row| row.get(0)));
        count.map(|count: i64| count as usize).map_err(|error| from_sqlite(self.path, error))
    }
}
