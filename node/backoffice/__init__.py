"""The business of staff and board, as plain functions that commands and the gateway both call."""
