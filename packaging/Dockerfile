# Builds an image from the distribution archive, which `mvn -B -DskipTests -pl cli -am package` leaves in cli/target:
#   docker build -f packaging/Dockerfile -t tidemark .
# A configuration, /etc/tidemark/node.properties, with listeners=0.0.0.0:9092, advertised.listeners as others reach it, and
# log.dirs=/var/lib/tidemark; its directory formatted once; then the node:
#   docker run --rm -v tidemark-data:/var/lib/tidemark -v "$PWD/node.properties:/etc/tidemark/node.properties:ro" \
#     tidemark format --config /etc/tidemark/node.properties
#   docker run -d --stop-timeout 60 -p 9092:9092 -p 9093:9093 -v tidemark-data:/var/lib/tidemark \
#     -v "$PWD/node.properties:/etc/tidemark/node.properties:ro" tidemark
# For TLS, add -v "$PWD/node-certs:/etc/tidemark/certs:ro" to both commands, with files that the image's user can read. Mount the
# directory: a file that is mounted by itself does not change when a renewal replaces it.
FROM eclipse-temurin:25-jre
ADD cli/target/tidemark-*.tar.gz /opt/
RUN mv /opt/tidemark-* /opt/tidemark \
    && useradd --system --home-dir /var/lib/tidemark --shell /usr/sbin/nologin tidemark \
    && install -d -o tidemark -g tidemark /var/lib/tidemark \
    && /opt/tidemark/tidemark archive-classes
USER tidemark
WORKDIR /var/lib/tidemark
EXPOSE 9092 9093 9094
VOLUME /var/lib/tidemark
# The launcher becomes the JVM, so signals reach it.
ENTRYPOINT ["/opt/tidemark/tidemark"]
CMD ["server", "--config", "/etc/tidemark/node.properties"]
