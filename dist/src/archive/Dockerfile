# Build in the unpacked archive: docker build -t pharos .
# Another base needs Java 25 or later, bash, coreutils, grep and useradd: --build-arg BASE=IMAGE
ARG BASE=docker.io/library/eclipse-temurin:25.0.3_9-jre-noble
FROM ${BASE}
LABEL org.opencontainers.image.title=Pharos org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=0.0.0-unversioned org.opencontainers.image.revision=unknown-commit
# OpenShift runs the image as another user, who is in group 0.
RUN useradd --uid 10001 --create-home --home-dir /var/lib/pharos pharos && chgrp 0 /var/lib/pharos && chmod g=u /var/lib/pharos
COPY LICENSE NOTICE /opt/pharos/current/
COPY bin /opt/pharos/current/bin
COPY lib /opt/pharos/current/lib
ENV PATH=/opt/pharos/current/bin:$PATH
# Without its class archive, the image only starts more slowly.
RUN pharos --archive-classes || true
USER 10001
WORKDIR /var/lib/pharos
VOLUME /var/lib/pharos
# Native libraries for the network and for compression are unpacked here, also on a read-only root.
VOLUME /tmp
# Port 8082 serves the HTTP API beyond loopback only with --set httpServerPort=8082.
EXPOSE 8081 8082 9876 10909 10911
ENTRYPOINT ["/opt/pharos/current/bin/pharos"]
CMD ["standalone", "--bind", "0.0.0.0", "--set", "brokerIP1=127.0.0.1"]
