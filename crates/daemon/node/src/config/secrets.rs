//! Hides the secrets in a configuration, so that it can be printed.

use super::{Config, ConfigError};
use counterfoil_store::backup::objects::is_option;

/// The text that replaces a secret.
pub(super) const HIDDEN: &str = "(hidden)";

/// The ends of the names of the target options that hold a secret.
const SECRET_OPTIONS: [&str; 3] = ["secret_access_key", "token", "customer_key_base64"];

impl Config {
    /// Returns a copy without the secrets in target options, and without the credentials in URLs.
    #[must_use]
    pub fn without_secrets(&self) -> Self {
        let mut config = self.clone();
        let Self { backup, archive, telemetry, .. } = &mut config;
        for options in
            [&mut backup.options, &mut backup.second_options, &mut archive.options, &mut archive.second_options]
        {
            options.iter_mut().for_each(hide_in_option);
        }
        let targets = [&mut backup.target, &mut backup.second_target, &mut archive.target, &mut archive.second_target];
        let urls = targets.into_iter().filter(|target| target.contains("://"));
        urls.chain([&mut telemetry.traces_endpoint]).for_each(hide_credentials);
        config
    }
}

/// Returns the error for a malformed value. `reason` may quote the value, so it is omitted for target options.
pub(super) fn bad_value(key: String, reason: &str) -> ConfigError {
    let reason = if key.ends_with("options") { r#"expected a list such as ["NAME=VALUE"]"# } else { reason };
    ConfigError::BadValue { key, reason: reason.to_owned() }
}

/// Hides the secret in an option of the form `NAME=VALUE`. An unknown name, or a value that may contain another option,
/// may be a secret too.
fn hide_in_option(option: &mut String) {
    let Some((name, value)) = option.split_once('=') else { return };
    let key = name.trim().to_ascii_lowercase();
    let mut value = value.to_owned();
    if !is_option(&key) || value.contains('=') || SECRET_OPTIONS.iter().any(|end| key.ends_with(end)) {
        HIDDEN.clone_into(&mut value);
    } else {
        hide_credentials(&mut value);
    }
    *option = format!("{name}={value}");
}

/// Hides the user and the password in an address of the form `[SCHEME://]CREDENTIALS@HOST`. The user can be a key.
fn hide_credentials(address: &mut String) {
    let start = address.find("://").map_or(0, |scheme| scheme + "://".len());
    let rest = &address[start..];
    let authority = rest.split('/').next().unwrap_or_default();
    // A colon without a port starts a password, which can contain a slash.
    let has_password = authority.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_err());
    if let Some(end) = authority.rfind('@').or(rest.rfind('@').filter(|_| has_password)) {
        address.replace_range(start..start + end, HIDDEN);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_hidden_and_other_options_stay() {
        let options = [
            "aws_secret_access_key=s3cr3t",
            "session_token=s3cr3t=",
            "sse_customer_key_base64=s3cr3t",
            "proxy_url=http://ann:s3cr3t@proxy:3128/a@b",
            "proxy_url=ann:s3cr3t@proxy:3128",
            "proxy_url=http://s3cr3t@proxy:3128",
            "proxy_url=http://ann:a/s3cr3t@proxy:3128",
            "secret_key=s3cr3t",
            "access_key_id=ours,secret_access_key=s3cr3t",
            "access_key_id=ours",
            "endpoint=http://store:9000/a@b",
            "web_identity_token_file=/run/token",
        ];
        let mut config = Config::default();
        config.backup.options = options.map(str::to_owned).to_vec();
        config.backup.second_options = config.backup.options.clone();
        config.archive.options = config.backup.options.clone();
        config.archive.second_options = config.backup.options.clone();
        config.telemetry.traces_endpoint = "http://ann:s3cr3t@collector:4317".to_owned();
        let hidden = config.without_secrets();
        assert!(!hidden.to_toml().contains("s3cr3t"), "{}", hidden.to_toml());
        assert!(!bad_value("backup.options".to_owned(), "s3cr3t").to_string().contains("s3cr3t"));
        assert_eq!(hidden.backup.options[3], "proxy_url=http://(hidden)@proxy:3128/a@b");
        assert_eq!(hidden.backup.options[9..], options[9..]);
    }
}
