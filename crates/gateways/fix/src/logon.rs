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
    credentials: Option<&Credentials>,
    logon: &Message,
    peer: Option<&Identity>,
) -> Result<Client, Error> {
    let Some(peer) = peer else { return client(cluster, credentials, None) };
    let token = logon.get(tags::PASSWORD).filter(|_| cluster.ca_file.is_some());
    if token.is_none() && !(peer.is_certified && peer.name == session.principal) {
        return Err(Error::session("the client has neither a token nor a certificate of the session's principal"));
    }
    if cluster.ca_file.is_none() {
        return client(cluster, credentials, None);
    }
    if token.is_none() && session.certificate_file.is_none() {
        return Err(Error::session("logon by certificate requires the session's certificate_file and key_file"));
    }
    let client = client(cluster, credentials, token)?;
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

/// Loads the certificate that a session presents to the cluster, if it has one and the cluster has TLS.
pub fn credentials(cluster: &ClusterConfig, session: &SessionConfig) -> Result<Option<Credentials>, Error> {
    let (Some(ca), Some(certificate), Some(key)) = (&cluster.ca_file, &session.certificate_file, &session.key_file)
    else {
        return Ok(None);
    };
    let (certificate, key, authorities) = (certificate.clone(), key.clone(), vec![ca.clone()]);
    Ok(Some(Credentials::load(TlsFiles { certificate, key, authorities, ..TlsFiles::default() })?))
}

/// Creates a client that presents `token`, or else the session's certificate. It connects on first use.
pub fn client(
    cluster: &ClusterConfig,
    credentials: Option<&Credentials>,
    token: Option<&str>,
) -> Result<Client, Error> {
    let dial = match (&cluster.ca_file, credentials.filter(|_| token.is_none())) {
        (None, _) => dial_tcp(),
        (Some(ca), None) => dial_uncertified(ca)?,
        (Some(_), Some(credentials)) => dial_tls(credentials.clone()),
    };
    let client = Client::over(dial, &cluster.endpoints, ClientOptions::default())?;
    let client = cluster.parsed_id().into_iter().fold(client, Client::with_cluster_id);
    Ok(token.into_iter().try_fold(client, Client::with_token)?)
}
