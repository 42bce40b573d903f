# Builds a static release binary and puts it into an empty image. For profile-guided optimisation, use `packaging/build image`.
ARG RUST_IMAGE=rust:1.100-bookworm

FROM $RUST_IMAGE AS skeleton
WORKDIR /source
COPY . .
RUN packaging/skeleton /skeleton

FROM $RUST_IMAGE AS build
WORKDIR /source
# The skeleton has no source code, so a source change reuses the layer that compiles the dependencies.
COPY --from=skeleton /skeleton .
RUN packaging/compile --static --no-pgo
COPY . .
# The build context has no .git. Pass --build-arg COUNTERFOIL_COMMIT=$(git rev-parse HEAD) for `--version` to show the commit.
ARG COUNTERFOIL_COMMIT
# Cargo compares modification times, and the sources can be older than the compiled skeleton.
RUN find . -path ./target -prune -o -name '*.rs' -exec touch {} + \
    && binary=$(packaging/compile --static --no-pgo) \
    && mkdir -p /image/data \
    && strip -o /image/counterfoil "$binary"

FROM scratch
# The public CA certificates, which backups to an HTTPS object store require.
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /image/counterfoil /counterfoil
COPY --from=build --chown=65532:65532 /image/data /data
# A volume that is mounted here inherits the owner.
COPY --from=build --chown=65532:65532 /image/data /backups
USER 65532:65532
VOLUME /data
ENTRYPOINT ["/counterfoil"]
CMD ["serve", "--config", "/etc/counterfoil/node.toml"]
