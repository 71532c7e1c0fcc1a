"""The test kit under the names that the scenarios of modules import (docs/developers/modules.md)."""

from node.devtools.testkit.kit import CNY, Coop, Refused, days, expect, story
from node.devtools.testkit.kit import Scenario as Story
from node.devtools.testkit.kit import ScenarioFailed as StoryFailed

__all__ = ["CNY", "Coop", "Refused", "Story", "StoryFailed", "days", "expect", "story"]
