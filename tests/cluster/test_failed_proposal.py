"""A real node warns of a passed proposal whose program has failed, in the metric that its alert reads too."""

import json

import pytest

from tests.cluster.manual.test_pages import make_stages, open_stage
from tests.cluster.real_cluster import wait_until
from tests.protocol.founded import DAY

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_the_status_names_the_proposal_and_the_remedy():
    def type_(who, command):
        code, output = stage.type(who, command)
        assert code == 0, output
        return output

    with open_stage(make_stages(), "lakeside") as stage:
        type_("wema", "coop --yes propose budget Courses 'treasury.transfer 2 1 200000'")
        stage.go_to(stage.now + DAY + 60)
        for who in ("wema", "omari"):
            type_(who, "coop --yes vote 1 yes")
        for _ in ("voting", "waiting"):
            stage.go_to(stage.now + 8 * DAY)
        wait_until(lambda: "coop call voting execute 1" in type_("north", "coopd status"), "the warning")
        assert "1 号提案已通过，但执行失败" in type_("north", "coopd --lang zh status")
        assert json.loads(type_("north", "coopd --json status"))["samples"]["warnings proposal_failed"] == 1
