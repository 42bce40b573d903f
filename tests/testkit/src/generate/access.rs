//! Generates sequences with access control: changes of roles, and proposals from principals that may not send them.

use counterfoil_core::command::{
    AccountDescription, AddToken, Body, Command, DescribeAccount, RateLimits, RemoveToken, SetAccess, SetKeyWindow,
    SetRateLimits, SetRole, SuspendPrincipal,
};
use counterfoil_core::rules::{ARCHIVE_SINCE, SESSIONS_SINCE};
use counterfoil_core::types::{AccountId, Over, PlantId, PrefixId, PrincipalId, PrincipalName, Role, Timestamp};

use super::Generator;
use super::accounting::{NAMES, account_name};
use crate::fold::Fold;
use crate::swarm::FIRST_TRADER;
use counterfoil_rng::Rng;

/// The principals, in the order of their ids. The first starts with every role over everything.
const PRINCIPALS: [&str; 4] = ["root", "ann", "bob", "desk"];
const ROOT: PrincipalId = PrincipalId(1);
/// The roles that can be granted over any scope.
const SCOPED_ROLES: [Role; 4] = [Role::Reader, Role::Trader, Role::Planner, Role::Operator];

/// A proposal and its caller.
#[derive(Debug, Clone)]
pub struct SentProposal {
    /// The caller of every command.
    pub by: PrincipalId,
    /// The leader's time.
    pub time: Timestamp,
    /// The commands.
    pub commands: Vec<Command>,
}

fn name(text: &str) -> PrincipalName {
    PrincipalName::new(text).expect("a valid name")
}

fn set_role(principal: &str, role: Role, over: Over, granted: bool) -> Body {
    Body::SetRole(Box::new(SetRole { principal: name(principal), role, over, granted, prefix: None }))
}

fn grant_prefix(rng: &mut Rng, fold: &Fold) -> Body {
    let prefix = Some(account_name(rng.pick::<&str>(&["members", "members", "members:ann", "member", "outlet"])));
    let (principal, role) = (name(rng.pick::<&str>(&PRINCIPALS[1..])), *rng.pick(&SCOPED_ROLES));
    let role = if fold.level >= 4 && rng.chance(10) { Role::Controller } else { role };
    Body::SetRole(Box::new(SetRole { principal, role, over: Over::Prefix(PrefixId(0)), granted: true, prefix }))
}

fn name_account((account, name): (u64, &str)) -> Body {
    let description = AccountDescription { name: Some(account_name(name)), ..AccountDescription::default() };
    Body::DescribeAccount(Box::new(DescribeAccount { account: AccountId(account), description }))
}

impl Generator {
    /// Returns the commands that create the principals and enable access control.
    pub fn access_preamble(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<Command> {
        let mut bodies: Vec<_> = Role::ALL
            .iter()
            .filter(|role| **role != Role::Controller || fold.level >= 4)
            .map(|role| set_role(PRINCIPALS[0], *role, Over::Everything, true))
            .collect();
        for principal in &PRINCIPALS[1..] {
            bodies.push(set_role(principal, Role::Reader, Over::SameAs(ROOT), true));
            bodies.push(set_role(principal, Role::Reader, Over::SameAs(ROOT), false));
        }
        if rng.chance(50) {
            // Let this principal trade everywhere, so that it has enough open orders for a suspension to cancel.
            bodies.push(set_role(PRINCIPALS[1], Role::Trader, Over::Everything, true));
        }
        for _ in 0..rng.below(16) {
            let (principal, role) = (*rng.pick(&PRINCIPALS[1..]), *rng.pick(&SCOPED_ROLES));
            bodies.push(set_role(principal, role, self.scope(rng, fold), true));
        }
        if self.uses_accounting(fold) {
            bodies.extend((FIRST_TRADER..).zip(NAMES).take(self.swarm.traders as usize).map(name_account));
            bodies.extend((0..rng.below(12)).map(|_| grant_prefix(rng, fold)));
        }
        bodies.push(Body::SetAccess(SetAccess { enabled: true }));
        bodies.into_iter().map(|body| self.command(body)).collect()
    }

    /// Returns the next proposals. Two callers often send the same commands, in either order. This tests that one
    /// caller's command can be denied under an id that the other caller uses before or afterwards.
    pub fn access_proposals(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<SentProposal> {
        let (time, commands) = if rng.chance(20) {
            let body = self.access_change(rng, fold);
            (self.now, vec![self.annotated_command(rng, fold, body)])
        } else {
            self.proposal(rng, fold)
        };
        // Zero is the anonymous caller.
        let other = PrincipalId(rng.below(PRINCIPALS.len() as u64 + 1) as u32);
        let callers: &[PrincipalId] = match rng.below(6) {
            0 => &[ROOT],
            1 => &[ROOT, other],
            2 | 3 => &[other, ROOT],
            4 => &[other, ROOT, other],
            _ => &[other],
        };
        callers.iter().map(|by| SentProposal { by: *by, time, commands: commands.clone() }).collect()
    }

    fn access_change(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let principal = if rng.chance(5) { PRINCIPALS[0] } else { *rng.pick(&PRINCIPALS[1..]) };
        let known_or_not = name(if rng.chance(10) { "stranger" } else { principal });
        match rng.below(21) {
            0..3 if self.uses_accounting(fold) => grant_prefix(rng, fold),
            0..7 => set_role(principal, *rng.pick(&SCOPED_ROLES), self.scope(rng, fold), true),
            7..12 => {
                let roles = self.sent.iter().filter_map(|command| match &command.body {
                    Body::SetRole(set) => Some(SetRole::clone(set)),
                    _ => None,
                });
                let earlier = rng.pick(&roles.collect::<Vec<_>>()).clone();
                let keeps_root_useful = earlier.principal == name(PRINCIPALS[0]) && earlier.role != Role::Administrator;
                Body::SetRole(Box::new(SetRole { granted: keeps_root_useful, ..earlier }))
            }
            12 if fold.level >= 5 => {
                let [commands_per_second, reads_per_second] =
                    [(); 2].map(|()| rng.chance(50).then(|| rng.below(3) as u32 * 1_000_000));
                let limits = RateLimits { commands_per_second, reads_per_second };
                Body::SetRateLimits(Box::new(SetRateLimits { principal: known_or_not, limits }))
            }
            12..16 => Body::SuspendPrincipal(Box::new(SuspendPrincipal {
                principal: known_or_not,
                suspended: rng.chance(40),
            })),
            16 => {
                let expires_at = rng.chance(50).then(|| self.deadline(rng));
                let mut tokens = self.sent.iter().rev().filter_map(|command| match &command.body {
                    Body::AddToken(token) => Some((token.principal, Some(command.id))),
                    _ => None,
                });
                let session =
                    tokens.nth(rng.below(2) as usize).filter(|_| fold.level >= SESSIONS_SINCE && rng.chance(60));
                let (principal, parent) = session.unwrap_or((known_or_not, None));
                Body::AddToken(Box::new(AddToken { principal, hash: [7; 32], expires_at, parent }))
            }
            17 | 18 => {
                let token = self.sent.iter().rfind(|command| matches!(command.body, Body::AddToken(_)));
                Body::RemoveToken(RemoveToken { token: token.unwrap_or(&self.sent[0]).id })
            }
            // The key window is a year, so that no command id expires before a test retries the command.
            19 if fold.level >= ARCHIVE_SINCE => {
                Body::SetKeyWindow(SetKeyWindow { seconds: rng.chance(50).then_some(365 * 86_400) })
            }
            _ => Body::SetAccess(SetAccess { enabled: rng.chance(80) }),
        }
    }

    fn scope(&self, rng: &mut Rng, fold: &Fold) -> Over {
        let plants: Vec<PlantId> = fold.production.plants.keys().copied().collect();
        match rng.below(12) {
            0 => Over::Everything,
            1 | 2 => Over::SameAs(PrincipalId(rng.between(2, PRINCIPALS.len() as u64 + 1) as u32)),
            3..6 if !plants.is_empty() => Over::Plant(*rng.pick(&plants)),
            3..8 => Over::Market(self.market(rng).market),
            _ => Over::Account(self.account(rng)),
        }
    }
}
