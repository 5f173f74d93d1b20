# Build in the unpacked archive: docker build -t pharos .
# The image is untested. Only the entry point's command is tested, outside a container.
FROM eclipse-temurin:17-jre
# OpenShift runs the image as another user, who is in group 0.
RUN useradd --uid 10001 --create-home --home-dir /var/lib/pharos pharos && chgrp 0 /var/lib/pharos && chmod g=u /var/lib/pharos
COPY bin /opt/pharos/current/bin
COPY lib /opt/pharos/current/lib
ENV PATH=/opt/pharos/current/bin:$PATH
USER 10001
WORKDIR /var/lib/pharos
VOLUME /var/lib/pharos
EXPOSE 8081 9876 10909 10911
ENTRYPOINT ["/opt/pharos/current/bin/pharos"]
CMD ["standalone", "--bind", "0.0.0.0", "--set", "brokerIP1=127.0.0.1"]
