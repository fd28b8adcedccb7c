package org.consort.demo.driver;

/**
 * A message that the driver has received.
 *
 * @param from the name of the member
 * @param text the text of the message; empty if the member has closed the connection
 */
record DriverMessage(String from, String text) {}
