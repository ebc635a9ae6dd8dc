// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/** What is logged as long as this is open, without the values, but with what exceptions say. */
final class LogLines extends Handler implements AutoCloseable {
    private static final Pattern GIVES_UP = Pattern.compile(
            "(?i)\\b(remove|replace|wipe|delete|empty|add it|new cluster|set .* aside)\\b");

    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    /** What a group logs. */
    LogLines() {
        this("io.jangada.raftnode");
    }

    LogLines(Class<?> logging) {
        this(logging.getName());
    }

    private LogLines(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(this);
    }

    /** What all of our modules log. */
    static LogLines ofAll() {
        return new LogLines("io.jangada");
    }

    /** What tells an operator to take a member out of its group, or its data from it. */
    List<String> advisingToGiveAMemberUp() {
        return lines.stream().filter(line -> GIVES_UP.matcher(line).find()).toList();
    }

    List<String> beginningWith(String words) {
        return lines.stream().filter(line -> line.startsWith(words)).toList();
    }

    @Override
    public void publish(LogRecord line) {
        StringBuilder text = new StringBuilder(line.getMessage());
        for (Throwable why = line.getThrown(); why != null; why = why.getCause()) {
            text.append(": ").append(why.getMessage());
        }
        lines.add(text.toString());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
