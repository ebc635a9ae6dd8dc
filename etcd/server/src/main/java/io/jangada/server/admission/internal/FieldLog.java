// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.admission.internal;

import java.util.Arrays;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs a line with named fields. SLF4J 1.7 has no such fields, so they become part of the message there. Thread-safe. */
final class FieldLog {
    private static final boolean HAS_FIELDS = Arrays.stream(Logger.class.getMethods())
            .anyMatch(method -> method.getName().equals("atWarn"));

    private FieldLog() {}

    static void warn(Logger logger, String message, Map<String, Object> fields) {
        if (HAS_FIELDS) {
            Slf4j2.log(logger.atWarn(), message, fields);
        } else {
            logger.warn("{} {}", message, fields);
        }
    }

    static void debug(Logger logger, String message, Map<String, Object> fields) {
        if (HAS_FIELDS) {
            Slf4j2.log(logger.atDebug(), message, fields);
        } else {
            logger.debug("{} {}", message, fields);
        }
    }

    /** Loaded only with SLF4J 2. */
    private static final class Slf4j2 {
        static void log(LoggingEventBuilder empty, String message, Map<String, Object> fields) {
            LoggingEventBuilder line = empty;
            for (Map.Entry<String, Object> field : fields.entrySet()) {
                line = line.addKeyValue(field.getKey(), field.getValue());
            }
            line.log(message);
        }
    }
}
