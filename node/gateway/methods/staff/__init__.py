"""The JSON-RPC methods of the back office, one file for each screen."""
