name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    # The package requires the build machine's C library version or newer, so this is the oldest supported runner.
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - name: Check that the tag names this version
        run: test "$GITHUB_REF_NAME" = "v$(cargo pkgid --locked --package counterfoil | sed 's/.*[#@]//')"
      - uses: actions/setup-python@v7
        with:
          python-version: "3.14"
      - run: rustup component add llvm-tools
      - run: cargo install --locked cargo-deb
      - name: Build the static binary and its image
        run: packaging/build image --tag "counterfoil:${GITHUB_REF_NAME#v}"
      - name: Build the Debian package
        run: packaging/build deb
      - name: Trade with the static binary
        run: packaging/check-install target/dist/counterfoil-*-linux curl
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." target/dist/*
