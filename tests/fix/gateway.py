"""A `counterfoil fix` process."""

import json
import shutil
import subprocess
from pathlib import Path


class Gateway:
    """Gateways with the same directory and `store` share their files. `sessions` maps each CompID to its settings."""

    def __init__(
        self,
        binary: str | Path,
        directory: Path,
        port: int,
        endpoints: list[str],
        sessions: dict[str, dict],
        certificates: Path | None = None,
        store: str = "store",
    ) -> None:
        self.binary, self.port, self.store = binary, port, directory / store
        self.config, self.log = directory / f"gateway-{port}.toml", directory / f"gateway-{port}.log"
        tables = [
            ("", {"listen": f"127.0.0.1:{port}", "comp_id": "COUNTERFOIL", "store_dir": str(self.store)}),
            ("[cluster]", {"endpoints": endpoints} | ({"ca_file": f"{certificates}/node-ca.pem"} if certificates else {})),
            *(("[[session]]", {"comp_id": name, "messages_per_second": 0} | settings) for name, settings in sessions.items()),
        ]
        if certificates:
            files = {"certificate_file": "node", "key_file": "node-key", "client_ca_file": "client-ca"}
            tables.append(("[tls]", {key: f"{certificates}/{name}.pem" for key, name in files.items()}))
        with self.config.open("w") as config:
            for header, values in tables:
                print(header, *(f"{key} = {json.dumps(value)}" for key, value in values.items()), sep="\n", file=config)

    def start(self) -> None:
        with self.log.open("ab") as log:
            command = [self.binary, "fix", "--config", self.config]
            self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log, text=True)
        assert any(line.startswith("ready:") for line in self.process.stdout), self.log.read_text()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def erase(self) -> None:
        shutil.rmtree(self.store, ignore_errors=True)

    def __enter__(self) -> "Gateway":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
