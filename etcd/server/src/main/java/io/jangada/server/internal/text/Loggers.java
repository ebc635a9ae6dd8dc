// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loggers whose names are not those of their classes. Each log line shows its logger, and programs set levels by it, so a released name
 * never changes. Thread-safe.
 */
public final class Loggers {
    /** The logger for a member's start, its stop and its data directory. */
    public static final Logger SERVER = named("EtcdServer");
    /** The line that each layer logs for an unexpected exception in a request. Alerts match it. */
    public static final String REQUEST_FAILED = "request failed unexpectedly hint=\"unless the cause is corrupt"
            + " data or an OOM, report this as a bug\"";

    private Loggers() {}

    /** The logger {@code io.jangada.server.NAME}. */
    public static Logger named(String name) {
        return LoggerFactory.getLogger("io.jangada.server." + name);
    }
}
