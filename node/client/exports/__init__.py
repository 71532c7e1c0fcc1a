"""Account statements and exports of the journal."""
