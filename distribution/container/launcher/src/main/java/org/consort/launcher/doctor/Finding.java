package org.consort.launcher.doctor;

/**
 * A problem.
 *
 * @param what is wrong, in a sentence for the user
 * @param remedy what to do
 */
record Finding(String what, String remedy) {}
