"""The released import path of the test kit for modules, which is `node.devtools.testkit`."""
