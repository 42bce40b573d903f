//! A restore or a recovery never leaves access wider than the backups show it.

use super::*;

/// A backup target, and the certificates of the nodes and of `ann`, `bob` and `eve`.
struct Site {
    dir: tempfile::TempDir,
}

impl Site {
    fn new() -> Self {
        let site = Self { dir: tempfile::tempdir().unwrap() };
        for arguments in ["node node --host 127.0.0.1", "client ann", "client bob", "client eve"] {
            let pki = site.path("pki");
            let arguments: Vec<&str> = ["certs", "--dir", &pki].into_iter().chain(arguments.split(' ')).collect();
            assert!(run(&arguments).0);
        }
        std::fs::create_dir(site.path("backups")).unwrap();
        site
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    fn prepare(&self, name: &str) -> Cluster {
        let files = [("certificate", "node"), ("key", "node-key"), ("node_ca", "node-ca"), ("client_ca", "client-ca")];
        let keys = files.map(|(key, file)| format!("{key}_file = {:?}\n", self.path(&format!("pki/{file}.pem"))));
        Cluster::prepare(name, 1, &format!("{}[tls]\n{}", settings(Path::new(&self.path("backups"))), keys.concat()))
    }

    /// Runs `ctl` with the certificate of `who`. Returns whether it succeeded, and its output.
    fn try_ctl(&self, cluster: &Cluster, who: &str, line: &str) -> (bool, String) {
        let [ca, certificate, key] =
            ["node-ca", who, &format!("{who}-key")].map(|file| self.path(&format!("pki/{file}.pem")));
        let endpoint = &cluster.members[0].client_endpoint;
        let mut arguments = vec!["ctl", "--endpoint", endpoint, "--timeout", "30", "--output", "json"];
        arguments.extend(["--ca-file", &ca, "--certificate-file", &certificate, "--key-file", &key]);
        arguments.extend(line.split(' '));
        let (succeeded, out, error) = run(&arguments);
        (succeeded, out + error.as_str())
    }

    fn ctl(&self, cluster: &Cluster, who: &str, line: &str) -> String {
        let (succeeded, output) = self.try_ctl(cluster, who, line);
        assert!(succeeded, "{line}: {output}");
        output
    }

    /// Starts a cluster that `ann` administers, in which `bob` and `eve` may create assets.
    fn start(&self) -> Cluster {
        let mut cluster = self.prepare("books");
        cluster.administrator = "ann".to_owned();
        cluster.start_node(0);
        for who in ["ann", "bob", "eve"] {
            self.ctl(&cluster, "ann", &format!("access grant {who} operator --everything"));
        }
        cluster
    }

    /// Returns the id of a new backup.
    fn back_up(&self, cluster: &Cluster, who: &str, kind: &str) -> String {
        let made: Value =
            serde_json::from_str(&self.ctl(cluster, who, &format!("backup run {kind} --wait 60"))).unwrap();
        made["backup_id"].as_str().unwrap().to_owned()
    }

    fn restore(&self, cluster: &Cluster, point: &str, more: &[&str]) -> (bool, String) {
        let (from, config) = (self.path("backups"), cluster.config(0).display().to_string());
        let arguments = ["restore", "--from", &from, "--config", &config, "--of-cluster", "books", "--backup", point];
        let (succeeded, out, error) = run(&[&arguments, more].concat());
        (succeeded, out + error.as_str())
    }

    /// Starts a restored cluster, and returns it with the output of `restore`.
    fn restored(&self, name: &str, point: &str, more: &[&str]) -> (Cluster, String) {
        let mut cluster = self.prepare(name);
        let (succeeded, output) = self.restore(&cluster, point, more);
        assert!(succeeded, "{output}");
        cluster.start_node(0);
        (cluster, output)
    }

    fn may_operate(&self, cluster: &Cluster, who: &str, options: &str) -> bool {
        let (succeeded, output) = self.try_ctl(cluster, who, &format!("account create{options}"));
        assert!(!output.contains("no response"), "{output}");
        succeeded
    }

    /// Returns the id of a new token of `bob`, and the option that uses it.
    fn token(&self, cluster: &Cluster) -> (String, String) {
        let output = self.ctl(cluster, "ann", "access token bob");
        let token =
            output.split(|c: char| !c.is_alphanumeric() && c != '_').find(|word| word.starts_with("cf_")).unwrap();
        (token.split('_').nth(1).unwrap().to_owned(), format!(" --token {token}"))
    }
}

#[test]
fn later_revocations_of_every_timeline_are_repeated_unless_declined() {
    let site = Site::new();
    let books = site.start();
    let (stolen_id, stolen) = site.token(&books);
    let (other_id, other) = site.token(&books);
    site.ctl(&books, "ann", "access grant eve reader --prefix customers");
    site.ctl(&books, "ann", "access grant dan reader --everything");
    let point = site.back_up(&books, "ann", "full");
    let (later_id, _) = site.token(&books);
    for line in [
        &format!("revoke-token {stolen_id}"),
        &format!("revoke-token {later_id}"),
        "revoke eve operator --everything",
        "revoke eve reader --prefix customers",
        "suspend dan",
        "suspend bob",
        "resume bob",
    ] {
        site.ctl(&books, "ann", &format!("access {line}"));
    }
    site.back_up(&books, "ann", "incremental");
    drop(books);

    let (second, output) = site.restored("second", &point, &[]);
    for expected in
        [&stolen_id, "eve: operator over everything", "eve: reader over the name prefix customers", "suspend dan"]
    {
        assert!(output.contains(expected), "{output}");
    }
    assert!(!output.contains(&later_id) && !output.contains("suspend bob"), "{output}");
    assert!(site.may_operate(&second, "bob", &other));
    assert!(!site.may_operate(&second, "bob", &stolen) && !site.may_operate(&second, "eve", ""));
    let principals = site.ctl(&second, "ann", "access list");
    assert!(!principals.contains("customers") && principals.contains("\"suspended\": true"), "{principals}");

    // Only the second timeline has this revocation.
    site.ctl(&second, "ann", &format!("access revoke-token {other_id}"));
    // A grant in one timeline does not undo a revocation in another.
    site.ctl(&second, "ann", "access grant eve operator --everything");
    site.back_up(&second, "ann", "full");
    drop(second);
    let (third, output) = site.restored("third", &point, &[]);
    assert!(output.contains(&format!("{other_id} (from timeline ")), "{output}");
    assert!(!site.may_operate(&third, "eve", ""));
    assert!(site.may_operate(&third, "bob", "") && !site.may_operate(&third, "bob", &other));
    drop(third);

    let (declined, _) = site.restored("declined", &point, &["--skip-revocations"]);
    assert!(site.may_operate(&declined, "bob", &stolen) && site.may_operate(&declined, "eve", ""));
}

#[tokio::test]
async fn a_restore_that_cannot_repeat_the_revocations_leaves_no_node_that_starts() {
    let site = Site::new();
    let books = site.start();
    let point = site.back_up(&books, "ann", "full");
    site.ctl(&books, "ann", "access grant bob administrator --everything");
    site.ctl(&books, "bob", "access suspend ann");
    let later = site.back_up(&books, "bob", "incremental");
    drop(books);

    let mut second = site.prepare("second");
    let (succeeded, output) = site.restore(&second, &point, &[]);
    assert!(!succeeded && output.contains("no administrator") && output.contains(": suspend ann"), "{output}");
    second.start_node(0);
    assert!(second.wait_for_exit(0).await.contains("unfinished restore"));
    assert!(site.restore(&second, &point, &["--administrator", "ann"]).1.contains("the principal is suspended"));
    assert!(site.restore(&second, &point, &["--administrator", "eve"]).0);
    second.start_node(0);
    site.ctl(&second, "eve", "access list");
    assert!(!site.may_operate(&second, "ann", "") && site.may_operate(&second, "bob", ""));
    drop(second);

    // Damage after the point hides revocations, so the operator must accept that. The second timeline may already have
    // backed up the suspension, so these restores appoint an administrator too.
    let with_damage = |name: &str, cause: &str| {
        let cluster = site.prepare(name);
        let (succeeded, output) = site.restore(&cluster, &point, &["--administrator=eve"]);
        assert!(!succeeded && output.contains(cause) && output.contains("--allow-missing-revocations"), "{output}");
        let (succeeded, output) =
            site.restore(&cluster, &point, &["--administrator=eve", "--allow-missing-revocations"]);
        assert!(succeeded && output.contains(cause), "{output}");
    };
    std::fs::remove_dir_all(site.path(&format!("backups/parts/{later}"))).unwrap();
    with_damage("third", "no backup has");
    let manifests = std::fs::read_dir(site.path("backups/manifests")).unwrap().map(|file| file.unwrap().path());
    manifests
        .filter(|path| path.to_string_lossy().contains(&later))
        .for_each(|path| std::fs::write(path, "{").unwrap());
    with_damage("fourth", &format!("such as {later}"));
}

#[tokio::test]
async fn a_new_cluster_with_tls_requires_an_administrator_but_an_existing_one_does_not() {
    let site = Site::new();
    let mut new = site.prepare("new");
    let (is_valid, _, error) = run(&["config", "check", "--config", new.config(0).to_str().unwrap()]);
    assert!(!is_valid && error.contains("cluster.administrator"), "{error}");
    // A node that is identified by its host is checked later, because it may only have lost its disk.
    for environment in [Vec::new(), vec![("COUNTERFOIL_NODE_HOST", "127.0.0.1".into())]] {
        new.members[0].environment = environment;
        new.start_node(0);
        assert!(new.wait_for_exit(0).await.trim_end().ends_with("the name in the administrator's certificate"));
    }

    let mut books = site.start();
    assert!(books.terminate(0));
    books.administrator.clear();
    books.start_node(0);
    assert!(site.may_operate(&books, "bob", ""));
    assert!(run(&["config", "check", "--config", books.config(0).to_str().unwrap()]).0);
}

#[test]
fn access_control_that_was_enabled_after_the_point_stays_enabled() {
    let site = Site::new();
    let books = site.start();
    site.ctl(&books, "ann", "access disable");
    let with_administrator = site.back_up(&books, "ann", "full");
    site.ctl(&books, "ann", "access revoke ann administrator --everything");
    let without = site.back_up(&books, "ann", "incremental");
    site.ctl(&books, "ann", "access grant ann administrator --everything");
    site.ctl(&books, "ann", "access enable");
    site.back_up(&books, "ann", "incremental");
    drop(books);

    let (succeeded, output) = site.restore(&site.prepare("refused"), &without, &[]);
    assert!(!succeeded && output.contains("enable access control") && output.contains("--administrator"), "{output}");
    for (name, point, options, administrator) in [
        ("second", &with_administrator, &[][..], "ann"),
        ("third", &with_administrator, &["--skip-revocations"], "ann"),
        ("fourth", &without, &["--administrator", "bob"], "bob"),
    ] {
        let (restored, _) = site.restored(name, point, options);
        site.ctl(&restored, administrator, "access grant dan reader --everything");
        let (succeeded, output) = site.try_ctl(&restored, "eve", "access grant eve administrator --everything");
        assert!(!succeeded && output.contains("administrator over everything"), "{name}: {output}");
    }
}

#[test]
fn a_declined_request_stays_declined_and_a_later_policy_is_not_dropped_silently() {
    let site = Site::new();
    let books = site.start();
    site.ctl(&books, "ann", "access grant bob administrator --everything");
    let waiting = |cluster: &Cluster| -> Vec<u64> {
        let listed: Value = serde_json::from_str(&site.ctl(cluster, "bob", "approval list")).unwrap();
        listed["requests"].as_array().unwrap().iter().map(|request| number(&request["request_id"])).collect()
    };
    let request = |line: &str| {
        assert!(site.try_ctl(&books, "ann", line).1.contains("APPROVAL_PENDING"), "{line}");
        waiting(&books).pop().unwrap()
    };
    let without_policy = site.back_up(&books, "ann", "full");
    site.ctl(&books, "bob", &format!("approval approve {}", request("approval require --credit-limits")));
    let declined = request("access grant eve administrator --everything");
    let undecided = request("access grant dan reader --everything");
    let point = site.back_up(&books, "ann", "incremental");
    site.ctl(&books, "bob", &format!("approval decline {declined}"));
    site.back_up(&books, "ann", "incremental");
    drop(books);

    let (succeeded, output) = site.restore(&site.prepare("refused"), &without_policy, &[]);
    assert!(!succeeded && output.contains("the approval policy was changed"), "{output}");
    let (second, output) = site.restored("second", &point, &[]);
    assert!(output.contains(&format!("decline approval request {declined}")), "{output}");
    assert_eq!(waiting(&second), [undecided]);
}

#[test]
fn a_node_that_has_missed_a_revocation_in_the_backups_is_not_recovered() {
    let site = Site::new();
    let mut books = site.start();
    site.ctl(&books, "ann", "access suspend bob");
    assert!(books.terminate(0));
    let old_copy = site.path("old");
    assert!(Command::new("cp").arg("-r").arg(&books.members[0].dir).arg(&old_copy).status().unwrap().success());
    books.start_node(0);
    site.ctl(&books, "ann", "access suspend eve");
    site.back_up(&books, "ann", "full");
    assert!(books.terminate(0));

    let config = books.config(0).display().to_string();
    let recover = |more: &[&str]| {
        run(&[&["recover", "--config", &config, "--set", "cluster.name=second", "--i-accept-data-loss"], more].concat())
    };
    let directory = format!("--set=node.data_dir={old_copy}");
    let (succeeded, _, error) = recover(&[&directory]);
    assert!(!succeeded && error.contains("changes of access: suspend eve. Use `counterfoil restore`"), "{error}");
    let (succeeded, _, error) = recover(&[&format!("--set=backup.target={}", site.path("unmounted"))]);
    assert!(!succeeded && error.contains("failed to check whether the backups revoke access"), "{error}");
    assert!(recover(&[]).0, "a current node has every revocation");
    assert!(recover(&[&directory, "--allow-missing-revocations"]).0);
}
