//! The access that was taken away after a restore point, and that the restored ledger must not grant again.
//!
//! The revocations come from the journals of the backups. They become ordinary commands at the start of the new timeline,
//! so they appear in the audit trail. Grants are never carried: an intruder may have made them.

use std::collections::{BTreeMap, BTreeSet};

use super::catalogue::read_manifest;
use super::manifest::{Manifest, PartKind};
use super::part::Records;
use super::plan::Catalogue;
use super::privileges::{People, Privilege, Privileges, Scope, command, set_role};
use super::vault::{MANIFESTS, Vault};
use super::{BackupError, Control, Lineage, id_suffix, ids_in};
use crate::Position;
use counterfoil_core::archive::EventRange;
use counterfoil_core::command::{ApprovalPolicy, Body, CallerRun, Command, Proposal, SetAccess, SignIn};
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::rules::LEVEL_FLOOR;
use counterfoil_core::types::{Over, PrincipalName, Role, Sequence, Timestamp};

/// The maximum number of commands in one proposal.
const COMMANDS_MAX: usize = 256;

/// The revocations after a restore point that were not undone later.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Revocations {
    /// The revoked privileges.
    revoked: BTreeSet<Privilege>,
    /// The source of each revocation that only another timeline has.
    sources: BTreeMap<Privilege, Lineage>,
    /// The people who signed in after the point.
    people: People,
    /// The approval policy, if one was set after the point and is enabled.
    policy: Option<ApprovalPolicy>,
    /// The backups whose manifests cannot be read. Their revocations are unknown.
    unreadable_backups: Vec<String>,
    /// The events after the point that no backup has intact. Their revocations are unknown.
    unread: Vec<EventRange>,
    /// Whether the restored ledger must enable access control.
    pub enables_access_control: bool,
}

/// The commands that repeat the revocations in a restored ledger.
#[derive(Debug)]
pub struct RevocationCommands {
    /// The proposals, which must follow the start of the timeline.
    pub proposals: Vec<Proposal>,
    /// An administrator of the restored ledger, if it has access control. The revocations run in this name.
    pub administrator: Option<PrincipalName>,
}

impl Revocations {
    /// Reads the revocations after the event `last` from the backups in `own`, and those from its `time` on from the
    /// backups of the ledger's other timelines.
    ///
    /// # Errors
    /// Returns an error if the target is unavailable. Damage is reported by [`Self::omissions`].
    pub fn read(
        vault: &dyn Vault,
        own: &Catalogue,
        last: Sequence,
        time: Timestamp,
        control: &Control,
    ) -> Result<Self, BackupError> {
        let Some(newest) = own.newest() else { return Ok(Self::default()) };
        let mut all = Self::of_timeline(vault, &own.backups, last, control, &|_| true)?;
        for (lineage, backups) in other_timelines(vault, own, newest, &mut all.unreadable_backups)? {
            let earlier = backups.iter().filter(|backup| backup.end.time() < time).map(|backup| backup.end.sequence());
            let after = earlier.fold(last_shared_event(newest, &backups[0]).min(last), Sequence::max);
            // A grant undoes only a revocation of its own timeline.
            let other = Self::of_timeline(vault, &backups, after, control, &|record| record.stamp.time >= time)?;
            all.merge(other, &lineage);
        }
        Ok(all)
    }

    /// Reads the revocations that the backups of one timeline have, and that a log which ends at `last` is missing.
    ///
    /// # Errors
    /// Same as [`Self::read`].
    pub fn after_log(vault: &dyn Vault, backups: &[Manifest], last: Position) -> Result<Self, BackupError> {
        // By Raft's leader completeness, a log has every committed entry whose position is not after its end.
        let contained = backups.iter().filter(|backup| backup.end.position() <= Some(last));
        let after = contained.map(|backup| backup.end.sequence()).max().unwrap_or(Sequence(0));
        let is_later = |record: &Record| Position { term: record.stamp.term, index: record.stamp.index } > last;
        Self::of_timeline(vault, backups, after, &Control::default(), &is_later)
    }

    fn of_timeline(
        vault: &dyn Vault,
        backups: &[Manifest],
        after: Sequence,
        control: &Control,
        is_selected: &dyn Fn(&Record) -> bool,
    ) -> Result<Self, BackupError> {
        let mut revocations = Self::default();
        let unread = scan(vault, backups, after, control, &mut |record| {
            if is_selected(record) {
                record.events.iter().for_each(|event| revocations.add(&event.body));
            }
        })?;
        Ok(Self { unread, ..revocations })
    }

    fn add(&mut self, event: &EventBody) {
        match event {
            EventBody::AccessSet(set) => self.enables_access_control = set.enabled,
            EventBody::ApprovalPolicySet(set) => self.policy = set.policy.is_enabled().then(|| set.policy.clone()),
            EventBody::SignedIn(it) => self.add_person(it.person.clone()),
            _ => match Privilege::changed_by(event) {
                Some((privilege, true)) => _ = self.revoked.insert(privilege),
                Some((privilege, false)) => _ = self.revoked.remove(&privilege),
                None => {}
            },
        }
    }

    fn add_person(&mut self, person: SignIn) {
        if self.people.get(&person.name).is_none_or(|known| known.issued_at <= person.issued_at) {
            self.people.insert(person.name, person);
        }
    }

    fn merge(&mut self, other: Self, lineage: &Lineage) {
        self.unread.extend(other.unread);
        self.enables_access_control |= other.enables_access_control;
        self.policy = self.policy.take().or(other.policy);
        other.people.into_values().for_each(|person| self.add_person(person));
        for privilege in other.revoked {
            if self.revoked.insert(privilege.clone()) {
                self.sources.insert(privilege, lineage.clone());
            }
        }
    }

    /// Forgets everything except that access control was enabled.
    #[must_use]
    pub fn skipped(self) -> Self {
        Self { enables_access_control: self.enables_access_control, ..Self::default() }
    }

    /// Describes each revocation, with its timeline if that is not the restored one.
    #[must_use]
    pub fn descriptions(&self) -> Vec<String> {
        let describe = |privilege| match self.sources.get(privilege) {
            Some(Lineage { timeline: Some(id), .. }) => format!("{privilege} (from timeline {id})"),
            Some(_) => format!("{privilege} (from the original timeline)"),
            None => privilege.to_string(),
        };
        let enabling = self.enables_access_control.then(|| "enable access control".to_owned());
        self.revoked.iter().map(describe).chain(enabling).collect()
    }

    /// Describes each restriction of access that is unknown, or that no command can repeat.
    #[must_use]
    pub fn omissions(&self) -> Vec<String> {
        let unread = self.unread.iter().map(|events| format!("no backup has {events} intact"));
        let unreadable = self.unreadable_backups.last().map(|id| format!("some backups cannot be read, such as {id}"));
        let policy =
            self.policy.as_ref().map(|_| "the approval policy was changed, which requires two people".to_owned());
        unread.chain(unreadable).chain(policy).collect()
    }

    /// Drops the revocations of what the restored ledger does not grant, and returns the commands for the others. They
    /// first make `appointed` an administrator, and last enable access control if the ledger had it later.
    ///
    /// # Errors
    /// Returns an error if the ledger would have access control and no administrator, or cannot appoint this one.
    pub fn commands_for(
        &mut self,
        privileges: &Privileges,
        appointed: Option<PrincipalName>,
    ) -> Result<RevocationCommands, BackupError> {
        self.restrict_to(privileges);
        self.enables_access_control = !privileges.is_enforced && (self.enables_access_control || appointed.is_some());
        let mut proposals = Vec::new();
        if let Some(name) = appointed {
            proposals.push(self.appointment(privileges, name)?);
        }
        let has_access_control = privileges.is_enforced || self.enables_access_control;
        let administrator =
            appointed.or_else(|| privileges.administrator_without(&self.revoked)).filter(|_| has_access_control);
        if has_access_control && administrator.is_none() {
            let revocations = self.descriptions();
            return Err(match privileges.policy {
                Some(_) => BackupError::TooFewAdministrators { revocations },
                None => BackupError::NoAdministrator { revocations },
            });
        }
        let revocations = self.revoked.iter().flat_map(|privilege| privilege.revocation(&self.people));
        let enabling = self.enables_access_control.then(|| command(Body::SetAccess(SetAccess { enabled: true })));
        let commands: Vec<Command> = revocations.chain(enabling).collect();
        proposals.extend(commands.chunks(COMMANDS_MAX).map(|commands| proposal(privileges, administrator, commands)));
        Ok(RevocationCommands { proposals, administrator })
    }

    /// Keeps what changes the restored ledger. A person keeps only the groups that the ledger already has for them.
    fn restrict_to(&mut self, privileges: &Privileges) {
        self.policy.take_if(|policy| privileges.policy.as_ref() == Some(&*policy));
        // The restored ledger may not know a person, but must still suspend them.
        self.revoked.retain(|privilege| {
            privileges.granted.contains(privilege)
                || matches!(privilege, Privilege::Active(name) if self.people.contains_key(name))
        });
        for (name, person) in &mut self.people {
            let earlier = privileges.people.get(name).map_or(&[][..], |known| &known.groups);
            person.groups.retain(|group| earlier.contains(group));
            if person.groups.len() < earlier.len() {
                self.revoked.insert(Privilege::Groups(*name));
            }
        }
    }

    /// Returns the proposal that makes a principal an administrator, and keeps the revocations from undoing it.
    fn appointment(&mut self, privileges: &Privileges, name: PrincipalName) -> Result<Proposal, BackupError> {
        let refusal = |reason| BackupError::Appointment { name: name.to_string(), reason };
        if privileges.policy.is_some() {
            return Err(refusal("the approval policy requires two people for a grant; omit --administrator"));
        }
        if privileges.is_suspended(name) || self.revoked.contains(&Privilege::Active(name)) {
            return Err(refusal("the principal is suspended; choose another name"));
        }
        self.revoked.remove(&Privilege::administrator(name));
        let grant = set_role(name, Role::Administrator, &Scope::Resource(Over::Everything), true);
        let grantor = privileges.administrator_without(&BTreeSet::new());
        Ok(proposal(privileges, grantor.filter(|_| privileges.is_enforced), &[command(grant)]))
    }
}

/// Returns a proposal of commands in the name of `caller`.
fn proposal(privileges: &Privileges, caller: Option<PrincipalName>, commands: &[Command]) -> Proposal {
    let run = caller.map(|name| CallerRun { by: privileges.id_of(name), commands: commands.len() as u32 });
    Proposal {
        callers: run.into_iter().collect(),
        // An old ledger is raised to this level before it serves anyway, and may not know these commands below it.
        level: Some(LEVEL_FLOOR),
        // The ledger's time never decreases, so this proposal leaves it unchanged.
        ..Proposal::new(Timestamp(0), commands.to_vec())
    }
}

/// Returns the readable backups that are not in `own`, but descend from the same original cluster. Adds the ids of
/// unreadable ones to `unreadable`, unless `newest` has all their events.
fn other_timelines(
    vault: &dyn Vault,
    own: &Catalogue,
    newest: &Manifest,
    unreadable: &mut Vec<String>,
) -> Result<BTreeMap<Lineage, Vec<Manifest>>, BackupError> {
    let known: BTreeSet<&str> = own.backups.iter().map(|backup| backup.id.as_str()).collect();
    let mut timelines: BTreeMap<Lineage, Vec<Manifest>> = BTreeMap::new();
    for id in ids_in(vault, MANIFESTS)?.iter().filter(|id| !known.contains(id.as_str())) {
        match read_manifest(vault, id) {
            Ok(backup) if backup.cluster_after_forks(0) == newest.cluster_after_forks(0) => {
                timelines.entry(Lineage::of(&backup)).or_default().push(backup);
            }
            Ok(_) => {}
            Err(error @ BackupError::Target { .. }) => return Err(error),
            Err(_) if newest.cluster().is_some_and(|own| id.ends_with(&id_suffix(own))) && *id < newest.id => {}
            Err(_) => unreadable.push(id.clone()),
        }
    }
    timelines.remove(&Lineage::of(newest));
    Ok(timelines)
}

/// Returns the last event that the timelines of two backups have in common.
fn last_shared_event(one: &Manifest, other: &Manifest) -> Sequence {
    let shared = one.timelines.iter().zip(&other.timelines).take_while(|(one, other)| one.id == other.id).count();
    let forks = one.timelines[shared..].iter().chain(&other.timelines[shared..]);
    Sequence(forks.map(|fork| fork.fork_sequence).min().unwrap_or(0))
}

/// Visits the records after the event `after` in the backups of one timeline. Returns the ranges that none has intact.
fn scan(
    vault: &dyn Vault,
    backups: &[Manifest],
    after: Sequence,
    control: &Control,
    visit: &mut dyn FnMut(&Record),
) -> Result<Vec<EventRange>, BackupError> {
    let end = backups.iter().map(|backup| backup.end.sequence).max().unwrap_or(0);
    let parts = backups.iter().flat_map(|backup| backup.parts_of(PartKind::Journal).map(move |part| (backup, part)));
    let mut parts: Vec<_> = parts.filter(|(_, part)| part.last > after.0).collect();
    let mut next = after.plus(1);
    let mut unread = Vec::new();
    while next.0 <= end {
        // Each part is tried once. Of those that have the event, the one that starts last has the least to skip.
        let with_next = parts.iter().enumerate().filter(|(_, (_, part))| (part.first..=part.last).contains(&next.0));
        let Some((index, _)) = with_next.max_by_key(|(_, (_, part))| part.first) else {
            let resumes = parts.iter().map(|(_, part)| part.first).filter(|first| *first > next.0).min();
            let last = Sequence(resumes.map_or(end, |first| first - 1));
            unread.push(EventRange { first: next, last });
            next = last.plus(1);
            continue;
        };
        let (backup, part) = parts.swap_remove(index);
        let mut records = Records::around(vault, &[backup], next);
        while next.0 <= part.last {
            let record = match records.next() {
                Ok(Some(stored)) => stored.record,
                Err(error) if error.object().is_none() => return Err(error),
                Ok(None) | Err(_) => break,
            };
            if record.view().last_sequence() >= next {
                next = record.view().last_sequence().plus(1);
                visit(&record);
            }
        }
        control.check()?;
        control.record_transfer(part.bytes);
    }
    Ok(unread)
}
