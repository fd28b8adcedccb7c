@NullMarked
package org.consort.metrics;

import org.jspecify.annotations.NullMarked;
