// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The rules for bytes between members. A rule belongs to a sender and a receiver; it does not matter which of them opened the connection.
 * Thread-safe through a lock: the proxies read the rules, and the thread that makes faults changes them.
 */
final class Links {
    /** Stands for a member that could not be identified. */
    static final int UNKNOWN = -1;

    /** A direction between two members. */
    record Link(int from, int to) {}

    /** What happens to the bytes on a link. */
    sealed interface Rule {
        /** The bytes pass. */
        record Open() implements Rule {}

        /** The bytes wait until the rule ends. */
        record Cut() implements Rule {}

        /** Existing connections break, and new ones are refused. */
        record Drop() implements Rule {}

        /**
         * The bytes arrive late. Bytes that wait behind others may be up to twice as late.
         *
         * @param by the delay
         */
        record Delay(Duration by) implements Rule {}

        /**
         * Some pieces of data get one changed byte.
         *
         * @param permille how many of a thousand pieces are changed
         */
        record Corrupt(int permille) implements Rule {}
    }

    private static final Rule OPEN = new Rule.Open();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<Link, Rule> rules = new HashMap<>();

    /** Sets the rule for a link. */
    void set(Link link, Rule rule) {
        lock.lock();
        try {
            rules.put(link, rule);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Lets the bytes on a link pass again. */
    void heal(Link link) {
        set(link, OPEN);
    }

    /** Lets the bytes on all links pass again. */
    void healAll() {
        lock.lock();
        try {
            rules.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * The rule for a link. If one end of the connection is unknown, any fault on a link of the known end applies: a fault may then affect
     * too many connections, but never too few.
     */
    Rule rule(Link link) {
        lock.lock();
        try {
            return find(link);
        } finally {
            lock.unlock();
        }
    }

    /** Waits while the link is cut. Returns the rule after that. */
    Rule awaitPassage(Link link) throws InterruptedException {
        lock.lock();
        try {
            Rule rule = find(link);
            while (rule instanceof Rule.Cut) {
                changed.await();
                rule = find(link);
            }
            return rule;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until one of the two links has the rule {@link Rule.Drop}. */
    void awaitDrop(Link one, Link other) throws InterruptedException {
        lock.lock();
        try {
            while (!(find(one) instanceof Rule.Drop) && !(find(other) instanceof Rule.Drop)) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }

    private Rule find(Link link) {
        if (link.from != UNKNOWN && link.to != UNKNOWN) {
            return rules.getOrDefault(link, OPEN);
        }
        return rules.entrySet().stream()
                .filter(each -> link.from == UNKNOWN
                        ? each.getKey().to == link.to
                        : each.getKey().from == link.from)
                .map(Map.Entry::getValue).filter(rule -> !(rule instanceof Rule.Open))
                .findFirst().orElse(OPEN);
    }
}
