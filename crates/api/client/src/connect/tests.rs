//! Tests of endpoints, failover and retries.

use std::collections::HashMap;

use tonic::Code;
use tonic_types::{ErrorDetails, StatusExt as _};

use super::*;
use counterfoil_net::dial_tcp;

fn quick() -> ClientOptions {
    ClientOptions { deadline: Duration::from_millis(500), attempt: Duration::from_millis(100) }
}

#[tokio::test]
async fn an_endpoint_needs_a_host_and_a_port() {
    let bad = [
        "",
        "http://",
        "not a url",
        "garbage",
        "https://a:1",
        "ftp://a:1",
        "a:0",
        "a:70000",
        "a:1/x",
        "a:1?b",
        "a:1:2",
    ];
    for bad in bad {
        let nodes = Nodes::new(&["http://127.0.0.1:7401", bad], dial_tcp());
        assert!(matches!(nodes, Err(ClientError::BadEndpoint(named)) if named == bad), "{bad:?}");
    }
    assert_eq!(Nodes::new(&["127.0.0.1:7401/"], dial_tcp()).expect("an endpoint").current().0, "http://127.0.0.1:7401");
}

#[tokio::test]
async fn follows_the_leader_and_skips_failed_nodes() {
    let nodes = Nodes::new(&["http://a:1", "http://b:2"], dial_tcp()).expect("endpoints");
    nodes.move_on("http://a:1");
    nodes.move_on("http://a:1");
    assert_eq!(nodes.current().0, "http://b:2", "moves on once for one failure");
    nodes.follow("c:3");
    assert_eq!(nodes.current().0, "http://c:3", "learns a node it was not given");
    nodes.follow("a:1");
    assert_eq!(nodes.current().0, "http://a:1", "normalizes endpoints");
    assert_eq!(nodes.lock().nodes.len(), 3);
}

#[test]
fn jitter_is_between_half_and_all_of_the_delay() {
    let pauses: Vec<Duration> = (0..16).map(|_| jitter(Duration::from_millis(100))).collect();
    assert!(pauses.iter().all(|pause| (50..=100).contains(&pause.as_millis())), "{pauses:?}");
    assert!(pauses.iter().any(|pause| pause.as_millis() < 65) && pauses.iter().any(|pause| pause.as_millis() > 85));
}

#[tokio::test]
async fn only_retryable_errors_are_retried() {
    let nodes = Nodes::new(&["http://a:1", "http://b:2"], dial_tcp()).expect("endpoints");
    let mut tries = 0;
    let options = quick();
    let response = retry(&nodes, &options, |_, _| {
        tries += 1;
        let this = tries;
        async move { if this < 3 { Err(Status::unavailable("dead")) } else { Ok(this) } }
    });
    assert_eq!(response.await, Ok(3));
    let refused: Result<(), _> = retry(&nodes, &quick(), |_, _| async { Err(Status::invalid_argument("no")) }).await;
    assert!(matches!(refused, Err(ClientError::Refused(refusal)) if refusal.message == "no"));
    let late: Result<(), _> = retry(&nodes, &quick(), |_, _| std::future::pending()).await;
    assert!(matches!(late, Err(ClientError::Deadline { .. })), "a hung request times out");
}

#[tokio::test(start_paused = true)]
async fn another_clusters_refusal_is_final_only_if_no_attempt_can_have_succeeded() {
    // Each attempt responds in turn: 'w' from the wrong cluster, 's' slowly, and 'u' with an unknown outcome.
    let outcome = async |attempts: &str| {
        let nodes = Nodes::new(&["http://a:1", "http://b:2"], dial_tcp()).expect("endpoints");
        let (mut attempts, options) = (attempts.chars(), quick());
        let attempt = async |kind| match kind {
            Some('s') => {
                tokio::time::sleep(Duration::from_millis(300)).await;
                Ok(())
            }
            Some('u') => Err(Status::unavailable("the connection was lost")),
            _ => {
                let details = ErrorDetails::with_error_info("WRONG_CLUSTER", "counterfoil", HashMap::new());
                Err(Status::with_error_details(Code::FailedPrecondition, "another cluster", details))
            }
        };
        retry(&nodes, &options, |_, _| attempt(attempts.next())).await
    };
    assert!(matches!(outcome("w").await, Err(ClientError::Refused(_))));
    assert!(matches!(outcome("u").await, Err(ClientError::Deadline { .. })));
    assert_eq!((outcome("ws").await, outcome("sw").await), (Ok(()), Ok(())));
}

#[tokio::test(start_paused = true)]
async fn a_slow_attempt_runs_until_the_deadline() {
    let options = ClientOptions { deadline: Duration::from_secs(15), attempt: Duration::from_secs(3) };
    for endpoints in [&["http://a:1"][..], &["http://a:1", "http://b:2"]] {
        let nodes = Nodes::new(endpoints, dial_tcp()).expect("endpoints");
        let mut in_flight = 0;
        let response = retry(&nodes, &options, |_, _| {
            in_flight += 1;
            let this = in_flight;
            async move {
                tokio::time::sleep(Duration::from_secs(14)).await;
                Ok(this)
            }
        });
        assert_eq!(response.await, Ok(1), "the first attempt is not abandoned");
        assert_eq!(in_flight, endpoints.len(), "each node has at most one request in flight");
    }
}

fn archive_unavailable() -> Status {
    let details = ErrorDetails::with_error_info("ARCHIVE_UNAVAILABLE", "counterfoil", HashMap::new());
    Status::with_error_details(Code::Unavailable, "the node cannot read the archive", details)
}

#[tokio::test(start_paused = true)]
async fn a_call_retries_a_failure_of_the_archive_slowly_on_the_same_node() {
    let nodes = Nodes::new(&["http://a:1", "http://b:2"], dial_tcp()).expect("endpoints");
    let mut tries = 0;
    let failed: Result<(), _> = retry(&nodes, &ClientOptions::default(), |_, _| {
        tries += 1;
        assert_eq!(nodes.current().0, "http://a:1");
        async { Err(archive_unavailable()) }
    })
    .await;
    assert!(failed.expect_err("the archive stays down").to_string().contains("[ARCHIVE_UNAVAILABLE]"));
    assert!((15..=30).contains(&tries), "{tries}");
}

#[tokio::test(start_paused = true)]
async fn a_later_timeout_does_not_hide_an_error_reason() {
    let options = ClientOptions { deadline: Duration::from_secs(5), attempt: Duration::from_secs(1) };
    let nodes = Nodes::new(&["http://a:1"], dial_tcp()).expect("endpoints");
    let mut tries = 0;
    let late: Result<(), _> = retry(&nodes, &options, |_, _| {
        tries += 1;
        let is_first = tries == 1;
        async move {
            if !is_first {
                std::future::pending::<()>().await;
            }
            let details = ErrorDetails::with_error_info("NO_MAJORITY", "counterfoil", HashMap::new());
            Err(Status::with_error_details(Code::Unavailable, "no majority can be reached", details))
        }
    })
    .await;
    let message = late.expect_err("no node responds").to_string();
    assert!(message.contains("no majority can be reached [NO_MAJORITY]"), "{message}");
}
