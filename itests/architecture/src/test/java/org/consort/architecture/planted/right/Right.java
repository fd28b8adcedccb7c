package org.consort.architecture.planted.right;

import java.util.List;
import org.consort.architecture.planted.left.Left;

/** The other half of a deliberate dependency cycle, used to test the cycle rule. */
public record Right(List<Left> lefts) {}
