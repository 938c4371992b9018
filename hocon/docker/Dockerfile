# syntax=docker/dockerfile:1
# One node of a cluster. Built from the root of the repository:
#   docker build --file hocon/docker/Dockerfile --tag raft-host:0.9.0 .

FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
RUN apt-get update && apt-get install -y --no-install-recommends clang && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY .editorconfig Directory.Build.props Directory.Packages.props global.json LICENSE ./
COPY Raft.Actors/ Raft.Actors/
COPY Raft.Host/ Raft.Host/
COPY hocon/ hocon/
RUN sh Raft.Host/Native/publish.sh

# This image has OpenSSL and a user that is not root, and no .NET.
FROM mcr.microsoft.com/dotnet/runtime-deps:11.0 AS node
COPY --from=build /source/artifacts/raft /usr/local/bin/raft
COPY --from=build /source/artifacts/LICENSE /source/artifacts/THIRD-PARTY-NOTICES.txt /usr/share/doc/raft/
COPY hocon/ /etc/raft/
# The node writes only to /data.
RUN mkdir /data && chown "$APP_UID" /data
USER $APP_UID
VOLUME /data
EXPOSE 8001 9001 5555/udp
ENV RAFT_COMMAND=raft
# A node is ready if it has a leader. Bash can send the HTTP request, so the image needs no other program.
HEALTHCHECK --interval=5s --timeout=3s --start-period=30s --retries=3 \
    CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8001 && printf 'GET /health/ready HTTP/1.1\\r\\nHost: 127.0.0.1\\r\\nConnection: close\\r\\n\\r\\n' >&3 && read -r line <&3 && [[ $line == *' 200 '* ]]"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["raft"]
CMD ["node", "--config", "/etc/raft/docker/cluster.conf", "--data", "/data"]
