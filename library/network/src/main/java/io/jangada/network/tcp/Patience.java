// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

/**
 * The time limits for one attempt to connect. They are short at first, because a handshake message
 * may be lost without an answer. Each failed attempt doubles them, up to the configured limits, for
 * slow peers. Immutable.
 *
 * @param connectMillis the time to establish the connection, for one address
 * @param handshakeMillis the time for the handshake
 */
record Patience(int connectMillis, int handshakeMillis) {
    private static final int CONNECT_DOUBLINGS = 2;
    private static final int HANDSHAKE_DOUBLINGS = 3;
    private static final int BREAK_SHIFT = 6;
    private static final double BREAK_GROWTH = 1.25;
    /** TLS 1.2 takes two round trips, and HELLO and WELCOME take one. */
    private static final int ROUND_TRIPS = 3;

    /** The time limits after {@code failures} consecutive failures. */
    static Patience after(int failures, TcpLimits.Times times) {
        return new Patience(
                Math.max(1, times.connectMillis() >> Math.max(0, CONNECT_DOUBLINGS - failures)),
                Math.max(1,
                        times.handshakeMillis() >> Math.max(0, HANDSHAKE_DOUBLINGS - failures)));
    }

    /**
     * The time limits for a peer whose connection broke while its process kept running. The link
     * may still lose bytes, and a handshake that hangs prolongs the outage. So its limit starts
     * near the time that it needs, and each failure adds only a quarter.
     */
    static Patience afterBreak(int failures, long roundTripMillis, TcpLimits.Times times) {
        Patience usual = after(failures, times);
        long first = (times.handshakeMillis() >> BREAK_SHIFT) + ROUND_TRIPS * roundTripMillis;
        double grown = Math.max(1, first) * Math.pow(BREAK_GROWTH, failures);
        return new Patience(usual.connectMillis(), (int) Math.min(usual.handshakeMillis(), grown));
    }

    /** The configured limits. */
    static Patience full(TcpLimits.Times times) {
        return after(HANDSHAKE_DOUBLINGS, times);
    }
}
