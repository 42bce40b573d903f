//! Streams that stay open during a measurement, each for an account that no command uses.

use tokio::task::JoinSet;

use crate::BenchError;
use counterfoil_client::{Client, ClientError, Watch, api};

const STREAMS_PER_CONNECTION: usize = 10;

pub struct IdleSubscribers(JoinSet<ClientError>);

impl IdleSubscribers {
    pub async fn open(count: u32, connect: &impl Fn() -> Result<Client, BenchError>) -> Result<Self, BenchError> {
        let accounts: Vec<u64> = (1..=count).map(|number| u64::MAX / 2 - u64::from(number)).collect();
        let mut readers = JoinSet::new();
        for accounts in accounts.chunks(STREAMS_PER_CONNECTION) {
            let client = connect()?;
            for &account in accounts {
                let mut watch =
                    client.watch(0, Some(api::EventFilter { account_ids: vec![account], ..Default::default() }));
                watch.connect().await?;
                readers.spawn(read_until_failure(watch));
            }
        }
        Ok(Self(readers))
    }

    /// Fails if a stream has ended, because the measurement would then not include its cost.
    pub fn close(mut self) -> Result<(), BenchError> {
        match self.0.try_join_next() {
            Some(ended) => Err(ended.expect("reading a stream does not panic").into()),
            None => Ok(()),
        }
    }
}

async fn read_until_failure(mut watch: Watch) -> ClientError {
    loop {
        if let Err(error) = watch.next().await {
            return error;
        }
    }
}
