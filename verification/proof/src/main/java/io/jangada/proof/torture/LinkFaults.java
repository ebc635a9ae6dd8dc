// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import io.jangada.harness.TcpProxy;
import io.jangada.proof.torture.Links.Link;
import io.jangada.proof.torture.Links.Rule;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntBinaryOperator;

/**
 * The faults of the proxy in front of one member's peer port. It treats the bytes in both directions by the rules of {@link Links}. When it
 * breaks a connection, both ends see a reset. Thread-safe: the connections share only the links, and {@code random} under its monitor.
 *
 * @param member the member behind the proxy
 * @param dialler finds the member that opened a connection, by the connection's two ports
 * @param random decides which bytes are changed
 */
record LinkFaults(int member, Links links, IntBinaryOperator dialler, SplittableRandom random)
        implements
            TcpProxy.Handler {

    private static final int PIECE_BYTES_MAX = 1 << 16;

    @Override
    public void handle(TcpProxy.Connection connection) throws IOException {
        connection.resetOnClose();
        SplittableRandom chance;
        synchronized (random) {
            chance = random.split();
        }
        int from = dialler.applyAsInt(connection.clientPort(), connection.proxyPort());
        Link there = new Link(from, member);
        Link back = new Link(member, from);
        if (links.rule(there) instanceof Rule.Drop || links.rule(back) instanceof Rule.Drop) {
            return;
        }
        Thread dropping = Thread.ofVirtual().start(() -> awaitDrop(there, back, connection));
        try {
            connection.forward(PIECE_BYTES_MAX, new Direction(links, there, chance),
                    new Direction(links, back, chance.split()));
        } finally {
            dropping.interrupt();
        }
    }

    private void awaitDrop(Link there, Link back, TcpProxy.Connection connection) {
        try {
            links.awaitDrop(there, back);
            connection.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The connection has ended on its own.
        }
    }

    private record Direction(Links links, Link link, SplittableRandom chance)
            implements
                TcpProxy.Filter {
        @Override
        public boolean passes(byte[] piece, int count) throws InterruptedException {
            Rule rule = links.awaitPassage(link);
            if (rule instanceof Rule.Delay delay) {
                TimeUnit.NANOSECONDS.sleep(delay.by().toNanos());
                links.awaitPassage(link);
            } else if (rule instanceof Rule.Corrupt corrupt
                    && chance.nextInt(1_000) < corrupt.permille()) {
                piece[chance.nextInt(count)] ^= (byte) (1 << chance.nextInt(8));
            }
            return true;
        }

        @Override
        public void senderClosed() throws InterruptedException {
            links.awaitPassage(link); // A cut link also holds back the end of the connection.
        }
    }
}
