# shellcheck shell=bash
# The tasks that build release artifacts into target/dist. They accept the options of packaging/build.

## Builds the static binary.
task_package-static() { packaging/build static "$@"; }

## Builds the static binary and its container image.
task_package-image() { packaging/build image "$@"; }

## Builds the Debian package.
task_package-deb() { packaging/build deb "$@"; }
