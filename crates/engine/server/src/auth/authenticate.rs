//! Authentication and permission checks. A caller is identified by a certificate, by a token of the ledger or of the
//! identity provider, or by the node that forwards the request.
//!
//! The ledger authorizes commands itself when it applies them. All other requests are authorized here, against a copy
//! of the ledger's principals ([`Principals`]) that is as fresh as the state that this node serves.
//! [`super::freshness`] decides when that is fresh enough.

use std::sync::Arc;
use std::time::Duration;

use tonic::codegen::http;
use tonic::metadata::BinaryMetadataValue;

use crate::api_level;
use crate::auth::identity::{
    AUTHORIZATION_MALFORMED, CALLER_METADATA, CREDENTIAL_REQUIRED, Credential, FOREIGN_BEARER, Identity, TLS_REQUIRED,
    bearer, by_token, foreign_bearer, forwarded_value, has_bearer_scheme,
};
use crate::auth::provider::{ProviderTokens, REQUIRES_ACCESS_CONTROL};
use crate::auth::quota::Quota;
use crate::auth::ticket::{self, Tickets};
use crate::errors::ApiError;
use crate::metadata::FORWARDED_METADATA;
use crate::trace::{OpenSpan, SpanContext};
use counterfoil_core::command::{AddToken, RateLimits};
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, CommandId, Over, PlantId, PrincipalId, PrincipalName, Role};
use counterfoil_net::Peer;
use counterfoil_proto::api_level::ApiLevel;
use counterfoil_replication::{AccessPolicy, Principals};

/// What a node authenticates callers with.
#[derive(Debug, Clone)]
pub struct Authenticator {
    /// The principals and their tokens.
    pub principals: Principals,
    /// Verifies stream tickets.
    pub tickets: Tickets,
    /// Verifies the identity provider's tokens, if one is configured.
    pub provider: Option<ProviderTokens>,
    /// The principal as which a caller without a credential reads market data.
    pub anonymous_principal: Option<PrincipalName>,
}

/// The sender of a request.
#[derive(Debug, Clone)]
pub struct Caller {
    principals: Principals,
    identity_claim: Option<Identity>,
    /// The caller connected over TLS but presented neither a certificate nor a token.
    is_anonymous_tls: bool,
    /// The caller presented a certificate, with or without a name, or a token. False for a node acting on its own behalf.
    has_credential: bool,
    /// The request's `Authorization` header holds no token, and has another scheme than `Bearer`.
    has_malformed_authorization: bool,
    /// The caller is a cluster node acting on its own behalf.
    is_node: bool,
    /// The node derives the ids of the commands from an id that it has checked.
    has_derived_ids: bool,
    /// `oidc.session_minutes`, if the node has an identity provider.
    provider_session_minutes: Option<u16>,
    api_level: Option<ApiLevel>,
    quota: Option<Arc<Quota>>,
    /// The request's span, if it is traced.
    within: Option<SpanContext>,
}

/// The permission that a request requires, in addition to what its commands require.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// No permission: any caller that can connect is allowed.
    Nothing,
    /// Any role. The response is limited to what the caller may read.
    AnyRole,
    /// A specific permission.
    Right(Right),
    /// Read permission on at least one plant, for data that all plants share.
    AnyPlant,
}

impl Permission {
    /// Returns the permission to read `over`.
    #[must_use]
    pub const fn to_read(over: Over) -> Self {
        Self::Right(Right { role: Role::Reader, over })
    }

    /// The permission to read everything.
    pub const TO_READ_ALL: Self = Self::to_read(Over::Everything);
    /// The permission to operate the cluster.
    pub const TO_OPERATE: Self = Self::Right(Right { role: Role::Operator, over: Over::Everything });
    /// The permission to manage access control.
    pub const TO_ADMINISTER: Self = Self::Right(Right { role: Role::Administrator, over: Over::Everything });
}

impl Caller {
    /// Authenticates the sender of a request on this connection.
    ///
    /// # Errors
    /// Returns [`ApiError::Unauthenticated`] if the request has a `Bearer` value that is not a valid token or was sent
    /// without TLS, or any other `Authorization` header while access control is enabled. Also fails for an API level that
    /// this node does not serve.
    pub fn identify(headers: &http::HeaderMap, peer: &Peer, authenticator: &Authenticator) -> Result<Self, ApiError> {
        let Authenticator { principals, tickets, .. } = authenticator;
        let identity = peer.identity();
        let require_tls = || identity.map(drop).ok_or(ApiError::Unauthenticated(TLS_REQUIRED));
        let provider_token = authenticator.provider.as_ref().and_then(|it| Some((it, foreign_bearer(headers)?)));
        let foreign_header =
            headers.get(http::header::AUTHORIZATION).filter(|_| provider_token.is_none() && bearer(headers).is_none());
        if foreign_header.is_some_and(has_bearer_scheme) {
            return Err(ApiError::Unauthenticated(FOREIGN_BEARER));
        }
        let identity_claim = if let Some(token) = bearer(headers) {
            require_tls()?;
            Some(by_token(token, principals)?)
        } else if let Some((provider, token)) = provider_token {
            require_tls()?;
            Some(provider.identify(token)?)
        } else if let Some(ticket) = headers.get(&ticket::TICKET_HEADER) {
            require_tls()?;
            Some(tickets.verify(ticket)?)
        } else if identity.is_some_and(|identity| identity.is_member) && headers.contains_key(FORWARDED_METADATA) {
            if forwarded_value(headers, CALLER_METADATA).is_some_and(|name| name.is_empty()) {
                return Ok(Self::node(principals.clone()));
            }
            Identity::forwarded(headers)?
        } else {
            identity.and_then(|identity| {
                let name = PrincipalName::new(identity.name.as_deref()?)?;
                Some(Identity { name, credential: Credential::Certificate(identity.valid_until) })
            })
        };
        let is_anonymous_tls = identity_claim.is_none() && identity.is_some_and(|identity| !identity.is_certified);
        let caller = Self {
            principals: principals.clone(),
            identity_claim,
            is_anonymous_tls,
            has_credential: identity.is_some() && !is_anonymous_tls,
            has_malformed_authorization: foreign_header.is_some(),
            is_node: false,
            has_derived_ids: false,
            provider_session_minutes: authenticator.provider.as_ref().map(ProviderTokens::session_minutes),
            api_level: api_level::declared(headers, || principals.access_policy().level)?,
            quota: None,
            within: None,
        };
        caller.check_authorization_header().map(|()| caller)
    }

    /// Lets a caller without a credential act as `principal`. Any other caller stays as it is.
    #[must_use]
    pub fn or_anonymous_principal(self, principal: PrincipalName) -> Self {
        let identity_claim = Some(Identity { name: principal, credential: Credential::Anonymous });
        if self.is_anonymous_tls { Self { identity_claim, ..self } } else { self }
    }

    /// Returns whether the caller connected over TLS without a certificate or a token.
    #[must_use]
    pub const fn is_anonymous_tls(&self) -> bool {
        self.is_anonymous_tls
    }

    /// Refuses a malformed `Authorization` header, because the request would otherwise run with the roles of the client
    /// certificate. While access control is disabled, roles have no effect and the header is ignored. Every permission
    /// check repeats this check, because access control may have been enabled since the caller was identified.
    fn check_authorization_header(&self) -> Result<(), ApiError> {
        if self.has_malformed_authorization && self.access_policy().enforced {
            return Err(ApiError::Unauthenticated(AUTHORIZATION_MALFORMED));
        }
        Ok(())
    }

    /// Returns the caller for a cluster node that acts on its own behalf.
    #[must_use]
    pub const fn node(principals: Principals) -> Self {
        Self {
            principals,
            identity_claim: None,
            is_anonymous_tls: false,
            has_credential: false,
            has_malformed_authorization: false,
            is_node: true,
            has_derived_ids: false,
            provider_session_minutes: None,
            api_level: None,
            quota: None,
            within: None,
        }
    }

    /// Returns whether the caller is a node acting on its own behalf.
    #[must_use]
    pub const fn is_node(&self) -> bool {
        self.is_node
    }

    /// Returns whether [`super::command_ids`] applies.
    #[must_use]
    pub fn has_checked_ids(&self) -> bool {
        !self.has_derived_ids && self.access_policy().enforced
    }

    /// Returns the longest lifetime of a session that is opened with the identity provider's token, or `None` if the node
    /// has no provider.
    #[must_use]
    pub fn provider_session_lifetime(&self) -> Option<Duration> {
        self.provider_session_minutes.map(|minutes| Duration::from_mins(minutes.into()))
    }

    /// Returns the lowest feature level that the caller requires, if it has declared one.
    #[must_use]
    pub const fn api_level(&self) -> Option<ApiLevel> {
        self.api_level
    }

    /// Returns the caller for commands whose ids the node derives from an id that it has checked.
    #[must_use]
    pub fn with_derived_ids(self) -> Self {
        Self { has_derived_ids: true, ..self }
    }

    /// Returns whether a change of access control (roles, tokens, or enabling it) can affect the caller. That is so
    /// only for a caller with a credential or a principal. Without TLS, no caller can enable access control or present
    /// a token. With TLS, any other caller is always denied, and a node is always allowed.
    #[must_use]
    pub const fn is_subject_to_access_changes(&self) -> bool {
        self.has_credential || self.identity_claim.is_some()
    }

    /// Returns the caller that the admission layer authenticated.
    ///
    /// # Errors
    /// Returns [`ApiError::NotAllowed`] if the request did not pass through that layer.
    pub fn of<T>(request: &tonic::Request<T>) -> Result<Self, ApiError> {
        request.extensions().get::<Self>().cloned().ok_or(ApiError::NotAllowed("bypass the access check"))
    }

    /// Returns an anonymous caller, with access control disabled.
    #[cfg(any(test, feature = "testing"))]
    #[must_use]
    pub fn anonymous() -> Self {
        Self { is_node: false, ..Self::node(Principals::default()) }
    }

    /// Sets the quota that the caller's commands are charged to.
    #[must_use]
    pub fn with_quota(self, quota: Option<Arc<Quota>>) -> Self {
        Self { quota, ..self }
    }

    /// Sets the trace span of the caller's request.
    #[must_use]
    pub fn within(self, within: Option<SpanContext>) -> Self {
        Self { within, ..self }
    }

    /// Starts a child span that covers `commands` commands, if the request is traced.
    #[must_use]
    pub fn span(&self, name: &'static str, commands: usize) -> Option<OpenSpan> {
        self.within.as_ref().map(|within| within.span(name, commands))
    }

    /// Charges `commands` commands even if the caller is over its rate limit.
    pub fn charge(&self, commands: usize) {
        self.quota.iter().for_each(|quota| quota.charge(commands));
    }

    /// Charges `commands` commands even if the caller is over its rate limit. Returns a copy of the caller without a
    /// quota. Submit the commands with that copy, so that they are not charged again.
    #[must_use]
    pub fn prepaid(&self, commands: usize) -> Self {
        self.charge(commands);
        self.clone().with_quota(None)
    }

    /// Charges `commands` commands to the caller's rate limit.
    ///
    /// # Errors
    /// Returns [`ApiError::Overloaded`] if the caller is over the limit.
    pub fn take(&self, commands: usize) -> Result<(), ApiError> {
        self.quota().map_or(Ok(()), |quota| quota.take(commands))
    }

    /// Returns the quota that the caller's requests are charged to, with the principal's current limits.
    #[must_use]
    pub fn quota(&self) -> Option<&Arc<Quota>> {
        self.quota.as_ref().inspect(|quota| quota.follow(self.rate_limits()))
    }

    /// Returns the principal's own rate limits.
    #[must_use]
    pub fn rate_limits(&self) -> RateLimits {
        self.name().map(|name| self.principals.rate_limits(name)).unwrap_or_default()
    }

    /// Charges one read to the caller's rate limit.
    ///
    /// # Errors
    /// Returns [`ApiError::Overloaded`] if the caller is over the limit.
    pub fn take_read(&self) -> Result<(), ApiError> {
        self.quota().map_or(Ok(()), |quota| quota.read())
    }

    /// Returns how long the caller must wait before the rate limit admits more commands.
    #[must_use]
    pub fn command_rate_delay(&self) -> Duration {
        self.quota.as_ref().map_or(Duration::ZERO, |quota| quota.command_rate_delay())
    }

    /// Returns the principal name from the certificate or token.
    #[must_use]
    pub fn name(&self) -> Option<PrincipalName> {
        self.identity_claim.map(|identity_claim| identity_claim.name)
    }

    /// Returns the id of the token that the caller presented.
    #[must_use]
    pub const fn token_id(&self) -> Option<CommandId> {
        match self.identity_claim {
            Some(Identity { credential: Credential::Token(id), .. }) => Some(id),
            _ => None,
        }
    }

    /// Returns the parent of the sessions that the caller can open.
    #[must_use]
    pub const fn session_parent(&self) -> Option<CommandId> {
        match self.identity_claim {
            Some(Identity { credential: Credential::Provider(_), .. }) => Some(AddToken::PROVIDER),
            _ => self.token_id(),
        }
    }

    /// Returns the caller's principal id, or zero if nothing was ever granted to the caller.
    #[must_use]
    pub fn id(&self) -> PrincipalId {
        self.name().map(|name| self.principals.id_of(name)).unwrap_or_default()
    }

    /// Returns the settings that requests are checked against: the feature level, and whether access control is
    /// enabled.
    #[must_use]
    pub fn access_policy(&self) -> AccessPolicy {
        self.principals.access_policy()
    }

    /// Returns all principals.
    #[must_use]
    pub const fn principals(&self) -> &Principals {
        &self.principals
    }

    /// Adds the caller's identity, API level and trace context to a request that is forwarded to the leader.
    pub fn pass_on<T>(&self, request: &mut tonic::Request<T>) {
        api_level::pass_on(self.api_level, request.metadata_mut());
        if let Some(within) = &self.within {
            within.pass_on(request);
        }
        if let Some(identity) = self.identity_claim {
            identity.pass_on(request.metadata_mut());
        } else if self.is_node {
            request.metadata_mut().insert_bin(CALLER_METADATA, BinaryMetadataValue::from_bytes(&[]));
        }
    }

    /// Checks that the caller's token, if it presented one, is still valid. This applies even while access control is
    /// disabled.
    ///
    /// # Errors
    /// Returns [`ApiError::Unauthenticated`] if the token has expired or was revoked, or if the `Authorization` header
    /// is malformed while access control is enabled. Refuses single sign-on while access control is disabled.
    pub fn check_token(&self) -> Result<(), ApiError> {
        self.check_authorization_header()?;
        match self.identity_claim {
            Some(identity @ Identity { credential: Credential::Token(_) | Credential::Provider(_), .. }) => {
                if !self.access_policy().enforced && self.principals.is_person(identity.name) {
                    return Err(REQUIRES_ACCESS_CONTROL);
                }
                identity.check_credential(&self.principals)
            }
            _ => Ok(()),
        }
    }

    /// Checks that the caller has the required permission. While access control is disabled, no permissions are
    /// required.
    ///
    /// # Errors
    /// Returns an error if the caller is unauthenticated, is suspended or does not have the permission.
    pub fn check(&self, permission: Permission) -> Result<(), ApiError> {
        if permission == Permission::Nothing || self.is_node {
            return self.check_token();
        }
        // Without access control, the anonymous principal's roles would not limit what it reads.
        if self.is_anonymous_tls && !(self.identity_claim.is_some() && self.access_policy().enforced) {
            return Err(ApiError::Unauthenticated(CREDENTIAL_REQUIRED));
        }
        if !self.access_policy().enforced {
            return self.check_token();
        }
        self.check_authorization_header()?;
        let unnamed = "access control is enabled: present a certificate with a principal name, or a token";
        let identity_claim = self.identity_claim.ok_or(ApiError::Unauthenticated(unnamed))?;
        identity_claim.check_credential(&self.principals)?;
        if self.principals.is_suspended(identity_claim.name) {
            return Err(ApiError::Suspended(identity_claim.name.to_string()));
        }
        let missing = match permission {
            Permission::Nothing => return Ok(()),
            Permission::AnyRole if self.principals.has_any_role(identity_claim.name) => return Ok(()),
            Permission::Right(right) if self.principals.may(identity_claim.name, right) => return Ok(()),
            Permission::AnyPlant if self.principals.has_role_in_any_plant(identity_claim.name, Role::Reader) => {
                return Ok(());
            }
            Permission::AnyRole => "any role".to_owned(),
            Permission::Right(right) => format!("the role {right}"),
            Permission::AnyPlant => "the role reader over a plant".to_owned(),
        };
        Err(ApiError::RightMissing { principal: identity_claim.name.to_string(), missing })
    }

    /// Returns whether the caller would be an administrator with access control enabled.
    #[must_use]
    pub fn administers(&self) -> bool {
        let right = Right { role: Role::Administrator, over: Over::Everything };
        self.name().is_some_and(|name| self.principals.may(name, right))
    }

    /// Returns whether responses must be redacted because the caller may not read everything.
    #[must_use]
    pub fn needs_redaction(&self) -> bool {
        self.check(Permission::TO_READ_ALL).is_err()
    }

    /// Returns whether the caller may read an account.
    #[must_use]
    pub fn reads(&self, account: AccountId) -> bool {
        self.check(Permission::to_read(Over::Account(account))).is_ok()
    }

    /// Returns whether the caller may read a plant.
    #[must_use]
    pub fn reads_plant(&self, plant: PlantId) -> bool {
        self.check(Permission::to_read(Over::Plant(plant))).is_ok()
    }

    /// Waits until the caller loses the permission that a stream requires.
    pub async fn loses(&self, permission: Permission) -> ApiError {
        let mut changes = self.principals.changes();
        loop {
            changes.mark_unchanged();
            // Set no timer for a credential that has already expired. It would fire at once and repeatedly, because an
            // expired certificate passes the check while access control is disabled.
            let left = self.identity_claim.and_then(|it| it.left(&self.principals)).filter(|left| !left.is_zero());
            if let Err(api_error) = self.check(permission) {
                return api_error;
            }
            let ends = async {
                match left {
                    Some(left) => tokio::time::sleep(left).await,
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                changed = changes.changed() => if changed.is_err() {
                    return ApiError::ShuttingDown;
                },
                () = ends => {}
            }
        }
    }
}
