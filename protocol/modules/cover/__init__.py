"""Cover against what a feed measures, paid without claims."""
