//! An `Authorization` header that holds no token of the cluster never falls back to the connection's certificate.

use counterfoil::proto::v1 as pb;
use pb::access_service_client::AccessServiceClient;
use tonic::transport::Channel;
use tonic::{Code, Request};

use crate::api::certificates::TestPki;
use crate::api::node::TestCluster;

const INVALID_BEARERS: [&str; 5] =
    ["Bearer session-of-another-system", "bearer eyJhbGciOi.e30.c2ln", "Bearer undefined", "Bearer", "Bearer cf_1_2"];
const OTHER_SCHEMES: [&str; 2] = ["Basic YW5uOnNlY3JldA==", "cf_1_2"];

async fn code_for(channel: &Channel, authorization: &str) -> Code {
    let mut request = Request::new(pb::GetCallerRequest {});
    request.metadata_mut().insert("authorization", authorization.parse().unwrap());
    let response = AccessServiceClient::new(channel.clone()).get_caller(request).await;
    response.map_or_else(|status| status.code(), |_| Code::Ok)
}

#[tokio::test(flavor = "multi_thread")]
async fn with_access_control_every_other_value_is_refused() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |_| {}).await;
    super::grant_all_roles(cluster.only()).await;
    for value in INVALID_BEARERS.into_iter().chain(OTHER_SCHEMES) {
        assert_eq!(code_for(&cluster.only().channel, value).await, Code::Unauthenticated, "{value}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_access_control_only_another_scheme_is_ignored() {
    let cluster = TestCluster::start(1).await;
    for value in INVALID_BEARERS {
        assert_eq!(code_for(&cluster.only().channel, value).await, Code::Unauthenticated, "{value}");
    }
    assert_eq!(code_for(&cluster.only().channel, OTHER_SCHEMES[0]).await, Code::Ok);
    cluster.stop().await;
}
