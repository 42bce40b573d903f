//! Accepts the identity provider's tokens.
//!
//! A token's first request is slow: the node verifies the signature, and records the person and their groups
//! with a [`SignIn`] command. The ledger then checks roles as for any other principal. Later requests only look the token
//! up in a cache.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock};

use futures::future::BoxFuture;
use tonic::codegen::http;

use crate::auth::identity::{Credential, Identity, PROVIDER_TOKEN_EXPIRED, foreign_bearer};
use crate::auth::provider_keys::ProviderKeys;
use crate::errors::ApiError;
use crate::pool::Pool;
use crate::reads::Reads;
use counterfoil_core::command::SignIn;
use counterfoil_core::types::{PrincipalId, PrincipalName, Text, Timestamp};
use counterfoil_oidc::{Claims, Keys, Refusal, Verifier};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::text::hidden_characters;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::Principals;

/// The number of cached tokens at which the expired ones are dropped, or else all.
const CACHED_MAX: usize = 16_384;
/// The maximum number of requests whose tokens are being verified or recorded.
const ADMISSIONS_MAX: usize = 4_096;
const NANOSECONDS_PER_SECOND: u64 = 1_000_000_000;

/// The error for each reason to refuse a token.
const REFUSALS: [(Refusal, &str); 8] = [
    (
        Refusal::Malformed,
        "the bearer token is neither a token that starts with cf_ nor a JWT whose standard claims have their standard types",
    ),
    (Refusal::Subject, "the token does not have the claim that oidc.subject_claim names"),
    (Refusal::Issuer, "the token is not from the configured identity provider"),
    (Refusal::Audience, "the token's audience is another application"),
    (Refusal::Algorithm, "the token is unsigned, or its signature algorithm is not accepted"),
    (Refusal::Signature, "the token is not signed with a current key of the identity provider"),
    (Refusal::Expired, PROVIDER_TOKEN_EXPIRED),
    (Refusal::NotYetValid, "the token is not valid yet: check the clock of the identity provider"),
];

/// Without access control, everyone who has an account at the provider could do anything.
pub(super) const REQUIRES_ACCESS_CONTROL: ApiError =
    ApiError::NotAllowed("use single sign-on while access control is disabled");

/// Returns whether this is the reason for which the provider's token was refused.
pub(super) fn is_refusal(reason: &str) -> bool {
    REFUSALS.iter().any(|(_, text)| *text == reason)
}

fn refused(refusal: Refusal) -> ApiError {
    ApiError::Unauthenticated(REFUSALS.iter().find(|(it, _)| *it == refusal).expect("every refusal has a text").1)
}

/// The `[oidc]` section of a node's configuration.
#[derive(Debug, Clone)]
pub struct ProviderSettings {
    /// The provider's keys.
    pub keys: Arc<ProviderKeys>,
    /// The checks of a token.
    pub verifier: Verifier,
    /// The issuer that the ledger records. It differs from that of the tokens if the provider has moved.
    pub recorded_issuer: String,
    /// What `GetCaller` reports.
    pub public: pb::IdentityProvider,
    /// The longest lifetime of a session that is opened with the provider's token.
    pub session_minutes: u16,
}

/// Executes a command in the node's own name.
pub(crate) type Submit = Box<dyn Fn(SignIn) -> BoxFuture<'static, Result<(), ApiError>> + Send + Sync>;

/// Authenticates callers by the provider's tokens. Cheap to clone.
#[derive(Clone)]
pub struct ProviderTokens(Arc<ProviderTokensInner>);

struct ProviderTokensInner {
    settings: ProviderSettings,
    principals: Principals,
    reads: Reads,
    submit: Submit,
    /// The verified tokens, by their hashes.
    verified: RwLock<HashMap<blake3::Hash, VerifiedToken, foldhash::fast::RandomState>>,
    admissions: Pool,
    /// Held during a sign-in, so that the concurrent requests of a new person record it once.
    signing_in: tokio::sync::Mutex<()>,
}

#[derive(Clone)]
struct VerifiedToken {
    claims: Arc<Claims>,
    /// The keys that verified the token. If they change, it is verified again.
    keys: Arc<Keys>,
    identity: Identity,
    /// The value of `AccessPolicy::changes` at which the ledger agreed with the claims.
    changes: u64,
}

impl std::fmt::Debug for ProviderTokens {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("ProviderTokens").field(&self.0.settings.public.issuer).finish()
    }
}

impl ProviderTokens {
    pub(crate) fn new(settings: ProviderSettings, principals: Principals, reads: Reads, submit: Submit) -> Self {
        let (verified, signing_in) = Default::default();
        let admissions = Pool::new(ADMISSIONS_MAX);
        Self(Arc::new(ProviderTokensInner { settings, principals, reads, submit, verified, admissions, signing_in }))
    }

    pub(super) fn session_minutes(&self) -> u16 {
        self.0.settings.session_minutes
    }

    /// Returns the identity of a token that has passed [`Self::admit`].
    pub(super) fn identify(&self, token: &[u8]) -> Result<Identity, ApiError> {
        let hash = blake3::hash(token);
        let unverified = || ApiError::AccessUnconfirmed("the identity provider's token is not verified yet".to_owned());
        let keys = self.0.settings.keys.current().ok_or_else(unverified)?;
        let cached = self.0.verified.read().unwrap_or_else(PoisonError::into_inner).get(&hash).cloned();
        let cached = cached.filter(|it| Arc::ptr_eq(&it.keys, &keys)).ok_or_else(unverified)?;
        if cached.changes != self.0.principals.access_policy().changes {
            self.cache_if_recorded(hash, &cached.claims, &keys)?.ok_or_else(unverified)?;
        }
        cached.identity.check_credential(&self.0.principals).map(|()| cached.identity)
    }

    /// Returns whether a request presents a token that [`Self::admit`] can examine.
    pub(crate) fn has_token(headers: &http::HeaderMap) -> bool {
        foreign_bearer(headers).is_some()
    }

    /// Verifies a request's token, and makes sure that this node's state has its person and groups.
    ///
    /// # Errors
    /// Returns [`ApiError::Unauthenticated`] for an invalid token, and a retryable error if the provider's keys are unknown
    /// or the sign-in cannot be recorded.
    pub(crate) async fn admit(&self, headers: &http::HeaderMap) -> Result<(), ApiError> {
        let _permit = self.0.admissions.take(1).ok_or(ApiError::Overloaded("requests waiting for a sign-in"))?;
        let token = foreign_bearer(headers).and_then(|token| std::str::from_utf8(token).ok());
        let token = token.filter(|token| counterfoil_oidc::is_jwt(token)).ok_or_else(|| refused(Refusal::Malformed))?;
        let hash = blake3::hash(token.as_bytes());
        let (claims, keys) = self.verify(token).await?;
        if self.cache_if_recorded(hash, &claims, &keys)?.is_some() {
            return Ok(());
        }
        let _turn = self.0.signing_in.lock().await;
        // Another request or another node may have recorded the sign-in.
        self.0.reads.wait_for_consistency(Consistency::Linearizable).await?;
        if self.cache_if_recorded(hash, &claims, &keys)?.is_some() {
            return Ok(());
        }
        if !self.0.principals.access_policy().enforced {
            return Err(REQUIRES_ACCESS_CONTROL);
        }
        let stated = self.statement_of(&claims)?;
        (self.0.submit)(stated).await?;
        self.0.reads.wait_for_consistency(Consistency::Linearizable).await?;
        self.cache_if_recorded(hash, &claims, &keys).map(drop)
    }

    /// Verifies a token. If no known key has signed it, the provider may have rotated its keys.
    async fn verify(&self, token: &str) -> Result<(Arc<Claims>, Arc<Keys>), ApiError> {
        let ProviderSettings { keys, verifier, .. } = &self.0.settings;
        let with = |keys: Arc<Keys>| {
            let now = self.0.principals.now().0 / NANOSECONDS_PER_SECOND;
            verifier.verify(token, &keys, now).map(|claims| (Arc::new(claims), keys))
        };
        match keys.current().map(with) {
            None | Some(Err(Refusal::Signature)) => {
                let fresh = keys.refresh().await.map_err(|error| ApiError::AccessUnconfirmed(error.to_string()))?;
                with(fresh).map_err(refused)
            }
            Some(outcome) => outcome.map_err(refused),
        }
    }

    /// Caches a verified token and returns its identity, unless a [`SignIn`] must be recorded first.
    fn cache_if_recorded(
        &self,
        hash: blake3::Hash,
        claims: &Arc<Claims>,
        keys: &Arc<Keys>,
    ) -> Result<Option<Identity>, ApiError> {
        let principals = &self.0.principals;
        let changes = principals.access_policy().changes;
        let Some(recorded) = principals.person(&claims.subject) else { return Ok(None) };
        let stated = self.statement_of(claims)?;
        if stated.issuer != recorded.issuer || is_outdated(&recorded, &stated) {
            return Ok(None);
        }
        let identity = Identity { name: recorded.name, credential: Credential::Provider(claims.expires_at) };
        let mut verified = self.0.verified.write().unwrap_or_else(PoisonError::into_inner);
        if verified.len() >= CACHED_MAX {
            verified.retain(|_, token| token.identity.check_credential(principals).is_ok());
            if verified.len() >= CACHED_MAX / 2 {
                verified.clear();
            }
        }
        verified.insert(hash, VerifiedToken { claims: claims.clone(), keys: keys.clone(), identity, changes });
        Ok(Some(identity))
    }

    /// Translates claims into the ledger's terms. A group without a principal has no roles, and is omitted.
    fn statement_of(&self, claims: &Claims) -> Result<SignIn, ApiError> {
        let group = |name: &String| PrincipalName::new(&format!("{}{name}", SignIn::GROUP_PREFIX));
        let mut groups: Vec<_> = claims.groups.iter().filter_map(group).map(|it| self.0.principals.id_of(it)).collect();
        groups.retain(|id| *id != PrincipalId(0));
        groups.sort_unstable();
        groups.dedup();
        if groups.len() > SignIn::GROUPS_MAX {
            return Err(ApiError::NotAllowed("sign in with more than 256 groups that have roles"));
        }
        let subject = Text::new(&claims.subject).filter(|it| !it.as_str().is_empty());
        let subject = subject.ok_or_else(|| refused(Refusal::Subject))?;
        let known = self.0.principals.person(&claims.subject).map(|person| person.name);
        let name = known.or_else(|| person_name(claims.name.as_deref()?)).ok_or(ApiError::NotAllowed(
            "sign in for the first time without the claim that oidc.name_claim names, or with an unverified address",
        ))?;
        let issued_at = Timestamp(claims.issued_at.saturating_mul(NANOSECONDS_PER_SECOND));
        Ok(SignIn { issuer: Text::cut(&self.0.settings.recorded_issuer), subject, name, groups, issued_at })
    }
}

/// Returns whether a token must be recorded. A newer one always is, so that an older one cannot bring a group back. Two
/// tokens of the same second must not replace each other's groups in turn. Such a token can therefore only add groups, as
/// the recorded token does when one of its groups gets a role.
fn is_outdated(recorded: &SignIn, stated: &SignIn) -> bool {
    let only_adds = || recorded.groups.iter().all(|group| stated.groups.contains(group));
    stated.issued_at > recorded.issued_at
        || (stated.issued_at == recorded.issued_at && stated.groups != recorded.groups && only_adds())
}

/// Returns the name of a new person's principal, unless the text could pose as another name.
fn person_name(text: &str) -> Option<PrincipalName> {
    let name = format!("{}{}", SignIn::PERSON_PREFIX, text.trim());
    let name = name[..name.floor_char_boundary(PrincipalName::LEN_MAX)].trim_end();
    PrincipalName::new(name).filter(|_| !text.trim().is_empty() && hidden_characters(name).next().is_none())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_newer_token_removes_a_group() {
        let person = |issued_at, groups: &[u32]| SignIn {
            issuer: Text::cut("issuer"),
            subject: Text::cut("7"),
            name: PrincipalName::new("sso:ann").unwrap(),
            groups: groups.iter().copied().map(PrincipalId).collect(),
            issued_at: Timestamp(issued_at),
        };
        let cases: [(u64, &[u32], bool); 6] = [
            (6, &[1], true),
            (6, &[1, 2], true),
            (5, &[1, 2, 3], true),
            (5, &[1], false),
            (5, &[3], false),
            (4, &[1, 2, 3], false),
        ];
        for (issued_at, groups, expected) in cases {
            assert_eq!(
                is_outdated(&person(5, &[1, 2]), &person(issued_at, groups)),
                expected,
                "{issued_at} {groups:?}"
            );
        }
    }

    #[test]
    fn a_name_is_shortened_and_has_no_hidden_characters() {
        let name = |text: &str| person_name(text).map(|name| name.to_string());
        assert_eq!(name(" ann@example.com").as_deref(), Some("sso:ann@example.com"));
        assert_eq!(name(&"é".repeat(99)), Some(format!("sso:{}", "é".repeat(30))));
        assert_eq!([name(" "), name("an\u{200b}n"), name("a\nb")], [None, None, None]);
    }
}
