package org.consort.testkit.transport;

/** Gives the test interfaces of the transport contract access to the test bed. */
interface UsesTestBed {

    /** The test bed of this test. */
    TestBed bed();
}
