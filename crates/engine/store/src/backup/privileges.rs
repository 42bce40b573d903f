//! The access that a restored ledger grants, and the commands that take a part of it away.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::identity::random_u128;
use counterfoil_core::Ledger;
use counterfoil_core::access::PrincipalEntry;
use counterfoil_core::command::{
    ApprovalPolicy, Body, Command, DecideRequest, Decision, RemoveToken, SetRole, SignIn, SuspendPrincipal,
};
use counterfoil_core::event::{EventBody, Right};
use counterfoil_core::types::{
    AccountName, CommandId, Over, PrincipalId, PrincipalName, Role, Sequence, Text, Timestamp,
};

/// Something that gives access, and that one command takes away.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Privilege {
    /// A request that waits for approval, and the id of its command. Another timeline can reuse the request's number.
    Request(Sequence, CommandId),
    /// A token.
    Token(CommandId),
    /// A principal's role.
    Role(PrincipalName, Role, Scope),
    /// A person's membership of groups that the identity provider no longer states.
    Groups(PrincipalName),
    /// A principal that is not suspended.
    Active(PrincipalName),
}

/// What a role applies to. A prefix has its text, because its id can differ between timelines.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scope {
    /// Anything but a prefix.
    Resource(Over),
    /// A prefix of account names.
    Prefix(String),
}

impl Scope {
    fn new(over: Over, prefix: Option<&AccountName>) -> Self {
        prefix.map_or(Self::Resource(over), |prefix| Self::Prefix(prefix.as_str().to_owned()))
    }
}

impl fmt::Display for Privilege {
    /// Describes the revocation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(request, _) => write!(f, "decline approval request {request}"),
            Self::Token(id) => write!(f, "revoke token {:032x}", id.0),
            Self::Role(name, role, Scope::Resource(over)) => {
                write!(f, "revoke from {name}: {}", Right { role: *role, over: *over })
            }
            Self::Role(name, role, Scope::Prefix(prefix)) => {
                write!(f, "revoke from {name}: {} over the name prefix {prefix}", format!("{role:?}").to_lowercase())
            }
            Self::Groups(name) => write!(f, "remove {name} from the groups that the person has left"),
            Self::Active(name) => write!(f, "suspend {name}"),
        }
    }
}

impl Privilege {
    /// Returns the administrator role over everything.
    pub fn administrator(name: PrincipalName) -> Self {
        Self::Role(name, Role::Administrator, Scope::Resource(Over::Everything))
    }

    /// Returns the privilege that an event changes, and whether the event takes it away.
    pub fn changed_by(event: &EventBody) -> Option<(Self, bool)> {
        match event {
            EventBody::RequestDecided(decided) if decided.decision == Decision::Decline => {
                Some((Self::Request(decided.request.id, decided.request.command.id), true))
            }
            EventBody::TokenRemoved(removed) => Some((Self::Token(removed.token), true)),
            EventBody::RoleSet(set) => {
                Some((Self::Role(set.name, set.role, Scope::new(set.over, set.prefix.as_ref())), !set.granted))
            }
            EventBody::PrincipalSuspended(change) => Some((Self::Active(change.name), change.suspended)),
            _ => None,
        }
    }

    /// Returns the commands that take this privilege away. `people` has what the restored ledger must record about them.
    pub fn revocation(&self, people: &People) -> Vec<Command> {
        let sign_in = |name: &PrincipalName| people.get(name).map(|person| Body::SignIn(Box::new(person.clone())));
        let bodies = match self {
            Self::Request(request, _) => {
                let comment = Text::cut("declined after the restore point");
                let decline = DecideRequest { request: *request, decision: Decision::Decline, comment };
                vec![Body::DecideRequest(Box::new(decline))]
            }
            Self::Token(token) => vec![Body::RemoveToken(RemoveToken { token: *token })],
            Self::Role(principal, role, scope) => vec![set_role(*principal, *role, scope, false)],
            Self::Groups(principal) => sign_in(principal).into_iter().collect(),
            Self::Active(principal) => {
                let suspend = SuspendPrincipal { principal: *principal, suspended: true };
                sign_in(principal).into_iter().chain([Body::SuspendPrincipal(Box::new(suspend))]).collect()
            }
        };
        bodies.into_iter().map(command).collect()
    }
}

pub(super) fn command(body: Body) -> Command {
    Command { id: CommandId(random_u128()), linked: false, body, annotations: None }
}

pub(super) fn set_role(principal: PrincipalName, role: Role, scope: &Scope, granted: bool) -> Body {
    let (over, prefix) = match scope {
        Scope::Resource(over) => (*over, None),
        Scope::Prefix(text) => (Over::Everything, Some(AccountName::new(text).expect("a stored prefix"))),
    };
    Body::SetRole(Box::new(SetRole { principal, role, over, granted, prefix }))
}

/// What the identity provider last stated about each person.
pub(super) type People = BTreeMap<PrincipalName, SignIn>;

/// One way in which a principal is an administrator.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Administrator {
    name: PrincipalName,
    requires: Vec<Privilege>,
}

/// The access that a restored ledger grants.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Privileges {
    /// Whether access control is enabled.
    pub is_enforced: bool,
    /// The approval policy, if one is enabled. It requires two administrators, and approval for every grant.
    pub(super) policy: Option<ApprovalPolicy>,
    pub(super) granted: BTreeSet<Privilege>,
    pub(super) people: People,
    ids: BTreeMap<PrincipalName, PrincipalId>,
    administrators: Vec<Administrator>,
}

impl Privileges {
    pub(super) fn of(ledger: &Ledger) -> Self {
        let access = ledger.access();
        let policy = access.approval_policy().cloned();
        let mut privileges = Self { is_enforced: ledger.access_control_enabled(), policy, ..Self::default() };
        let requests = ledger.waiting_requests(Timestamp(0));
        privileges.granted.extend(requests.map(|it| Privilege::Request(it.request.id, it.request.command.id)));
        for entry in access.principals() {
            let name = entry.principal.name;
            privileges.ids.insert(name, entry.principal.id);
            privileges.people.extend(entry.person().map(|person| (name, person.clone())));
            // A new timeline ends every session anyway.
            let tokens = entry.tokens().filter(|token| access.token_parent(token.id).is_none());
            privileges.granted.extend(tokens.map(|token| Privilege::Token(token.id)));
            privileges.granted.extend((!entry.principal.suspended).then_some(Privilege::Active(name)));
            let scope = |over| Scope::new(over, if let Over::Prefix(id) = over { access.prefix(id) } else { None });
            privileges.granted.extend(entry.roles().map(|it| Privilege::Role(name, it.role, scope(it.over))));
            privileges.administrators.extend(administrators(ledger, entry));
        }
        privileges
    }

    /// Returns the first administrator that keeps the role if these privileges are revoked, unless too few keep it.
    pub(super) fn administrator_without(&self, revoked: &BTreeSet<Privilege>) -> Option<PrincipalName> {
        let remains = |privilege| self.granted.contains(privilege) && !revoked.contains(privilege);
        let mut remaining = self.administrators.iter().filter(|it| it.requires.iter().all(remains));
        let first = remaining.next()?.name;
        (self.policy.is_none() || remaining.any(|other| other.name != first)).then_some(first)
    }

    /// Returns a principal's id, or the id that it gets if it is the next to be added.
    pub(super) fn id_of(&self, name: PrincipalName) -> PrincipalId {
        self.ids.get(&name).copied().unwrap_or(PrincipalId(self.ids.len() as u32 + 1))
    }

    pub(super) fn is_suspended(&self, name: PrincipalName) -> bool {
        self.ids.contains_key(&name) && !self.granted.contains(&Privilege::Active(name))
    }
}

/// Returns the ways in which a principal may be an administrator: directly, or through a group.
fn administrators<'a>(ledger: &'a Ledger, entry: &'a PrincipalEntry) -> impl Iterator<Item = Administrator> + 'a {
    let name = entry.principal.name;
    entry.roles().filter(|right| right.role == Role::Administrator).filter_map(move |right| {
        let holder = match right.over {
            Over::Everything => name,
            Over::SameAs(group) => ledger.access().principal(group)?.principal.name,
            _ => return None,
        };
        let own = Privilege::Role(name, Role::Administrator, Scope::Resource(right.over));
        Some(Administrator { name, requires: vec![Privilege::Active(name), own, Privilege::administrator(holder)] })
    })
}
