# SPDX-License-Identifier: Apache-2.0
# See docs/operations/containers.md. build/image runs this file without a Docker engine, on a base of its own.
#   mvn -B -DskipTests -pl :tidemark-cli -am package
#   docker build -f packaging/Dockerfile -t localhost/tidemark .
ARG BASE=docker.io/library/eclipse-temurin:25-jre

FROM $BASE AS distribution
ADD cli/target/tidemark-*.tar.gz /unpacked/
RUN set -- /unpacked/* \
    && if [ $# != 1 ]; then echo "cli/target has the archives of several versions ($*); delete all but one" >&2; exit 1; fi

FROM $BASE
COPY --from=distribution /unpacked/tidemark-* /opt/tidemark
COPY packaging/container.properties /etc/tidemark/node.properties
ENV PATH=/opt/tidemark:$PATH
# Any user may fill a new volume, because some platforms assign arbitrary ids.
# Only the node keeps its class archive. That of the commands would take the image beyond 200 MB.
RUN groupadd --system --gid 999 tidemark \
    && useradd --system --uid 999 --gid 999 --home-dir /var/lib/tidemark --shell /usr/sbin/nologin tidemark \
    && install -d -m 1777 /var/lib/tidemark \
    && chmod 644 /etc/tidemark/node.properties \
    && rm -f /opt/tidemark/lib/netty-*-osx-*.jar /opt/tidemark/lib/netty-*-windows-*.jar \
    && tidemark archive-classes \
    && rm -rf /tmp/* /opt/tidemark/cds/*/client.jsa
USER 999:999
WORKDIR /var/lib/tidemark
EXPOSE 9092 9093 9094
# Native libraries are unpacked in /tmp, also on a read-only root.
VOLUME /var/lib/tidemark /tmp
# The launcher becomes the JVM, so signals reach it.
ENTRYPOINT ["/opt/tidemark/tidemark"]
CMD ["server", "--config", "/etc/tidemark/node.properties"]
