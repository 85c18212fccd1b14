# docker build -t quorate -f distribution/Dockerfile distribution/target
# "docker run quorate config template" prints a configuration to mount at /etc/quorate/kvnode.yaml: the package's own would be the same in all containers.
# Debian and Java are those that CI tests, which ToolVersionsTest checks.
FROM debian:12-slim
RUN useradd --uid 10001 --no-create-home --home-dir /nonexistent quorate
# Debian 12 has no Java 25, so it comes from Adoptium's repository.
ADD --chmod=644 https://packages.adoptium.net/artifactory/api/gpg/key/public /usr/share/keyrings/adoptium.asc
RUN --mount=type=bind,target=/package apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates \
    && echo 'deb [signed-by=/usr/share/keyrings/adoptium.asc] https://packages.adoptium.net/artifactory/deb bookworm main' >/etc/apt/sources.list.d/adoptium.list \
    && apt-get update \
    && apt-get install -y --no-install-recommends temurin-25-jre /package/quorate_*_all.deb \
    && rm -r /etc/quorate/kvnode.yaml /var/lib/apt/lists/*
USER 10001
VOLUME /var/lib/quorate
ENTRYPOINT ["kvnode"]
CMD ["run", "--config", "/etc/quorate/kvnode.yaml"]
