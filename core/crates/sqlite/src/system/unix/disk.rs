//! Facts about files, their disks and the machine.

use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};
use rustix::io::Errno;

/// File systems on which processes cannot share locks and memory.
const REMOTE: [&str; 19] = [
    "nfs",
    "nfs4",
    "cifs",
    "smb3",
    "smbfs",
    "afpfs",
    "webdav",
    "9p",
    "drvfs",
    "virtiofs",
    "vboxsf",
    "ceph",
    "afs",
    "lustre",
    "gpfs",
    "macfuse",
    "fakeowner",
    "selfowner",
    "prl_fs",
];

pub(crate) struct FileInfo {
    pub(crate) inode: u64,
    pub(crate) bytes: u64,
}

pub(crate) fn file_info(file: &Path) -> io::Result<FileInfo> {
    // Once the times of a file are read, Linux stores new ones at its next write. That can make each flush write the inode too.
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{AtFlags, CWD, StatxFlags, statx};

        if let Ok(found) = statx(CWD, file, AtFlags::empty(), StatxFlags::INO | StatxFlags::SIZE) {
            return Ok(FileInfo { inode: found.stx_ino, bytes: found.stx_size });
        }
    }
    file.metadata().map(|found| FileInfo { inode: found.ino(), bytes: found.len() })
}

pub(crate) fn read_at(file: &File, into: &mut [u8], offset: u64) -> io::Result<usize> {
    file.read_at(into, offset)
}

pub(crate) fn write_at(file: &File, bytes: &[u8], offset: u64) -> io::Result<usize> {
    file.write_at(bytes, offset)
}

/// Whether an open file is still somewhere on the disk.
pub(crate) fn has_name(file: &File) -> bool {
    file.metadata().is_ok_and(|file| file.nlink() > 0)
}

pub(crate) fn is_forbidden(file: &Path) -> bool {
    access(file, Access::READ_OK | Access::WRITE_OK) == Err(Errno::ACCESS)
}

pub(crate) fn free_and_total_bytes(file: &Path) -> io::Result<(u64, u64)> {
    let disk = rustix::fs::statvfs(file)?;
    Ok((disk.f_bavail.saturating_mul(disk.f_frsize), disk.f_blocks.saturating_mul(disk.f_frsize)))
}

pub(crate) fn path_of_url(written: &str) -> &Path {
    Path::new(written)
}

pub(crate) fn real_path(path: &Path) -> io::Result<PathBuf> {
    path.canonicalize()
}

/// A text that changes when the machine restarts.
pub(crate) fn boot_id() -> String {
    #[cfg(target_os = "linux")]
    let id = std::fs::read("/proc/sys/kernel/random/boot_id");
    #[cfg(not(target_os = "linux"))]
    let id = std::process::Command::new("/usr/sbin/sysctl")
        .args(["-n", "kern.bootsessionuuid"])
        .output()
        .map(|said| said.stdout);
    String::from_utf8_lossy(&id.unwrap_or_default()).trim().to_owned()
}

pub(crate) fn remote_file_system(path: &Path) -> Option<String> {
    file_system(path).filter(|kind| is_remote(kind))
}

fn is_remote(kind: &str) -> bool {
    // The root of a container without privileges is the one local file system of this sort.
    REMOTE.contains(&kind) || (kind.split('.').next() == Some("fuse") && kind != "fuse.fuse-overlayfs")
}

#[cfg(target_os = "linux")]
fn file_system(path: &Path) -> Option<String> {
    let device = rustix::fs::stat(path).ok()?.st_dev;
    let device = format!("{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    let mounts = std::fs::read("/proc/self/mountinfo").ok()?;
    mounted(&String::from_utf8_lossy(&mounts), &device).map(str::to_owned)
}

/// The type of a device's file system in the table of mounts.
#[cfg(any(target_os = "linux", test))]
fn mounted<'a>(mounts: &'a str, device: &str) -> Option<&'a str> {
    let line = mounts.lines().find(|line| line.split(' ').nth(2) == Some(device))?;
    line.split(" - ").nth(1)?.split(' ').next()
}

#[cfg(not(target_os = "linux"))]
fn file_system(path: &Path) -> Option<String> {
    let name = rustix::fs::statfs(path).ok()?.f_fstypename;
    Some(name.iter().take_while(|letter| **letter != 0).map(|letter| char::from(*letter as u8)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn network_file_systems_are_known_by_the_table_of_mounts() {
        let mounts = "\
            22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw\n\
            40 22 0:41 / /mnt/a\\040-\\040b rw - nfs4 files:/export rw,vers=4.2\n\
            41 22 0:42 / /mnt/c rw,noatime - 9p C:\\134 rw,aname=drvfs\n\
            42 22 0:43 / /mnt/bucket rw shared:9 master:2 - fuse.s3fs s3fs rw\n\
            43 22 0:44 / /container rw - fuse.fuse-overlayfs fuse-overlayfs rw\n\
            45 22 0:45 / /app rw - fakeowner /run/host_mark/Users rw\n\
            44 22 8:17 / /media/stick rw - fuseblk /dev/sdb1 rw\n";
        let devices = ["254:0", "0:41", "0:42", "0:43", "0:44", "0:45", "8:17", "0:4"];
        let remote =
            devices.iter().filter_map(|device| mounted(mounts, device)).filter(|kind| is_remote(kind));
        assert_eq!(remote.collect::<Vec<_>>(), ["nfs4", "9p", "fuse.s3fs", "fakeowner"]);
    }

    #[test]
    fn the_file_system_of_a_real_folder_is_found() {
        assert!(file_system(Path::new("/dev")).is_some_and(|kind| !is_remote(&kind)));
    }
}
