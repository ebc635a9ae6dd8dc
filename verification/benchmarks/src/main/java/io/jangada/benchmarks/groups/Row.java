// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

import java.util.Locale;

/** A row of the table, in the order in which a trial measures them. */
enum Row {
    START_CPU("processor time until all groups lead, all hosts together", "%.1f s"), //
    START("time until all groups lead", "%.1f s"), //
    LEADERS("leaders on each host", "%s"), //
    THREADS("threads, all hosts together", "%,d"), //
    IDLE("idle cores, all hosts together", "%.3f"), //
    COMPILING("of these, the JIT compilers", "%.3f"), //
    HEAP("heap for each idle group and member", "%,.1f KiB"), //
    FAILOVER("all groups lead again after `kill -9` of a host", "%.1f s"), //
    RESTART("that host votes again in all groups", "%.1f s"), //
    LEADERS_AFTER("leaders on each host after that", "%s"), //
    BESIDE("one busy group beside the idle ones: writes a second (processor time of each)", "%s"), //
    ALONE("one busy group alone", "%s"), //
    SHARE("share of its throughput that the group keeps", "%.2f");

    private final String title;
    private final String format;

    Row(String title, String format) {
        this.title = title;
        this.format = format;
    }

    String title() {
        return title;
    }

    String cell(Object value) {
        return String.format(Locale.ROOT, format, value);
    }
}
