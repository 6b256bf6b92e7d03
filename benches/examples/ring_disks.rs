//! A ring with disks beside etcd: `ring_disks FOLDER [ETCD]`. The folder is new, and on the disk that is to be measured.
//!
//! Both have three members in processes of their own, and a client in this one. Its 64 callers write values of 100 bytes to a majority.
//! Then one peer with a million keys is started again. Without the path of etcd, only a ring without disks is measured.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program with a clock prints")]

use std::error::Error;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use ponos::Bytes;
use ponos::ring::{Ring, WriteOptions};
use tonic::codegen::http::uri::PathAndQuery;

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

const CALLER_COUNT: usize = 64;
const VALUE: &[u8] = &[b'v'; 100];
const ROUND_COUNT: usize = 3;
const ROUND_DURATION: Duration = Duration::from_secs(3);
const PEERS: [&str; 3] = ["127.0.0.1:7431", "127.0.0.1:7432", "127.0.0.1:7433"];

/// They are killed at the drop.
struct Servers(Vec<Child>);

impl Drop for Servers {
    fn drop(&mut self) {
        for server in &mut self.0 {
            drop(server.kill().and_then(|()| server.wait()));
        }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct Put {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

#[tokio::main]
async fn main() -> Outcome {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match &words[..] {
        [url] if url.starts_with("ring:") => {
            let _peer = Ring::join(url).await?;
            std::future::pending::<()>().await;
        }
        [_] => println!("ring in memory: {:.0} writes a second", ring_rate(None).await?),
        [folder, etcd] => {
            let folder = Path::new(folder);
            std::fs::create_dir(folder)?;
            for round in 0..ROUND_COUNT {
                let ring = ring_rate(Some(&folder.join(format!("ring-{round}")))).await?;
                let etcd = etcd_rate(etcd, &folder.join(format!("etcd-{round}"))).await?;
                println!("writes a second: ring {ring:.0}, etcd {etcd:.0}; ratio {:.2}", ring / etcd);
            }
            restart(&folder.join("million")).await?;
            std::fs::remove_dir_all(folder)?;
        }
        _ => return Err("usage: ring_disks FOLDER [ETCD]".into()),
    }
    Ok(())
}

/// The writes a second, once all members take writes.
async fn rate(write: impl AsyncFn(String) -> Outcome) -> Outcome<f64> {
    let began = Instant::now();
    while let Err(error) = try_join_all((0..CALLER_COUNT).map(|_| write("first".to_owned()))).await {
        if began.elapsed() > Duration::from_secs(30) {
            return Err(error);
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    let began = Instant::now();
    let caller = async |caller: usize| {
        let mut count = 0_u32;
        while began.elapsed() < ROUND_DURATION {
            write(format!("key-{caller}-{}", count % 1_000)).await?;
            count += 1;
        }
        Outcome::Ok(count)
    };
    let writes: u32 = try_join_all((0..CALLER_COUNT).map(caller)).await?.into_iter().sum();
    Ok(f64::from(writes) / began.elapsed().as_secs_f64())
}

async fn ring_rate(folder: Option<&Path>) -> Outcome<f64> {
    let mut servers = Servers(Vec::new());
    for (number, address) in PEERS.iter().enumerate() {
        let disk =
            folder.map(|folder| format!("&data_dir={}/{number}", folder.display())).unwrap_or_default();
        let url = format!("ring://{address}/bench?peers={}&min_members=3{disk}", PEERS.join(","));
        servers.0.push(Command::new(std::env::current_exe()?).arg(url).spawn()?);
    }
    let client = Ring::connect(&format!("ring://{}/bench", PEERS[0])).await?;
    let store = client.store("s")?;
    let rate = rate(async |key| Ok(store.set(&key, VALUE).await.map(drop)?)).await;
    client.close().await;
    rate
}

async fn etcd_rate(program: &str, folder: &Path) -> Outcome<f64> {
    let cluster: Vec<String> =
        PEERS.iter().enumerate().map(|(number, peer)| format!("{number}=http://{peer}")).collect();
    let client_url = |number: usize| format!("http://127.0.0.1:744{number}");
    let mut servers = Servers(Vec::new());
    for (number, peer) in PEERS.iter().enumerate() {
        let options = [
            format!("--name={number}"),
            format!("--data-dir={}/{number}", folder.display()),
            format!("--initial-cluster={}", cluster.join(",")),
            format!("--listen-peer-urls=http://{peer}"),
            format!("--initial-advertise-peer-urls=http://{peer}"),
            format!("--listen-client-urls={}", client_url(number)),
            format!("--advertise-client-urls={}", client_url(number)),
        ];
        servers.0.push(Command::new(program).args(options).stderr(Stdio::null()).spawn()?);
    }
    // As etcd's own client does, it spreads the calls over all members.
    let endpoints =
        (0..PEERS.len()).map(|number| tonic::transport::Endpoint::from_shared(client_url(number)));
    let channel =
        tonic::transport::Channel::balance_list(endpoints.collect::<Result<Vec<_>, _>>()?.into_iter());
    rate(async |key| {
        let mut client = tonic::client::Grpc::new(channel.clone());
        client.ready().await?;
        let put = tonic::Request::new(Put { key, value: VALUE.to_vec() });
        let codec = tonic_prost::ProstCodec::<Put, ()>::default();
        Ok(client.unary(put, PathAndQuery::from_static("/etcdserverpb.KV/Put"), codec).await.map(drop)?)
    })
    .await
}

/// Writes a million keys three times, so that the log is compacted, and starts the peer again.
async fn restart(folder: &Path) -> Outcome {
    let url = format!("ring://127.0.0.1:0/bench?timeout=60s&data_dir={}", folder.display());
    let key = |number: u32| format!("key-{number:07}");
    let ring = Ring::join(&url).await?;
    let store = ring.store("s")?;
    for first in (0..3_000).map(|batch| batch % 1_000 * 1_000) {
        let entries = (first..first + 1_000).map(|number| (key(number), Bytes::from_static(VALUE))).collect();
        store
            .set_many(entries, WriteOptions::default())
            .await?
            .into_iter()
            .try_for_each(|kept| kept.map(drop))?;
    }
    ring.close().await;
    let file_mb = folder.join("ring.db").metadata()?.len() / 1_000_000;
    let began = Instant::now();
    Ring::join(&url).await?.store("s")?.get(&key(0)).await?.ok_or("a key is lost")?;
    let data_mb = key(0).len() + VALUE.len();
    println!(
        "a million keys: serves after {:.1?}; the file has {file_mb} MB for {data_mb} MB of keys and values",
        began.elapsed()
    );
    Ok(())
}
