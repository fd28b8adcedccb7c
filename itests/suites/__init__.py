"""What the suites of .ci/outside share. That script puts this package on the path."""
