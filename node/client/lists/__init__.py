"""Pay a list of any length exactly once: read its file, check it, and send it in parts."""
