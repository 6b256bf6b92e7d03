//! A Postgres server of one's own, on a free loopback port.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::os::unix::fs::{MetadataExt, chown};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::ports::free_port;
use crate::programs::postgres_folder;
use crate::server::signal;
use crate::tiers::require_marker;

const PATIENCE: Duration = Duration::from_secs(60);

/// The user that runs the server if the tests run as root, which Postgres refuses.
const NOBODY: u32 = 65_534;

/// A running server. Its superuser `ponos` needs no password, and all other users do.
#[derive(Debug)]
pub struct PostgresServer {
    child: Option<Child>,
    port: u16,
    settings: Vec<String>,
    folder: TempDir,
}

fn is_root() -> bool {
    std::fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
}

fn command(program: impl AsRef<Path>) -> Command {
    let mut command = Command::new(program.as_ref());
    if is_root() {
        command.uid(NOBODY).gid(NOBODY);
    }
    command.current_dir("/").stdin(Stdio::null());
    command
}

fn run(command: &mut Command) -> String {
    let output = command
        .output()
        .unwrap_or_else(|error| panic!("{command:?}: {error}; run `tools/setup/programs.sh postgres`"));
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

fn own_folder() -> TempDir {
    let folder = TempDir::with_prefix("ponos-postgres-").expect("a temporary folder");
    if is_root() {
        chown(folder.path(), Some(NOBODY), Some(NOBODY)).expect("root can give a folder away");
    }
    folder
}

/// An empty data directory, made once for all tests: a copy takes a tenth of the time.
fn template() -> PathBuf {
    let folder = own_folder();
    let owner = folder.path().metadata().expect("a folder").uid();
    let build = postgres_folder().to_string_lossy().replace('/', "-");
    let template = std::env::temp_dir().join(format!("ponos-initdb-{owner}{build}"));
    if !template.exists() {
        let data = folder.path().join("data");
        let options = [
            "--username=ponos",
            "--encoding=UTF8",
            "--locale=C",
            "--no-sync",
            "--wal-segsize=1",
            "--auth=trust",
        ];
        run(command(postgres_folder().join("initdb")).args(options).arg(&data));
        let rules = "local all all trust\nhost all,replication ponos 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n";
        std::fs::write(data.join("pg_hba.conf"), rules).expect("a file");
        // Another test may have been faster.
        drop(std::fs::rename(data, &template));
    }
    template
}

impl PostgresServer {
    /// Starts one; panics if there is none to start, because then nothing can be tested.
    #[must_use]
    pub fn start() -> Self {
        Self::with(&[])
    }

    /// Starts one with further settings, such as `["synchronous_commit=off"]`.
    #[must_use]
    pub fn with(settings: &[&str]) -> Self {
        require_marker("it needs Postgres");
        let mut server = Self::without_data(settings);
        run(command("cp").arg("-a").arg(template()).arg(server.data()));
        server.restart();
        server
    }

    /// Starts a standby that follows this server.
    #[must_use]
    pub fn standby(&self) -> Self {
        let mut server = Self::without_data(&[]);
        let options =
            ["--write-recovery-conf", "--checkpoint=fast", "--no-sync", "--dbname", &self.url(), "--pgdata"];
        run(command(postgres_folder().join("pg_basebackup")).args(options).arg(server.data()));
        server.restart();
        server
    }

    fn without_data(settings: &[&str]) -> Self {
        let settings = settings.iter().map(|setting| format!("--{setting}")).collect();
        Self { child: None, port: free_port(), settings, folder: own_folder() }
    }

    /// Its data directory.
    #[must_use]
    pub fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    /// Its port on 127.0.0.1.
    #[must_use]
    pub const fn port(&self) -> u16 {
        self.port
    }

    /// Its URL, for the superuser.
    #[must_use]
    pub fn url(&self) -> String {
        format!("postgres://ponos@127.0.0.1:{}/postgres", self.port)
    }

    /// Runs SQL with `psql`, and returns its rows with bars between their columns.
    pub fn run(&self, sql: &str) -> String {
        let options =
            ["--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--command", sql, &self.url()];
        run(command(postgres_folder().join("psql")).args(options))
    }

    /// Writes a file into its data directory that only it may read.
    pub fn write_file(&self, name: &str, content: &[u8]) {
        use std::os::unix::fs::PermissionsExt;

        let file = self.data().join(name);
        std::fs::write(&file, content).expect("a file");
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o600)).expect("a file");
        chown(file, is_root().then_some(NOBODY), None).expect("a file");
    }

    /// Ends it and all its sessions at once, without a checkpoint, and waits for that.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            signal(child.id(), libc::SIGQUIT);
            child.wait().expect("the server ends");
        }
    }

    /// Starts it on the same port, with its data.
    pub fn restart(&mut self) {
        self.kill();
        let log = std::fs::File::create(self.folder.path().join("log")).expect("a file");
        let mut server = command(postgres_folder().join("postgres"));
        server.arg("-D").arg(self.data()).arg("-k").arg(self.folder.path());
        server.args([
            "-h",
            "127.0.0.1",
            "-p",
            &self.port.to_string(),
            "--shared_buffers=32MB",
            "--max_wal_size=256MB",
        ]);
        let child =
            self.child.insert(server.args(&self.settings).stderr(log).spawn().expect("postgres starts"));
        let began = Instant::now();
        let ready = self.folder.path().join("log");
        loop {
            let log = std::fs::read_to_string(&ready).unwrap_or_default();
            if log.contains("ready to accept") {
                return;
            }
            let has_ended = child.try_wait().is_ok_and(|status| status.is_some());
            assert!(!has_ended && began.elapsed() < PATIENCE, "postgres does not start: {log}");
            std::thread::sleep(Duration::from_millis(5));
        }
    }
}

impl Drop for PostgresServer {
    fn drop(&mut self) {
        self.kill();
    }
}
