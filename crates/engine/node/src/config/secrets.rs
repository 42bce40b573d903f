//! Hides the secrets in a configuration, so that it can be printed.

use super::Config;

/// The text that replaces a secret.
const HIDDEN: &str = "(hidden)";

/// The ends of the names of the target options that hold a secret.
const SECRET_OPTIONS: [&str; 3] = ["secret_access_key", "token", "customer_key_base64"];

impl Config {
    /// Returns a copy without the secrets in target options, and without the passwords in URLs.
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
        targets.into_iter().chain([&mut telemetry.traces_endpoint]).for_each(hide_password);
        config
    }
}

/// Hides the secret in an option of the form `NAME=VALUE`.
fn hide_in_option(option: &mut String) {
    match option.split_once('=') {
        Some((name, _)) if SECRET_OPTIONS.iter().any(|end| name.trim().to_ascii_lowercase().ends_with(end)) => {
            *option = format!("{name}={HIDDEN}");
        }
        _ => hide_password(option),
    }
}

/// Hides the password in a text that contains `://USER:PASSWORD@`.
fn hide_password(text: &mut String) {
    let Some((scheme, rest)) = text.split_once("://") else { return };
    let authority = rest.split('/').next().unwrap_or(rest);
    if let Some((credentials, _)) = authority.rsplit_once('@')
        && let Some((user, _)) = credentials.split_once(':')
    {
        *text = format!("{scheme}://{user}:{HIDDEN}{}", &rest[credentials.len()..]);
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
        assert_eq!(hidden.backup.options[3], "proxy_url=http://ann:(hidden)@proxy:3128/a@b");
        assert_eq!(hidden.backup.options[4..], options[4..]);
    }
}
