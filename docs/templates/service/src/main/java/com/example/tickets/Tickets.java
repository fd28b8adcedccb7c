package com.example.tickets;

/** Gives each person a ticket number. Callers use this interface, which does not depend on Consort. */
public interface Tickets {

    /** Returns the next ticket number, or the person's existing number if the person already has one. */
    int next(String who);
}
