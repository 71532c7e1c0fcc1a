"""The labels that a question about an unknown heading offers."""

from node.backoffice.importer.parsing.field_labels import FIELD_LABELS
from node.backoffice.importer.parsing.synonyms import HEADINGS_FILE, load_packaged


def test_every_field_is_labelled_with_its_most_usual_heading():
    headings = load_packaged(HEADINGS_FILE)["headings"]
    assert list(FIELD_LABELS.items()) == [(field, known[0]) for field, known in headings.items()]
