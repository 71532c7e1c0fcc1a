# One operator's node with Docker or Podman. From a checkout: docker compose -f docs/operators/compose.yaml up --detach
# What has to be done before the first start is described in docs/operators/install.md.
services:
  coopd:
    image: coopd
    build: ../..
    restart: unless-stopped
    stop_grace_period: 1m
    ports:
      - "9400:9400" # the other operators
      - "127.0.0.1:9500:9500" # members, through a TLS proxy on this machine
    environment:
      # Names under which members reach the gateway, with commas between them.
      COOPD_GATEWAY_NAMES: ${COOPD_GATEWAY_NAMES:-}
      # Whether members come without the token, each to read their own records.
      COOPD_GATEWAY_OPEN: ${COOPD_GATEWAY_OPEN:-false}
    volumes:
      - node:/var/lib/coopd
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    read_only: true
    tmpfs: [/tmp]

volumes:
  node:
