"""Bonds: borrowing from many members, with coupons."""
