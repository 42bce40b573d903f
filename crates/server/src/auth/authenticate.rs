//! Who asks, and what they may: by certificate, by token, or by what a node says that passes a request on.
//!
//! What a command does the ledger asks itself, where it is carried out. Everything else is asked here, of a copy of the
//! ledger's principals ([`Principals`]) that is as new as what this node answers from.

use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use bytes::Bytes;
use tonic::codegen::http;
use tonic::metadata::{BinaryMetadataValue, MetadataMap};

use crate::auth::quota::Quota;
use crate::errors::Refusal;
use crate::forward::FORWARDED_METADATA;
use crate::trace::{OpenSpan, Within};
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, CommandId, Over, PlantId, PrincipalId, PrincipalName, Role, Timestamp};
use counterfoil_machine as machine;
use counterfoil_net::Peer;
use counterfoil_proto::convert::access::TOKEN_PREFIX;
use counterfoil_replication::{Measure, Principals};

/// The metadata in which a node says who sent a request that it passes on; empty of what it asks for itself.
const CALLER_METADATA: &str = "counterfoil-caller-bin";

/// Who sent a request.
#[derive(Debug, Clone)]
pub struct Caller {
    principals: Principals,
    who: Option<Who>,
    /// Came by TLS, and showed nothing.
    is_stranger: bool,
    /// A node of the cluster, for itself.
    is_node: bool,
    quota: Option<Arc<Quota>>,
    /// The span of the request, if it is traced.
    within: Option<Within>,
}

#[derive(Debug, Clone, Copy)]
struct Who {
    name: PrincipalName,
    shown: Shown,
}

/// By what somebody is known.
#[derive(Debug, Clone, Copy)]
enum Shown {
    /// A certificate that is valid until then, in seconds since the Unix epoch.
    Certificate(u64),
    Token(CommandId),
    /// The word of a node, which has seen either.
    Word,
}

/// What a request takes, besides what its commands do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// Nothing: everybody who is let in may ask.
    Nothing,
    /// Any role. What is shown then is what the caller may read.
    AnyRole,
    /// A right.
    Right(Right),
    /// To read any plant: what is made of what is common to all.
    AnyPlant,
}

impl Need {
    /// To read something.
    #[must_use]
    pub const fn to_read(over: Over) -> Self {
        Self::Right(Right { role: Role::Reader, over })
    }

    /// To read everything.
    pub const TO_READ_ALL: Self = Self::to_read(Over::Everything);
    /// To run the cluster.
    pub const TO_OPERATE: Self = Self::Right(Right { role: Role::Operator, over: Over::Everything });
    /// To say who may do what.
    pub const TO_ADMINISTER: Self = Self::Right(Right { role: Role::Administrator, over: Over::Everything });
}

impl Caller {
    /// Who sent a request on this connection.
    ///
    /// # Errors
    /// When it has a token that is none, or comes without TLS.
    pub fn identify(headers: &http::HeaderMap, peer: &Peer, principals: &Principals) -> Result<Self, Refusal> {
        let identity = peer.identity();
        let who = if let Some(token) = bearer(headers) {
            if identity.is_none() {
                return Err(Refusal::Unauthenticated("a token is taken over TLS alone"));
            }
            Some(by_token(token, principals)?)
        } else if identity.is_some_and(|identity| identity.is_member) && headers.contains_key(FORWARDED_METADATA) {
            let said = passed_on(headers);
            if said.as_ref().is_some_and(Bytes::is_empty) {
                return Ok(Self::node(principals.clone()));
            }
            let name = said.and_then(|name| PrincipalName::new(std::str::from_utf8(&name).ok()?));
            name.map(|name| Who { name, shown: Shown::Word })
        } else {
            identity.and_then(|identity| {
                let name = PrincipalName::new(identity.name.as_deref()?)?;
                Some(Who { name, shown: Shown::Certificate(identity.valid_until) })
            })
        };
        let is_stranger = who.is_none() && identity.is_some_and(|identity| !identity.is_certified);
        Ok(Self { principals: principals.clone(), who, is_stranger, is_node: false, quota: None, within: None })
    }

    /// This node, or another one of the cluster, for itself.
    #[must_use]
    pub const fn node(principals: Principals) -> Self {
        Self { principals, who: None, is_stranger: false, is_node: true, quota: None, within: None }
    }

    /// Whether it is a node, for itself.
    #[must_use]
    pub const fn is_node(&self) -> bool {
        self.is_node
    }

    /// The caller that the layer found.
    ///
    /// # Errors
    /// When the request did not come through it.
    pub fn of<T>(request: &tonic::Request<T>) -> Result<Self, Refusal> {
        request.extensions().get::<Self>().cloned().ok_or(Refusal::NotAllowed("go around the access check"))
    }

    /// Nobody in particular, where no rights are asked for.
    #[cfg(any(test, feature = "testing"))]
    #[must_use]
    pub fn anybody() -> Self {
        Self { is_node: false, ..Self::node(Principals::default()) }
    }

    /// The same, whose commands are counted.
    #[must_use]
    pub fn with_quota(self, quota: Option<Arc<Quota>>) -> Self {
        Self { quota, ..self }
    }

    /// The same, whose request is this span of a trace.
    #[must_use]
    pub fn within(self, within: Option<Within>) -> Self {
        Self { within, ..self }
    }

    /// A part of the request's trace, about so many commands, if it is traced.
    #[must_use]
    pub fn span(&self, name: &'static str, commands: usize) -> Option<OpenSpan> {
        self.within.as_ref().map(|within| within.span(name, commands))
    }

    /// Takes commands of what the caller may give.
    ///
    /// # Errors
    /// When there have been too many.
    pub fn take(&self, commands: usize) -> Result<(), Refusal> {
        self.quota.as_ref().map_or(Ok(()), |quota| quota.take(commands))
    }

    /// How long it is until the caller may give commands again.
    #[must_use]
    pub fn commands_owed(&self) -> Duration {
        self.quota.as_ref().map_or(Duration::ZERO, |quota| quota.commands_owed())
    }

    /// What certificate or token show.
    #[must_use]
    pub fn name(&self) -> Option<PrincipalName> {
        self.who.map(|who| who.name)
    }

    /// The caller's number; zero for whom nothing was ever granted.
    #[must_use]
    pub fn id(&self) -> PrincipalId {
        self.name().map(|name| self.principals.id_of(name)).unwrap_or_default()
    }

    /// What requests are measured by now.
    #[must_use]
    pub fn measure(&self) -> Measure {
        self.principals.measure()
    }

    /// All principals.
    #[must_use]
    pub const fn principals(&self) -> &Principals {
        &self.principals
    }

    /// Names the caller to the leader, and the trace.
    pub fn pass_on<T>(&self, request: &mut tonic::Request<T>) {
        if let Some(within) = &self.within {
            within.pass_on(request);
        }
        let name = self.name();
        if name.is_some() || self.is_node {
            let value = BinaryMetadataValue::from_bytes(name.as_ref().map_or("", PrincipalName::as_str).as_bytes());
            request.metadata_mut().insert_bin(CALLER_METADATA, value);
        }
    }

    /// Whether the caller has what a request takes. Everybody has, as long as rights are not asked for.
    ///
    /// # Errors
    /// What is missing.
    pub fn check(&self, need: Need) -> Result<(), Refusal> {
        if need == Need::Nothing || self.is_node {
            return Ok(());
        }
        if self.is_stranger {
            return Err(Refusal::Unauthenticated("the caller shows neither a certificate nor a token"));
        }
        if !self.measure().asks {
            return Ok(());
        }
        let unnamed = "rights are asked for here, and the caller shows neither a certificate with a name nor a token";
        let who = self.who.ok_or(Refusal::Unauthenticated(unnamed))?;
        who.check_shown(&self.principals)?;
        if self.principals.named(who.name).is_some_and(|entry| entry.is_suspended()) {
            return Err(Refusal::Suspended(who.name.to_string()));
        }
        let missing = match need {
            Need::Nothing => return Ok(()),
            Need::AnyRole if self.principals.may_anything(who.name) => return Ok(()),
            Need::Right(right) if self.principals.may(who.name, right) => return Ok(()),
            Need::AnyPlant if self.principals.may_in_a_plant(who.name, Role::Reader) => return Ok(()),
            Need::AnyRole => "any role".to_owned(),
            Need::Right(right) => format!("the role {right}"),
            Need::AnyPlant => "the role reader over a plant".to_owned(),
        };
        Err(Refusal::RightMissing { principal: who.name.to_string(), missing })
    }

    /// Whether the caller could say who may do what, though rights were asked for.
    #[must_use]
    pub fn administers(&self) -> bool {
        let right = Right { role: Role::Administrator, over: Over::Everything };
        self.name().is_some_and(|name| self.principals.may(name, right))
    }

    /// Whether rights are asked for, and the caller may not read everything.
    #[must_use]
    pub fn reads_in_part(&self) -> bool {
        self.check(Need::TO_READ_ALL).is_err()
    }

    /// Whether the caller may read an account.
    #[must_use]
    pub fn reads(&self, account: AccountId) -> bool {
        self.check(Need::to_read(Over::Account(account))).is_ok()
    }

    /// Whether the caller may read a plant.
    #[must_use]
    pub fn reads_plant(&self, plant: PlantId) -> bool {
        self.check(Need::to_read(Over::Plant(plant))).is_ok()
    }

    /// Waits until the caller no longer has what a stream takes.
    pub async fn loses(&self, need: Need) -> Refusal {
        let mut changes = self.principals.changes();
        loop {
            changes.mark_unchanged();
            if let Err(refusal) = self.check(need) {
                return refusal;
            }
            let ends = async {
                match self.who.map(|who| who.left(&self.principals)) {
                    Some(Some(left)) => tokio::time::sleep(left).await,
                    _ => std::future::pending().await,
                }
            };
            tokio::select! {
                changed = changes.changed() => if changed.is_err() {
                    return Refusal::ShuttingDown;
                },
                () = ends => {}
            }
        }
    }
}

/// A stream looks again this often at least whether what its caller has shown has ended.
const LOOK_MAX: Duration = Duration::from_secs(60 * 60);

impl Who {
    /// Whether what was shown still counts.
    fn check_shown(self, principals: &Principals) -> Result<(), Refusal> {
        match (self.shown, self.left(principals)) {
            (Shown::Certificate(_), Some(Duration::ZERO)) => {
                Err(Refusal::Unauthenticated("the certificate has expired"))
            }
            (Shown::Token(_), Some(Duration::ZERO)) => Err(Refusal::Unauthenticated(TOKEN_ENDED)),
            _ => Ok(()),
        }
    }

    /// How long what was shown still counts; `None` for ever.
    fn left(self, principals: &Principals) -> Option<Duration> {
        let until = match self.shown {
            Shown::Word => return None,
            Shown::Certificate(until) => Duration::from_secs(until),
            Shown::Token(id) => match principals.token(id) {
                None => Duration::ZERO,
                Some((_, token)) => Duration::from_nanos(token.expires_at?.0),
            },
        };
        Some(until.saturating_sub(Duration::from_nanos(now().0)).min(LOOK_MAX))
    }
}

const TOKEN_ENDED: &str = "the token is unknown, or it has ended";

fn now() -> Timestamp {
    let since = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_nanos()).unwrap_or(u64::MAX))
}

/// The token that a request brings. Another service's is none of ours, and was never looked at.
fn bearer(headers: &http::HeaderMap) -> Option<&str> {
    let value = headers.get(http::header::AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim().strip_prefix(TOKEN_PREFIX))?
}

/// Who has a token: its id and its secret, in hexadecimal.
fn by_token(token: &str, principals: &Principals) -> Result<Who, Refusal> {
    let ended = || Refusal::Unauthenticated(TOKEN_ENDED);
    let (id, secret) = token.split_once('_').ok_or_else(ended)?;
    let id = CommandId(u128::from_str_radix(id, 16).map_err(|_| ended())?);
    let (name, known) = principals.token(id).ok_or_else(ended)?;
    // It takes as long whatever the secret is.
    let is_it = blake3::hash(secret.as_bytes()) == blake3::Hash::from_bytes(known.hash);
    let who = Who { name, shown: Shown::Token(id) };
    if is_it { who.check_shown(principals).map(|()| who) } else { Err(ended()) }
}

fn passed_on(headers: &http::HeaderMap) -> Option<Bytes> {
    let metadata = MetadataMap::from_headers(headers.clone());
    metadata.get_bin(CALLER_METADATA)?.to_bytes().ok()
}
