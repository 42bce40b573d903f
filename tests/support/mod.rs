//! Clusters of real processes, client traffic and a mock S3 server.

pub mod archive;
pub mod books;
pub mod cluster;
pub mod dev;
pub mod ports;
pub mod s3;
pub mod seaweedfs;
pub mod traffic;
