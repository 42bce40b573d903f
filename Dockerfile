# Builds a static binary with profile-guided optimisation (PGO) and puts it into an empty image.
FROM rust:1.95-bookworm AS build
WORKDIR /source
COPY rust-toolchain.toml .
RUN rustup component add llvm-tools
COPY . .
# The build context has no .git. Pass --build-arg COUNTERFOIL_COMMIT=$(git rev-parse HEAD) for `--version` to show the commit.
ARG COUNTERFOIL_COMMIT
# Pass --build-arg COMPILE_OPTIONS=--no-pgo to compile once instead of twice. Training uses the base image's Python.
ARG COMPILE_OPTIONS
RUN binary=$(packaging/compile --static $COMPILE_OPTIONS) \
    && mkdir -p /image/data \
    && strip -o /image/counterfoil "$binary"

FROM scratch
# The public CA certificates, which backups to an HTTPS object store require.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /image/counterfoil /counterfoil
COPY --from=build --chown=65532:65532 /image/data /data
USER 65532:65532
VOLUME /data
ENTRYPOINT ["/counterfoil"]
CMD ["serve", "--config", "/etc/counterfoil/node.toml"]
