// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Plants a bug into a part of a member. */
final class Bug {
    private Bug() {}

    /** {@code real}, except that its method {@code name} throws. */
    static <T> T in(Class<T> type, T real, String name) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (_, method, arguments) -> {
                    if (method.getName().equals(name)) {
                        throw new IllegalStateException("a planted bug");
                    }
                    return method.invoke(real, arguments);
                }));
    }

    /** Runs {@code action} in each thread that logs a line with {@code text}, until the result is closed. */
    static AutoCloseable atLogLine(String text, Runnable action) {
        var filter = new TurboFilter() {
            @Override
            public FilterReply decide(Marker marker, Logger logger, Level level,
                    @Nullable String format, Object[] arguments, Throwable thrown) {
                if (format != null && format.contains(text)) {
                    action.run();
                }
                return FilterReply.NEUTRAL;
            }
        };
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.addTurboFilter(filter);
        return () -> context.getTurboFilterList().remove(filter);
    }
}
