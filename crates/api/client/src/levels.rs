//! Refuses a request with a field or an API level that the cluster does not support. An older node would ignore either,
//! and execute the rest of the request.

use std::collections::HashMap;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use counterfoil_proto::api_level;
use counterfoil_proto::rpc::{self, Payload as _, Rpc, UnaryRequest as _};
use counterfoil_proto::shape::UnsupportedField;
use counterfoil_vocabulary::rules::{LEVEL_FIRST, LEVEL_NEWEST};
use tonic::transport::Channel;
use tonic::{Code, Request, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

use crate::api;
use crate::calls::Client;
use crate::connect::MESSAGE_BYTES_MAX;
use crate::error::ClientError;

/// From this size on, checking each request costs more than fetching the level once.
const LARGE_REQUEST_BYTES: usize = 2_048;

impl Client {
    /// Checks commands against the cluster's level, because any node may execute them. The level only rises, so it is
    /// fetched only if the cached level is too low.
    pub(crate) async fn check_level(&self, rpc: Rpc, request: &[u8]) -> Result<(), ClientError> {
        if request.len() >= LARGE_REQUEST_BYTES && self.cached_level() < LEVEL_NEWEST {
            self.prefetch_level();
        }
        if self.check(rpc, request, self.cached_level()).is_ok()
            || self.check(rpc, request, self.fetch_level().await?).is_ok()
        {
            return Ok(());
        }
        self.check(rpc, request, self.settled_feature_level().await?)
            .map_err(|status| ClientError::Refused(status.into()))
    }

    /// Returns the feature level, once a new cluster has chosen it and the responding node has applied that choice.
    ///
    /// # Errors
    /// Returns an error if no leader responds before the deadline.
    pub async fn settled_feature_level(&self) -> Result<u32, ClientError> {
        // The cluster may not support the client's API level.
        let undeclared = self.clone().with_api_level(None);
        undeclared.wait_for_leader().await?;
        // The status is the node's local view. A linearizable read makes the node apply a recent upgrade.
        undeclared.next_sequence().await?;
        self.fetch_level().await
    }

    /// Returns whether the cluster has reached a feature level. Once it has, the call sends no request.
    ///
    /// # Errors
    /// Returns an error if a node's status cannot be read.
    pub async fn has_feature_level(&self, level: u32) -> Result<bool, ClientError> {
        Ok(self.cached_level() >= level || self.fetch_level().await? >= level)
    }

    /// Checks a request against the version of the node that is about to receive it.
    pub(crate) async fn check_node(&self, node: &Channel, rpc: Rpc, request: &[u8]) -> Result<(), Status> {
        if self.check(rpc, request, self.cached_level()).is_ok() {
            return Ok(());
        }
        let query = self.metadata.attach(Request::new(Bytes::new()));
        let response = rpc::call(node.clone(), api::GetStatusRequest::PATH, query, MESSAGE_BYTES_MAX).await?;
        let status = api::GetStatusResponse::from_bytes(self.metadata.receive(response))?;
        self.nodes.level.fetch_max(status.feature_level, Ordering::Relaxed);
        // The first release reports no level.
        self.check(rpc, request, status.feature_level_known.max(LEVEL_FIRST))
    }

    /// Waits until a leader accepts commands, which it shows by refusing an empty batch. Until then, a new cluster has
    /// not chosen its level.
    async fn wait_for_leader(&self) -> Result<(), ClientError> {
        match self.call(&api::SubmitRequest::default()).await {
            Err(ClientError::Refused(refusal)) if refusal.code == Code::InvalidArgument => Ok(()),
            other => other.map(drop),
        }
    }

    /// Fetches the level once, in the background. Requests to a cluster at the newest level need no check.
    fn prefetch_level(&self) {
        self.nodes.level_prefetch.call_once(|| {
            let client = self.clone();
            tokio::spawn(async move { client.fetch_level().await });
        });
    }

    fn cached_level(&self) -> u32 {
        self.nodes.level.load(Ordering::Relaxed)
    }

    async fn fetch_level(&self) -> Result<u32, ClientError> {
        let status = self.get_status(api::GetStatusRequest::default()).await?;
        self.nodes.level.fetch_max(status.feature_level, Ordering::Relaxed);
        Ok(self.cached_level())
    }

    /// Returns the error that a current node returns for a request above its cluster's level.
    fn check(&self, rpc: Rpc, request: &[u8], level: u32) -> Result<(), Status> {
        if level >= LEVEL_NEWEST {
            return Ok(());
        }
        if let Some(declared) = self.metadata.api_level
            && declared.number() > level
            && api_level::is_enforced_for(rpc.path)
        {
            return Err(level_too_low(&format!("API level {declared}"), "", declared.number(), level));
        }
        let Some(UnsupportedField { path, since }) = rpc.request.first_unsupported(request, level) else {
            return Ok(());
        };
        Err(level_too_low(&path, &path, since.expect("the client knows the fields that it encodes"), level))
    }
}

/// Returns the error for `subject`, which requires a higher level. `field` is its path, if it is a field.
fn level_too_low(subject: &str, field: &str, needed: u32, level: u32) -> Status {
    let advice = "upgrade every node, and run `ctl cluster upgrade`";
    let message = format!("{subject} requires feature level {needed}, but the cluster is at level {level}: {advice}");
    let mut details = ErrorDetails::with_bad_request_violation(field, "");
    details.set_error_info("LEVEL_TOO_LOW", "", HashMap::new());
    Status::with_error_details(Code::FailedPrecondition, message, details)
}
