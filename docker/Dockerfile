# Build the image from the root of the source tree: docker build -f docker/Dockerfile -t aitta .

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
# The build includes README.md, LICENSE and some tests in the documentation that it packages into the jar.
COPY pom.xml README.md LICENSE ./
COPY conf conf
COPY src src
# The build has no Git history. To let nodes report their commit, add --build-arg COMMIT=$(git rev-parse --short HEAD).
ARG COMMIT
RUN mvn -B -DskipTests -Daitta.commit="${COMMIT:-auto}" package

FROM eclipse-temurin:25-jre
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl \
    && rm -rf /var/lib/apt/lists/*
# A new Docker volume takes its owner from the directory on which it is mounted, so both mount points must exist here.
RUN groupadd --gid 10001 aitta \
    && useradd --uid 10001 --gid 10001 --home-dir /var/lib/aitta --no-create-home --no-log-init aitta \
    && install -d -o aitta -g aitta /var/lib/aitta /backups
COPY --from=build /build/target/aitta.jar /opt/aitta/aitta.jar
COPY --from=build /build/target/aitta /opt/aitta/aitta
COPY LICENSE /opt/aitta/LICENSE
RUN ln -s /opt/aitta/aitta /usr/local/bin/aitta && aitta class-archive

# Kubernetes can verify runAsNonRoot only for a numeric user.
USER 10001:10001
WORKDIR /var/lib/aitta
ENV AITTA_DATA_DIR=/var/lib/aitta/data
VOLUME /var/lib/aitta
# Port 7600 is for peers and 8080 for HTTP clients. The node listens only on loopback unless AITTA_HOST or AITTA_BIND is
# set.
EXPOSE 7600 8080
# With TLS, the health check connects to AITTA_HOST, because that is the name in the certificate. It needs no token.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 \
    CMD if [ -n "$AITTA_TLS_CERT" ]; \
    then curl -fsS --cacert "$AITTA_TLS_CA" "https://${AITTA_HOST:-127.0.0.1}:${AITTA_HTTP_PORT:-8080}/health/ready"; \
    else curl -fsS "http://${AITTA_BIND:-${AITTA_HOST:-127.0.0.1}}:${AITTA_HTTP_PORT:-8080}/health/ready"; \
    fi || exit 1
ENTRYPOINT ["aitta"]
CMD ["node"]
