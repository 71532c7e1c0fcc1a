"""The test kit under the names that the scenarios of modules import (docs/plugins.md)."""

from node.devtools.testkit.kit import CNY, Coop, Refused, Story, StoryFailed, days, expect, story

__all__ = ["CNY", "Coop", "Refused", "Story", "StoryFailed", "days", "expect", "story"]
