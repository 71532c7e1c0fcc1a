"""A typed or pasted call is split into its words."""

import pytest

from node.client.arguments import split_call


@pytest.mark.parametrize("space", [" ", "\xa0", "\u202f", "\u3000"])
def test_any_space_separates_words_and_is_kept_inside_quotes(space):
    text = f"assets.transfer{space}bo{space}{space}#5 'two{space}words' ''"
    assert split_call(text) == ["assets.transfer", "bo", "#5", f"two{space}words", ""]
