/**
 * {@code consort doctor}: explains why a node can't join its groups or is unhealthy. Read {@link Doctor} first. It
 * checks the files of a home, queries its container if one is running, and probes its seeds with the same transports
 * that a node uses. It changes nothing.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.doctor;
