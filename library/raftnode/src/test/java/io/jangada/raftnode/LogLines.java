// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/**
 * Collects log messages until it is closed. It leaves out their parameters, and includes the
 * messages of exceptions.
 */
final class LogLines extends Handler implements AutoCloseable {
    private static final Pattern GIVES_UP = Pattern.compile(
            "(?i)\\b(remove|replace|wipe|delete|empty|add it|new cluster|set .* aside)\\b");

    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    /** Collects the messages of groups. */
    LogLines() {
        this("io.jangada.raftnode");
    }

    LogLines(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(this);
    }

    /** Collects the messages of all our modules. */
    static LogLines ofAll() {
        return new LogLines("io.jangada");
    }

    /** The messages that advise an operator to remove a member or delete its data. */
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
