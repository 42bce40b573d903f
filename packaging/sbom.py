#!/usr/bin/env python3
"""Prints the release binary's software bill of materials (SBOM) as CycloneDX 1.5. Requires Python 3.11."""

from __future__ import annotations

import argparse
import json
import re
import subprocess
from pathlib import Path
from typing import Any

import tomllib

ROOT = Path(__file__).resolve().parents[1]
# `cargo tree` respects the build's features, whereas Cargo.lock also lists dependencies of tests and other platforms.
TREE = ["cargo", "tree", "--locked", "--package", "counterfoil", "--features", "jemalloc", "--edges", "normal"]
LINE = re.compile(r"(?P<depth>\d+)\|(?P<name>\S+) v(?P<version>[^ |]+).*\|(?P<license>.*?)(?: \(\*\))?")


def library(name: str, version: str, purl: str, licence: str, checksum: str | None = None) -> dict[str, Any]:
    component: dict[str, Any] = {"type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl}
    if licence:
        # Older crates use "MIT/Apache-2.0", which is not a valid SPDX expression.
        component["licenses"] = [{"expression": re.sub(r"\s*/\s*", " OR ", licence)}]
    if checksum:
        component["hashes"] = [{"alg": "SHA-256", "content": checksum}]
    return component


def bill(glibc: str | None) -> dict[str, Any]:
    locked = tomllib.loads((ROOT / "Cargo.lock").read_text())["package"]
    checksums = {(package["name"], package["version"]): package.get("checksum") for package in locked}
    tree = subprocess.check_output(
        [*TREE, "--color", "never", "--prefix", "depth", "--format", "|{p}|{l}"], cwd=ROOT, text=True
    )
    components: dict[str, dict[str, Any]] = {}
    needs: dict[str, set[str]] = {}
    path: list[str] = []
    for line in tree.splitlines():
        crate = LINE.fullmatch(line)
        if crate is None:
            raise SystemExit(f"failed to parse a line of `cargo tree` output: {line!r}")
        name, version = crate["name"], crate["version"]
        purl = f"pkg:cargo/{name}@{version.replace('+', '%2B')}"
        components[purl] = library(name, version, purl, crate["license"], checksums[name, version])
        needs.setdefault(purl, set())
        del path[int(crate["depth"]) :]
        if path:
            needs[path[-1]].add(purl)
        path.append(purl)
    if glibc:
        purl = f"pkg:generic/glibc@{glibc}"
        components[purl] = library("glibc", glibc, purl, "LGPL-2.1-or-later")
        needs[path[0]].add(purl)
    product = components.pop(path[0]) | {"type": "application"}
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": product},
        "components": [components[purl] for purl in sorted(components)],
        "dependencies": [{"ref": purl, "dependsOn": sorted(needs[purl])} for purl in sorted(needs)],
    }


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--glibc", metavar="VERSION", help="version of the glibc that is linked into a static binary")
    print(json.dumps(bill(parser.parse_args().glibc), indent=2))
