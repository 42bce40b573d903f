//! The equivalent of `counterfoil bench --unary` for etcd. `benches/beside-etcd` runs it.
//!
//! Usage: `etcd-load put|read CLIENTS SECONDS URL…`. Each client has its own connection and makes one call at a time: a
//! 128-byte put or a linearizable read of one of 10,000 keys. Puts go to the leader, and reads go to all nodes.
//! Prints calls per second, then p50 and p99 in microseconds.

use std::error::Error;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Endpoint;

const KEYS: usize = 10_000;
const VALUE_BYTES: usize = 128;
const WARM_UP: Duration = Duration::from_secs(2);

/// The leading fields of etcd's `PutRequest` and `RangeRequest`.
#[derive(Clone, PartialEq, prost::Message)]
struct Request {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

/// Any response. Its fields are ignored.
#[derive(Clone, PartialEq, prost::Message)]
struct Response {}

/// etcd's `StatusRequest`.
#[derive(Clone, PartialEq, prost::Message)]
struct StatusRequest {}

#[derive(Clone, PartialEq, prost::Message)]
struct Status {
    #[prost(message, optional, tag = "1")]
    header: Option<Header>,
    #[prost(uint64, tag = "4")]
    leader: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Header {
    #[prost(uint64, tag = "2")]
    member_id: u64,
}

type Failure = Box<dyn Error + Send + Sync>;

/// Returns whether the node at `url` is the leader.
async fn is_leader(url: &str) -> Result<bool, Failure> {
    let mut etcd = Grpc::new(Endpoint::from_shared(url.to_owned())?.connect().await?);
    etcd.ready().await?;
    let codec = tonic_prost::ProstCodec::<StatusRequest, Status>::default();
    let method = PathAndQuery::from_static("/etcdserverpb.Maintenance/Status");
    let status = etcd.unary(tonic::Request::new(StatusRequest {}), method, codec).await?.into_inner();
    Ok(status.header.is_some_and(|header| header.member_id == status.leader))
}

/// Makes calls until `end`. Returns the latencies of the calls that began after the warm-up.
async fn client(
    url: String,
    puts: bool,
    number: usize,
    start: Instant,
    end: Instant,
) -> Result<Histogram<u64>, Failure> {
    let mut etcd = Grpc::new(Endpoint::from_shared(url)?.tcp_nodelay(true).connect().await?);
    let method = if puts { "/etcdserverpb.KV/Put" } else { "/etcdserverpb.KV/Range" };
    let value = if puts { vec![7; VALUE_BYTES] } else { Vec::new() };
    let mut latencies = Histogram::new(3)?;
    let mut key = number;
    loop {
        // A stride coprime to `KEYS` visits every key, and never the same key twice in a row.
        key = (key + 7_919) % KEYS;
        let request = Request { key: format!("key-{key:08}").into_bytes(), value: value.clone() };
        let asked = Instant::now();
        if asked >= end {
            return Ok(latencies);
        }
        etcd.ready().await?;
        let codec = tonic_prost::ProstCodec::<Request, Response>::default();
        etcd.unary(tonic::Request::new(request), PathAndQuery::from_static(method), codec).await?;
        if asked >= start {
            latencies.record(u64::try_from(asked.elapsed().as_micros())?)?;
        }
    }
}

#[tokio::main]
async fn main() -> Result<(), Failure> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let [what, clients, seconds, urls @ ..] = &words[..] else { return Err("put|read CLIENTS SECONDS URL…".into()) };
    let (clients, seconds): (usize, u64) = (clients.parse()?, seconds.parse()?);
    let mut asked = Vec::new();
    for url in urls {
        if what != "put" || is_leader(url).await? {
            asked.push(url);
        }
    }
    let start = Instant::now() + WARM_UP;
    let end = start + Duration::from_secs(seconds);
    let calls = asked.into_iter().cycle().take(clients).zip(0..);
    let calls = calls.map(|(url, number)| tokio::spawn(client(url.clone(), what == "put", number, start, end)));
    let mut latencies = Histogram::<u64>::new(3)?;
    for client in calls.collect::<Vec<_>>() {
        latencies.add(client.await??)?;
    }
    let at = |quantile| latencies.value_at_quantile(quantile);
    println!("{} {} {}", latencies.len() / seconds, at(0.5), at(0.99));
    Ok(())
}
