"""What every process uses: settings, errors, translations, parsing, logs, IPC messages and plugin loading."""
