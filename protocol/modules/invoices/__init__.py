"""Invoices: money before the customer pays."""
