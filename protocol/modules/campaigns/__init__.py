"""Campaigns: money for a purpose, all or nothing."""
