"""Checks that the code generated from proto/ is up to date."""

from __future__ import annotations

import subprocess
from pathlib import Path


def test_generated_code_is_up_to_date() -> None:
    generate = Path(__file__).resolve().parents[1] / "generate"
    done = subprocess.run([generate, "--check"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
