# syntax=docker/dockerfile:1
# Two stages: the first makes the environment as scripts/package makes releases, every download checked against the
# lock; the second holds that environment and nothing else. No compiler is in either.
ARG PYTHON=3.12
# The build does not see the repository. Without this argument, the image reports its commit as unknown.
ARG SOURCE_COMMIT=

FROM python:${PYTHON}-slim AS build
ARG PYTHON
ARG SOURCE_COMMIT
WORKDIR /src
COPY LICENSE README.md pyproject.toml requirements.lock ./
COPY scripts scripts
COPY protocol protocol
COPY node node
RUN --mount=type=cache,target=/src/dist/downloads \
    python scripts/package --wheels --python ${PYTHON}
RUN python -m venv --without-pip /opt/coopd \
    && python -m pip --python /opt/coopd/bin/python install --no-index --find-links dist/wheels coopd \
    && python -m pip --python /opt/coopd/bin/python check \
    && /opt/coopd/bin/python -P -c "import node.daemon.app, node.gateway.app"

FROM python:${PYTHON}-slim
LABEL org.opencontainers.image.licenses=Apache-2.0
RUN useradd --system --uid 10001 --user-group --home-dir /var/lib/coopd --create-home coopd
COPY --from=build /opt/coopd /opt/coopd
# A published port leads to the container's own address, not to its loopback.
ENV PATH=/opt/coopd/bin:$PATH PYTHONUNBUFFERED=1 COOPD_HOME=/var/lib/coopd \
    COOPD_LISTEN_HOST=0.0.0.0 COOPD_GATEWAY_HOST=0.0.0.0
EXPOSE 9400 9500
USER 10001
WORKDIR /var/lib/coopd
VOLUME /var/lib/coopd
STOPSIGNAL SIGTERM
# Asks the node by its socket, whatever its ports are.
HEALTHCHECK --interval=30s --timeout=10s --start-period=2m --retries=3 CMD coopd health || exit 1
ENTRYPOINT ["coopd"]
CMD ["run"]
