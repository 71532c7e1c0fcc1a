"""The tools behind `scripts/translations`, which need Babel."""
