//! Authentication and permission checks. A caller is identified by a certificate, by a token, or by the node that
//! forwards the request.
//!
//! The ledger authorizes commands itself when it applies them. All other requests are authorized here, against a copy
//! of the ledger's principals ([`Principals`]) that is as fresh as the state that this node serves.
//! [`super::freshness`] decides when that is fresh enough.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use tonic::codegen::http;
use tonic::metadata::{BinaryMetadataValue, MetadataMap};

use crate::auth::quota::Quota;
use crate::auth::ticket::{self, Tickets};
use crate::compat::Profile;
use crate::errors::ApiError;
use crate::metadata::FORWARDED_METADATA;
use crate::trace::{OpenSpan, SpanContext};
use counterfoil_core::command::RateLimits;
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, CommandId, Over, PlantId, PrincipalId, PrincipalName, Role};
use counterfoil_net::Peer;
use counterfoil_proto::keys::TOKEN_PREFIX;
use counterfoil_replication::{AccessPolicy, Principals};

/// The metadata key in which a forwarding node names the original caller. The value is empty for the node's own
/// requests.
const CALLER_METADATA: &str = "counterfoil-caller-bin";

/// The metadata key in which a forwarding node gives the id of the original caller's token, without its secret. The
/// leader checks that the token is still valid, because the forwarding node may not have applied its revocation yet.
const TOKEN_ID_METADATA: &str = "counterfoil-token-id-bin";

/// What a node authenticates callers with.
#[derive(Debug, Clone)]
pub struct Authenticator {
    /// The principals and their tokens.
    pub principals: Principals,
    /// Verifies stream tickets.
    pub tickets: Tickets,
    /// Whether an `Authorization` header of another service is refused, instead of ignored.
    pub is_strict: bool,
    /// Whether [`super::command_ids`] applies.
    pub has_strict_command_ids: bool,
    /// Whether `server.strict_currencies` applies.
    pub has_strict_currencies: bool,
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
    /// The request's `Authorization` header is malformed; see [`is_malformed`].
    has_malformed_authorization: bool,
    /// The caller is a cluster node acting on its own behalf.
    is_node: bool,
    has_strict_command_ids: bool,
    has_strict_currencies: bool,
    profile: Profile,
    quota: Option<Arc<Quota>>,
    /// The request's span, if it is traced.
    within: Option<SpanContext>,
}

#[derive(Debug, Clone, Copy)]
struct Identity {
    name: PrincipalName,
    credential: Credential,
}

/// The credential that identified a caller.
#[derive(Debug, Clone, Copy)]
enum Credential {
    /// A certificate, with its expiry time in seconds since the Unix epoch.
    Certificate(u64),
    Token(CommandId),
    /// The assertion of a forwarding node, which has verified a certificate. Nodes of older releases also forward token
    /// holders this way, without the token's id.
    ForwardedByNode,
    /// None: the caller acts as the anonymous principal.
    Anonymous,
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
    /// Returns [`ApiError::Unauthenticated`] if the request has a token that is invalid or was sent without TLS, or if
    /// its `Authorization` header is malformed while access control is enabled. Also fails for an unknown API level.
    pub fn identify(headers: &http::HeaderMap, peer: &Peer, authenticator: &Authenticator) -> Result<Self, ApiError> {
        let Authenticator { principals, tickets, is_strict, has_strict_command_ids, has_strict_currencies, .. } =
            authenticator;
        let identity = peer.identity();
        let identity_claim = if let Some(token) = bearer(headers) {
            if identity.is_none() {
                return Err(ApiError::Unauthenticated(TLS_REQUIRED));
            }
            Some(by_token(token, principals)?)
        } else if let Some(ticket) = headers.get(&ticket::TICKET_HEADER) {
            if identity.is_none() {
                return Err(ApiError::Unauthenticated(TLS_REQUIRED));
            }
            Some(by_ticket(ticket, tickets, principals)?)
        } else if identity.is_some_and(|identity| identity.is_member) && headers.contains_key(FORWARDED_METADATA) {
            let forwarded_name = forwarded_value(headers, CALLER_METADATA);
            if forwarded_name.as_ref().is_some_and(Bytes::is_empty) {
                return Ok(Self::node(principals.clone()));
            }
            let name = forwarded_name.and_then(|name| PrincipalName::new(std::str::from_utf8(&name).ok()?));
            let credential = match forwarded_value(headers, TOKEN_ID_METADATA) {
                None => Credential::ForwardedByNode,
                Some(id) => {
                    let id = <[u8; 16]>::try_from(&id[..]).map_err(|_| ApiError::Unauthenticated(TOKEN_INVALID))?;
                    Credential::Token(CommandId(u128::from_be_bytes(id)))
                }
            };
            name.map(|name| Identity { name, credential })
        } else {
            identity.and_then(|identity| {
                let name = PrincipalName::new(identity.name.as_deref()?)?;
                Some(Identity { name, credential: Credential::Certificate(identity.valid_until) })
            })
        };
        let is_anonymous_tls = identity_claim.is_none() && identity.is_some_and(|identity| !identity.is_certified);
        let is_refused = |header| if *is_strict { bearer(headers).is_none() } else { is_malformed(header) };
        let caller = Self {
            principals: principals.clone(),
            identity_claim,
            is_anonymous_tls,
            has_credential: identity.is_some() && !is_anonymous_tls,
            has_malformed_authorization: headers.get(http::header::AUTHORIZATION).is_some_and(is_refused),
            is_node: false,
            has_strict_command_ids: *has_strict_command_ids,
            has_strict_currencies: *has_strict_currencies,
            profile: Profile::of(headers)?,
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
            has_strict_command_ids: false,
            has_strict_currencies: false,
            profile: Profile::NODE,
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
    pub fn has_strict_command_ids(&self) -> bool {
        self.has_strict_command_ids && self.access_policy().enforced
    }

    /// Returns whether `server.strict_currencies` applies.
    #[must_use]
    pub const fn has_strict_currencies(&self) -> bool {
        self.has_strict_currencies
    }

    /// Returns the meanings that the caller expects.
    #[must_use]
    pub const fn profile(&self) -> Profile {
        self.profile
    }

    /// Returns whether the ledger has prices that the caller would misread.
    #[inline]
    #[must_use]
    pub fn would_misread_prices(&self) -> bool {
        !self.profile.reads_fine_prices() && self.principals.has_fine_markets()
    }

    /// Returns the caller for commands whose ids the node derives from an id that it has checked.
    #[must_use]
    pub fn with_derived_ids(self) -> Self {
        Self { has_strict_command_ids: false, ..self }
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

    /// Adds the caller's identity, profile and trace context to a request that is forwarded to the leader.
    pub fn pass_on<T>(&self, request: &mut tonic::Request<T>) {
        self.profile.pass_on(request.metadata_mut());
        if let Some(within) = &self.within {
            within.pass_on(request);
        }
        let name = self.name();
        if name.is_some() || self.is_node {
            let value = BinaryMetadataValue::from_bytes(name.as_ref().map_or("", PrincipalName::as_str).as_bytes());
            request.metadata_mut().insert_bin(CALLER_METADATA, value);
        }
        if let Some(id) = self.token_id() {
            request.metadata_mut().insert_bin(TOKEN_ID_METADATA, BinaryMetadataValue::from_bytes(&id.0.to_be_bytes()));
        }
    }

    /// Checks that the caller's token, if it presented one, is still valid. This applies even while access control is
    /// disabled.
    ///
    /// # Errors
    /// Returns [`ApiError::Unauthenticated`] if the token has expired or was revoked, or if the `Authorization` header
    /// is malformed while access control is enabled.
    pub fn check_token(&self) -> Result<(), ApiError> {
        self.check_authorization_header()?;
        match self.identity_claim {
            Some(identity @ Identity { credential: Credential::Token(_), .. }) => {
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
        if self.principals.named(identity_claim.name).is_some_and(|entry| entry.is_suspended()) {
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

/// The longest interval between two checks of whether a stream's credential has expired.
const EXPIRY_CHECK_INTERVAL_MAX: Duration = Duration::from_secs(60 * 60);

impl Identity {
    /// Checks that the credential is still valid.
    fn check_credential(self, principals: &Principals) -> Result<(), ApiError> {
        match (self.credential, self.left(principals)) {
            (Credential::Certificate(_), Some(Duration::ZERO)) => {
                Err(ApiError::Unauthenticated("the certificate has expired"))
            }
            (Credential::Token(_), Some(Duration::ZERO)) => Err(ApiError::Unauthenticated(TOKEN_INVALID)),
            _ => Ok(()),
        }
    }

    /// Returns how long the credential remains valid, capped at `EXPIRY_CHECK_INTERVAL_MAX`, or `None` if it never expires.
    fn left(self, principals: &Principals) -> Option<Duration> {
        let until = match self.credential {
            Credential::ForwardedByNode | Credential::Anonymous => return None,
            Credential::Certificate(until) => Duration::from_secs(until),
            Credential::Token(id) => match principals.token(id) {
                None => Duration::ZERO,
                Some((_, token)) => Duration::from_nanos(token.expires_at?.0),
            },
        };
        Some(until.saturating_sub(Duration::from_nanos(principals.now().0)).min(EXPIRY_CHECK_INTERVAL_MAX))
    }
}

const TOKEN_INVALID: &str = "the token is unknown, expired or revoked";
const AUTHORIZATION_MALFORMED: &str =
    "the Authorization header is malformed: expected Bearer, a space, and a token that starts with cf_";
const TLS_REQUIRED: &str = "tokens are accepted only over TLS";
const CREDENTIAL_REQUIRED: &str = "authentication required: present a certificate or a token";

/// Returns whether an error is a denial that a change of access control, such as a new role or token, could reverse.
pub(super) fn depends_on_access_state(api_error: &ApiError) -> bool {
    match api_error {
        ApiError::Unauthenticated(reason) => ![TLS_REQUIRED, CREDENTIAL_REQUIRED].contains(reason),
        ApiError::Suspended(_) | ApiError::RightMissing { .. } => true,
        _ => false,
    }
}

/// Returns whether an `Authorization` header is a failed attempt to send a token. Any other header that does not hold
/// one of our tokens may be the credential of another service, such as a reverse proxy.
fn is_malformed(header: &http::HeaderValue) -> bool {
    /// What common languages print for a missing value.
    const PLACEHOLDERS: [&str; 6] = ["", "undefined", "null", "None", "nil", "[object Object]"];
    let value = header.to_str().unwrap_or_default().trim();
    let (scheme, credential) = value.split_once(' ').map_or((value, ""), |(scheme, rest)| (scheme, rest.trim()));
    if scheme.eq_ignore_ascii_case("bearer") {
        PLACEHOLDERS.contains(&credential)
    } else {
        scheme.starts_with(TOKEN_PREFIX) || credential.starts_with(TOKEN_PREFIX)
    }
}

/// Returns the request's bearer token without `TOKEN_PREFIX`, or `None` if the request has no token with that prefix.
pub(super) fn bearer(headers: &http::HeaderMap) -> Option<&str> {
    let value = headers.get(http::header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim().strip_prefix(TOKEN_PREFIX))?
}

/// Authenticates a token, which consists of an id and a secret in hexadecimal.
fn by_token(token: &str, principals: &Principals) -> Result<Identity, ApiError> {
    let ended = || ApiError::Unauthenticated(TOKEN_INVALID);
    let (id, secret) = token.split_once('_').ok_or_else(ended)?;
    let id = CommandId(u128::from_str_radix(id, 16).map_err(|_| ended())?);
    let (name, stored_token) = principals.token(id).ok_or_else(ended)?;
    // `blake3::Hash` compares in constant time.
    let is_match = blake3::hash(secret.as_bytes()) == blake3::Hash::from_bytes(stored_token.hash);
    let identity_claim = Identity { name, credential: Credential::Token(id) };
    if is_match { identity_claim.check_credential(principals).map(|()| identity_claim) } else { Err(ended()) }
}

/// Authenticates a stream ticket as the token that it was issued for.
fn by_ticket(ticket: &http::HeaderValue, tickets: &Tickets, principals: &Principals) -> Result<Identity, ApiError> {
    let (name, id) = tickets.verify(ticket)?;
    let identity_claim = Identity { name, credential: Credential::Token(id) };
    identity_claim.check_credential(principals).map(|()| identity_claim)
}

fn forwarded_value(headers: &http::HeaderMap, key: &'static str) -> Option<Bytes> {
    let header = (http::HeaderName::from_static(key), headers.get(key)?.clone());
    let metadata = MetadataMap::from_headers([header].into_iter().collect());
    metadata.get_bin(key)?.to_bytes().ok()
}
