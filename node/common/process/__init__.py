"""The running process: systemd notifications, reloading of settings, garbage collection."""
