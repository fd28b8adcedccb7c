/**
 * Identifies the release of a user's object. Read {@link org.consort.services.release.ReleaseFingerprint} first. Called
 * on the thread that registers the object, and reads class files there.
 */
@NullMarked
package org.consort.services.release;

import org.jspecify.annotations.NullMarked;
