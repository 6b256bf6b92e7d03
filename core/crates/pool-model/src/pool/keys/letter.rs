//! The first letters of keys. Each is named after the function that builds its key. Different tables may use the same letter.

macro_rules! letters {
    ($($name:ident = $letter:literal;)*) => {
        $(pub(crate) const $name: u8 = $letter;)*

        /// All of them by name, for the scripts.
        pub(crate) const ALL: &[(&str, u8)] = &[$((stringify!($name), $name),)*];
    };
}

letters! {
    ALIAS = b'A';
    ARCHIVED = b'J';
    ASSIGNMENT = b'a';
    BODY = b'b';
    BUDGET = b'$';
    DEMAND = b'Z';
    FAILING = b'E';
    FOLLOWERS = b'f';
    GROUP_QUEUES = b'g';
    HEAD = b'j';
    HOLDS = b'h';
    IDLE = b'i';
    KEY_LIMIT = b'y';
    KIND_LIMIT = b'k';
    KIND_ROUTES = b'k';
    LEDGER = b'Q';
    MERGED = b'm';
    MERGED_ID = b'D';
    ON_DEAD = b'U';
    OWN_ID = b'N';
    PARTS = b'q';
    PAUSE = b'!';
    LOCATION = b'W';
    ROUTE_TABLE = b't';
    SERVED = b'K';
    SESSION = b'w';
    SHARED_RESULT = b'B';
    SHELF = b'e';
    SHELVED = b'F';
    SIGNALS = b's';
    TALLY = b'T';
    TENANT_LIMIT = b't';
    TIMED_HOLDS = b'~';
    TOKEN = b'O';
    TURNS = b't';
    UNIQUE = b'n';
    WINDOW = b'L';
    WORKER_QUEUES = b'w';
}
