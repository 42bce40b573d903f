//! The client that uses archived history: it reads old records, and reverses and retries its archived transfers.

use std::collections::VecDeque;
use std::time::Duration;

use api::command::Body;
use counterfoil_client::{Client, ClientError, api, id_to_bytes};
use counterfoil_core::types::CommandId;
use counterfoil_rng::Rng;

use crate::archiving::Archiving;
use crate::backups::tolerate;
use crate::host::Host;
use crate::operator::Membership;
use crate::workload::{ASSETS, FIRST_TRADER, ISSUER, KEY_WINDOW_SECONDS, SharedState, client};

/// Derives a separate random stream for this client.
const STREAM: u64 = 0x636f_6c64_0000_0000;
/// The start of this client's command ids, which no other client uses.
const FIRST_ID: u128 = 0xa7c4_17ed << 64;
/// The maximum pause between two operations, in milliseconds.
const PAUSE_MS_MAX: u64 = 1_000;
/// The time allowed for a read of old records.
const READ_TIMEOUT: Duration = Duration::from_secs(3);

struct ArchiveClient<'a> {
    archiving: &'a Archiving,
    notes: &'a SharedState,
    cluster: Client,
    random: Rng,
    last_id: u128,
    /// The transfers that have not been retried or reversed yet, oldest first, each with its sequence.
    transfers: VecDeque<(u64, api::Command)>,
}

/// Uses archived history and verifies new volumes until the workload stops. Does nothing without an archive.
///
/// # Errors
/// Returns an error on a violation, or on any client error other than a server error or a timeout.
pub async fn use_archive(
    archiving: Option<&Archiving>,
    notes: &SharedState,
    (hosts, membership): (&[Host], &Membership),
    seed: u64,
) -> turmoil::Result {
    if let Some(archiving) = archiving {
        notes.wait_until_ready().await;
        let cluster = client(&hosts.iter().map(|host| host.id).collect::<Vec<_>>())?;
        let (random, transfers) = (Rng::new(seed ^ STREAM), VecDeque::new());
        let mut user = ArchiveClient { archiving, notes, cluster, random, last_id: FIRST_ID, transfers };
        let mut needs_window = archiving.settings.has_key_window;
        while !notes.is_stopped() {
            tokio::time::sleep(Duration::from_millis(user.random.below(PAUSE_MS_MAX))).await;
            archiving.check_new_volumes(hosts).await?;
            if needs_window {
                let command = user.command(Body::SetKeyWindow(api::SetKeyWindow { seconds: KEY_WINDOW_SECONDS }));
                needs_window = user.submit(&command).await?.is_none_or(|result| result.rejection != 0);
            }
            user.fill_journal().await?;
            match user.random.below(3) {
                0 => user.transfer().await?,
                1 => user.use_archived_transfer().await?,
                _ => user.read(&membership.members()).await?,
            }
        }
    }
    notes.end();
    Ok(())
}

impl ArchiveClient<'_> {
    fn command(&mut self, body: Body) -> api::Command {
        self.last_id += 1;
        api::Command { id: id_to_bytes(CommandId(self.last_id)), linked: false, body: Some(body) }
    }

    async fn submit(&self, command: &api::Command) -> Result<Option<api::CommandResult>, ClientError> {
        let results = tolerate(self.notes.submit(&self.cluster, vec![command.clone()]).await)?;
        Ok(results.and_then(|mut results| results.pop()))
    }

    /// Sends a transaction with 8 KiB of metadata. The other clients alone would fill only a few segments in a run.
    async fn fill_journal(&mut self) -> Result<(), ClientError> {
        let entry = |number: u32| api::MetadataEntry { key: number.to_string(), value: "x".repeat(512) };
        let (debit_account_id, credit_account_id, asset_id) = (ISSUER, FIRST_TRADER, ASSETS[0].0);
        let legs = vec![api::Leg { debit_account_id, credit_account_id, asset_id, amount: 1, ..Default::default() }];
        let transaction = api::Transaction { legs, metadata: (0..16).map(entry).collect(), ..Default::default() };
        let command = self.command(Body::Transaction(transaction));
        self.submit(&command).await.map(drop)
    }

    async fn transfer(&mut self) -> turmoil::Result {
        let command = self.command(Body::Transfer(transfer(ISSUER, FIRST_TRADER)));
        if self.notes.may_send(&command)
            && let Some(result) = self.submit(&command).await?.filter(|result| result.rejection == 0)
        {
            self.transfers.push_back((result.position.unwrap_or_default().sequence, command));
        }
        Ok(())
    }

    /// Retries or reverses the oldest transfer, if it is at or before the archive horizon.
    async fn use_archived_transfer(&mut self) -> turmoil::Result {
        let horizon = self.archiving.horizons().records.0;
        let Some((sequence, original)) = self.transfers.pop_front_if(|(sequence, _)| *sequence <= horizon) else {
            return Ok(());
        };
        // The checker compares the result with the first one.
        if self.notes.may_send(&original) && self.submit(&original).await?.is_some() {
            self.archiving.count("archived_retries");
        }
        let reversal =
            api::ReverseTransfer { original_id: original.id, transfer: Some(transfer(FIRST_TRADER, ISSUER)) };
        let reversal = self.command(Body::ReverseTransfer(reversal));
        match self.submit(&reversal).await? {
            Some(result) if result.rejection == 0 => self.archiving.count("archived_reversals"),
            Some(result) if result.rejection() == api::Rejection::HistoryArchived => {
                return Err(format!("the leader did not attach the record of event {sequence} to its reversal").into());
            }
            _ => {}
        }
        Ok(())
    }

    /// Reads records that a random member has pruned.
    async fn read(&mut self, members: &[u64]) -> turmoil::Result {
        let member = client(&[*self.random.pick(members)])?;
        let read = async {
            let pruned = member.get_archive_status(api::GetArchiveStatusRequest {}).await?.pruned_sequence;
            if pruned == 0 {
                return Ok(Vec::new());
            }
            Ok(member.watch(self.random.between(1, pruned), None).next().await?.records)
        };
        let Ok(read) = tokio::time::timeout(READ_TIMEOUT, read).await else { return Ok(()) };
        if let Some(mut records) = tolerate(read)?.filter(|records| !records.is_empty()) {
            // A response may start and end in the middle of a record.
            records.remove(0);
            records.retain(|record| !record.continues);
            self.archiving.count("cold_reads");
            self.archiving.note_records(records);
        }
        Ok(())
    }
}

fn transfer(debit_account_id: u64, credit_account_id: u64) -> api::Transfer {
    api::Transfer { debit_account_id, credit_account_id, asset_id: ASSETS[0].0, amount: 1, ..Default::default() }
}
