package org.consort.launcher.doctor;

/**
 * A problem that the doctor has found.
 *
 * @param what a sentence for the user that describes what is wrong
 * @param remedy what the user should do about it
 */
record Finding(String what, String remedy) {}
