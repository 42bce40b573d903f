//! Errors, questions, reports and limits, which all stages use.

pub mod error;
pub mod ids;
pub mod limits;
pub mod question;
pub mod report;
pub mod round;
