# The command `ponos` as an image. From the root of the repository:
#   docker build --file examples/sidecar/Dockerfile --tag ponos .
FROM rust:1.100-bookworm AS build
WORKDIR /source
COPY . .
RUN cargo build --locked --profile dist --package ponos-cli && strip target/dist/ponos

FROM debian:bookworm-slim
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /source/target/dist/ponos /usr/local/bin/
USER 65532:65532
EXPOSE 7400 7401
# Without a shell, so that SIGTERM reaches the peer.
ENTRYPOINT ["ponos"]
