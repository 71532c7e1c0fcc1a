"""Tools for a developer's machine: local clusters, the load generator and the test kit for modules."""
