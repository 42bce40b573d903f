//! Hides the secrets in a configuration, so that it can be printed.

use super::Config;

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

/// Hides the secret in an option of the form `NAME=VALUE`.
fn hide_in_option(option: &mut String) {
    let Some((name, value)) = option.split_once('=') else { return };
    let key = name.trim().to_ascii_lowercase();
    let mut value = value.to_owned();
    if SECRET_OPTIONS.iter().any(|end| key.ends_with(end)) {
        HIDDEN.clone_into(&mut value);
    } else {
        hide_credentials(&mut value);
    }
    *option = format!("{name}={value}");
}

/// Hides the user and the password in an address of the form `[SCHEME://]CREDENTIALS@HOST`. The user can be a key.
fn hide_credentials(address: &mut String) {
    let start = address.find("://").map_or(0, |scheme| scheme + "://".len());
    let authority = address[start..].split('/').next().unwrap_or_default();
    if let Some(end) = authority.rfind('@') {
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
        assert_eq!(hidden.backup.options[3], "proxy_url=http://(hidden)@proxy:3128/a@b");
        assert_eq!(hidden.backup.options[6..], options[6..]);
    }
}
