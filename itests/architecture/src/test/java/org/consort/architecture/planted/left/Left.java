package org.consort.architecture.planted.left;

import org.consort.architecture.planted.right.Right;

/** One half of a deliberate dependency cycle, used to test the cycle rule. */
public record Left(Right right) {}
