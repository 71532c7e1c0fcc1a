"""Chinese texts of help pages, and of the calls and events of contracts."""
