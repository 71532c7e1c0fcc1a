"""Cover against what a feed measures: nobody claims, nobody decides."""
