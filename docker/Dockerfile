# From the root of the source tree: docker build -f docker/Dockerfile -t aitta .

FROM maven:3.9-eclipse-temurin-17 AS build
WORKDIR /build
# The documentation in the jar has the last two.
COPY pom.xml README.md LICENSE ./
COPY conf conf
COPY src src
RUN mvn -B -DskipTests package

# The newest Java: it can keep what its compiler learns, so that a fresh node is warm sooner.
FROM eclipse-temurin:25-jre
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 --home-dir /var/lib/aitta --create-home aitta
COPY --from=build /build/target/aitta.jar /opt/aitta/aitta.jar
COPY LICENSE /opt/aitta/LICENSE
RUN ln -s /opt/aitta/aitta.jar /usr/local/bin/aitta && aitta class-archive

USER aitta
WORKDIR /var/lib/aitta
ENV AITTA_DATA_DIR=/var/lib/aitta/data
VOLUME /var/lib/aitta
# Peers, clients. Nothing is reached from outside until AITTA_HOST and AITTA_BIND say so.
EXPOSE 7600 8080
# With TLS the node is asked by the name that its certificate has; health needs no token.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
    CMD if [ -n "$AITTA_TLS_CERT" ]; \
    then curl -fsS --cacert "$AITTA_TLS_CA" "https://${AITTA_HOST:-127.0.0.1}:${AITTA_HTTP_PORT:-8080}/health/ready"; \
    else curl -fsS "http://${AITTA_BIND:-${AITTA_HOST:-127.0.0.1}}:${AITTA_HTTP_PORT:-8080}/health/ready"; \
    fi || exit 1
# Half of the container's memory for the heap; the storage needs the other half.
ENV JAVA_OPTS="-XX:InitialRAMPercentage=50 -XX:MaxRAMPercentage=50"
ENTRYPOINT ["aitta"]
CMD ["node"]
