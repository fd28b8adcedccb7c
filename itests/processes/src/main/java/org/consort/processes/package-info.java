/** The harness for tests and benchmarks that run processes. It depends on no other part of Consort. */
@NullMarked
package org.consort.processes;

import org.jspecify.annotations.NullMarked;
