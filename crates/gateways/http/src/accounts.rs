//! Resolves the account names in a request.
//!
//! Unlike symbols, names are not public. The gateway therefore calls `GetAccountNames` with the request's own
//! credentials, and learns only what the caller could find out itself.

use counterfoil_proto::v1 as pb;
use hyper::header::HeaderMap;
use pb::consistency::Level;
use prost::Message as _;
use tonic::client::Grpc;
use tonic::codegen::http::Extensions;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataMap;
use tonic::{Request, Status};

use crate::Api;
use counterfoil_proto::PassThroughCodec;

const GET_ACCOUNT_NAMES: &str = "/counterfoil.v1.AccountingService/GetAccountNames";
/// The maximum number of names in one call of `GetAccountNames`.
const NAMES_PER_CALL: usize = 1_000;

/// Looks up account names on behalf of one request.
#[derive(Clone)]
pub struct AccountResolver {
    /// The services.
    pub api: Grpc<Api>,
    /// The request's metadata, which holds its token.
    pub metadata: HeaderMap,
    /// The connection's information, which holds its certificate.
    pub connection_info: Extensions,
}

impl AccountResolver {
    /// Returns the number of each account, or `None` for a name that does not exist or that the caller may not know.
    ///
    /// # Errors
    /// Returns the error of the lookup.
    pub async fn resolve(&self, names: &[String]) -> Result<Vec<Option<u64>>, Status> {
        let mut numbers = Vec::with_capacity(names.len());
        for batch in names.chunks(NAMES_PER_CALL) {
            // A name never changes its number, so only a missing name requires a linearizable read.
            let mut found = self.look_up(batch, Level::Stale(true)).await?;
            if found.contains(&None) {
                found = self.look_up(batch, Level::Linearizable(true)).await?;
            }
            numbers.append(&mut found);
        }
        Ok(numbers)
    }

    async fn look_up(&self, names: &[String], level: Level) -> Result<Vec<Option<u64>>, Status> {
        let consistency = Some(pb::Consistency { level: Some(level) });
        let message = pb::GetAccountNamesRequest { names: names.to_vec(), account_ids: Vec::new(), consistency };
        let metadata = MetadataMap::from_headers(self.metadata.clone());
        let request = Request::from_parts(metadata, self.connection_info.clone(), message.encode_to_vec().into());
        let mut api = self.api.clone();
        let response = api.unary(request, PathAndQuery::from_static(GET_ACCOUNT_NAMES), PassThroughCodec).await?;
        let response = pb::GetAccountNamesResponse::decode(response.into_inner())
            .map_err(|error| Status::internal(format!("failed to decode the account numbers: {error}")))?;
        Ok(response.accounts.iter().map(|account| Some(account.account_id).filter(|number| *number != 0)).collect())
    }
}
