"""The daemon's side of its local API, on a UNIX socket. The protocol is in `node/common/ipc/`."""
