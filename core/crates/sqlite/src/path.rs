//! The place of the file: what the path of a URL means, and whether its file system is fit for SQLite.

use std::path::{Path, PathBuf, is_separator};
use std::sync::{Arc, Mutex, PoisonError, Weak};

use ponos_base::url::SqliteUrl;
use ponos_model::error::{Error, ErrorKind, Result};

use crate::errors::{from_io, path_error};
use crate::system::{disk, fork};

/// The absolute path of a URL's file, without links.
pub(crate) fn resolve(url: &SqliteUrl) -> Result<PathBuf> {
    let in_home = url.path.strip_prefix('~').and_then(|rest| rest.strip_prefix(is_separator));
    let written = match in_home.zip(std::env::home_dir()) {
        Some((rest, home)) => home.join(rest),
        None => disk::path_of_url(&url.path).to_owned(),
    };
    let path = std::path::absolute(&written).map_err(|error| from_io(&written, error))?;
    // On Windows a share shows in the name, and a look at one that is down takes long.
    refuse_remote(&path, &path)?;
    let refused = |what: &str| path_error(&path, ErrorKind::Invalid, what);
    if url.path.ends_with(is_separator) || path.metadata().is_ok_and(|found| !found.is_file()) {
        return Err(refused("is a folder or a device: name a file, as in sqlite://data/ponos.db"));
    }
    if let Ok(real) = disk::real_path(&path) {
        return refuse_remote(&real, &real).map(|()| real);
    }
    if url.is_ambiguous {
        refuse_ambiguous(&written)?;
    }
    if !url.creates {
        return Err(refused("does not exist: check its path, which is relative to the working directory"));
    }
    if path.is_symlink() {
        return Err(refused("is a link to nothing: remove the link, or restore its file"));
    }
    let folder =
        path.parent().and_then(|folder| disk::real_path(folder).ok()).filter(|folder| folder.is_dir());
    let (folder, name) =
        folder.zip(path.file_name()).ok_or_else(|| refused("has no folder: create that first"))?;
    let real = folder.join(name);
    refuse_remote(&real, &folder).map(|()| real)
}

/// Warns if a relative path has led this process to another file, which is still open: the working directory has changed.
pub(crate) fn warn_of_twin(written: &str, path: &Arc<Path>) {
    static OPEN: Mutex<Vec<(String, Weak<Path>)>> = Mutex::new(Vec::new());
    let pass = fork::enter();
    let mut open = OPEN.lock().unwrap_or_else(PoisonError::into_inner);
    open.retain(|(_, path)| path.strong_count() > 0);
    let mut alike =
        open.iter().filter(|(other, _)| other == written).filter_map(|(_, other)| other.upgrade());
    let twin = alike.find(|other| other != path);
    open.push((written.to_owned(), Arc::downgrade(path)));
    drop(open);
    drop(pass);
    if let Some(first) = twin {
        ponos_engine::log!(warn, ?first, second = ?path, "one url has opened two files, which share no data: use an absolute path");
    }
}

/// Three slashes begin an absolute path. But no file is created there if its author may have meant a relative one.
fn refuse_ambiguous(path: &Path) -> Result<()> {
    let relative = Path::new(".").join(path.strip_prefix("/").unwrap_or(path));
    let folder = |file: &Path| file.parent().and_then(|folder| folder.canonicalize().ok());
    if folder(&relative).is_none_or(|other| Some(other) == folder(path)) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "three slashes begin an absolute path here and a relative one in SQLAlchemy, so no file is created: write sqlite://{} or sqlite:///{}",
        relative.display(),
        path.display()
    )))
}

fn refuse_remote(path: &Path, existing: &Path) -> Result<()> {
    let Some(kind) = disk::remote_file_system(existing) else { return Ok(()) };
    let what = format!(
        "is on a network or shared file system ({kind}), where SQLite loses data: use a local disk or a volume, or redis://"
    );
    Err(path_error(path, ErrorKind::Invalid, &what))
}
