# `docker build -t flotilla .` works in a source checkout, which Maven builds, and in an unpacked distribution, which needs no Maven.

# For a checkout: Maven 3.10 or newer and a JDK. For a distribution the base image will do.
ARG BUILD_IMAGE=maven:3.10-eclipse-temurin-25
# glibc, bash with the usual small tools, and Java 25 or newer, found by JAVA_HOME or on the PATH.
ARG BASE_IMAGE=eclipse-temurin:25-jre

FROM ${BUILD_IMAGE} AS build
WORKDIR /source
COPY . .
RUN if [ -f pom.xml ]; then \
      mvn -B -ntp -pl sim -am -Dmaven.test.skip=true package && cd broker/target/flotilla-*/flotilla-*; \
    fi \
    && cp -R . /distribution && chmod -R a+rX /distribution

FROM ${BASE_IMAGE}
COPY --from=build /distribution /opt/flotilla
ENV PATH=/opt/flotilla/bin:${PATH}
# Quicker starts with this image's Java.
RUN flotilla warm-up

# Nobody in particular; a volume or directory mounted for the data must let it write.
ARG USER_ID=10001
# Compose files written for Kafka mount their volume under /var/lib/kafka.
RUN mkdir -p /etc/flotilla /var/lib/flotilla /var/lib/kafka/data && chown -R ${USER_ID} /var/lib/flotilla /var/lib/kafka
USER ${USER_ID}
VOLUME /var/lib/flotilla
WORKDIR /var/lib/flotilla
# Where commands unpack native libraries if /tmp is read-only or noexec.
ENV XDG_CACHE_HOME=/var/lib/flotilla/.cache

# Clients and brokers; metrics and health.
EXPOSE 9092 9644
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s --retries=3 CMD ["/opt/flotilla/docker/health"]
ENTRYPOINT ["/opt/flotilla/docker/entrypoint"]
