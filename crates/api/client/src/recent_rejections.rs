//! The details of a client's latest rejections. `rejections::numbers` needs them, because it is not given the result.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use counterfoil_proto::v1::command::Body;
use counterfoil_proto::v1::{self as api, Rejection};

const REJECTIONS_MAX: usize = 64;

/// Rejected commands and their results, newest first.
#[derive(Debug, Default)]
pub(crate) struct RecentRejections(Mutex<VecDeque<(api::Command, api::CommandResult)>>);

impl RecentRejections {
    pub fn add(&self, commands: &[api::Command], results: &[api::CommandResult]) {
        for (command, result) in commands.iter().zip(results).filter(|(_, result)| result.figures.is_some()) {
            let mut recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            recent.truncate(REJECTIONS_MAX - 1);
            // The id shares the buffer of the whole response.
            recent.push_front((command.clone(), api::CommandResult { id: Default::default(), ..result.clone() }));
        }
    }

    pub fn find(&self, body: &Body, rejection: Rejection) -> Option<Box<api::RejectionFigures>> {
        let recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut same = recent.iter().filter(|(command, _)| command.body.as_ref() == Some(body));
        same.find(|(_, result)| result.rejection() == rejection)?.1.figures.clone()
    }
}
