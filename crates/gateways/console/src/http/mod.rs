//! HTTP without knowledge of any page: query strings, uploads, responses and downloads.

pub mod export;
pub mod form;
pub mod multipart;
pub mod query;
pub mod respond;
