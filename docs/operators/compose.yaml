# One operator's node with Docker Compose. "Run in a container" in install.md, beside this file, gives the commands.
name: coopd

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
      # A proxy on this machine reaches the container from the address of the bridge, which is set below.
      COOPD_GATEWAY_PROXIES: 172.29.94.1
    working_dir: /files
    volumes:
      - data:/var/lib/coopd
      - /srv/coopd:/files # key cards, the founding directory, backups and exports
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    read_only: true
    tmpfs: [/tmp]

volumes:
  data:
    name: coopd

networks:
  default:
    ipam:
      config:
        - subnet: 172.29.94.0/24
          gateway: 172.29.94.1
