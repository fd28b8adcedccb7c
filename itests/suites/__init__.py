"""Shared code of the suites of .ci/outside. That script puts this package on the Python path."""
