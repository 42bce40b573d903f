//! Authenticates a Logon, and connects to the cluster as the session's principal. The gateway has no identity of its own.

use counterfoil_client::{Client, ClientOptions, api};
use counterfoil_net::tls::{Credentials, TlsFiles, dial_tls, dial_uncertified};
use counterfoil_net::{Identity, dial_tcp};

use crate::codec::Message;
use crate::config::{ClusterConfig, SessionConfig};
use crate::error::Error;
use crate::tags;

/// Returns a client for the session's principal. `peer` is `None` on a connection without TLS.
pub async fn authenticate(
    cluster: &ClusterConfig,
    session: &SessionConfig,
    logon: &Message,
    peer: Option<&Identity>,
) -> Result<Client, Error> {
    let Some(peer) = peer else { return client(cluster, session, None) };
    let token = logon.get(tags::PASSWORD).filter(|_| cluster.ca_file.is_some());
    if token.is_none() && !(peer.is_certified && peer.name == session.principal) {
        return Err(Error::session("the client has neither a token nor a certificate of the session's principal"));
    }
    if cluster.ca_file.is_none() {
        return client(cluster, session, None);
    }
    if token.is_none() && session.certificate_file.is_none() {
        return Err(Error::session("logon by certificate requires the session's certificate_file and key_file"));
    }
    let client = client(cluster, session, token)?;
    let caller = client.get_caller(api::GetCallerRequest {}).await?;
    if caller.principal.is_empty() {
        return Err(Error::session("Password(554) is not a token that the cluster recognizes"));
    }
    if Some(&caller.principal) != session.principal.as_ref() || caller.suspended {
        return Err(Error::session(format!(
            "principal {:?} is suspended or is not the session's configured principal",
            caller.principal
        )));
    }
    Ok(client)
}

/// Creates a client that presents `token`, or else the session's certificate. It connects on first use.
pub fn client(cluster: &ClusterConfig, session: &SessionConfig, token: Option<&str>) -> Result<Client, Error> {
    let files = session.certificate_file.clone().zip(session.key_file.clone()).filter(|_| token.is_none());
    let dial = match (&cluster.ca_file, files) {
        (None, _) => dial_tcp(),
        (Some(ca), None) => dial_uncertified(ca)?,
        (Some(ca), Some((certificate, key))) => dial_tls(Credentials::load(TlsFiles {
            certificate,
            key,
            authorities: vec![ca.clone()],
            ..TlsFiles::default()
        })?),
    };
    let client = Client::over(dial, &cluster.endpoints, ClientOptions::default())?;
    let client = cluster.parsed_id().into_iter().fold(client, Client::with_cluster_id);
    Ok(token.into_iter().try_fold(client, Client::with_token)?)
}
