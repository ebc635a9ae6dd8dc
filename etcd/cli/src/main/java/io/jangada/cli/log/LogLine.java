// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.jangada.cli.print.Secrets;
import io.jangada.server.internal.text.FileErrors;
import java.nio.file.AccessDeniedException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.event.KeyValuePair;

/**
 * The parts of a log event in the form of etcd's logger: level, time, caller, a constant message, and the details as fields. If a message
 * contains {@code name={}}, that becomes a field. If a message is already formatted, as by the JDK's logger, the {@code name=value} pairs
 * at its end become fields. Immutable.
 *
 * @param fields by name: texts, numbers, booleans, and lists of texts for arrays
 */
record LogLine(String level, String time, String caller, String message,
        Map<String, Object> fields) {

    private static final DateTimeFormatter TIME = DateTimeFormatter
            .ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** A placeholder, with the name before it and the unit or quote after it, if present. */
    private static final Pattern PLACE = Pattern
            .compile("(?: ?([A-Za-z][\\w-]*)=\"?)?\\{}(\"?\\w*)");
    /** Names and values at the end of a message. */
    private static final Pattern DETAILS = Pattern
            .compile("(?: [a-z][\\w-]*=(?:\"[^\"]*\"|[^\\s\"]+))+$");
    private static final Pattern DETAIL = Pattern
            .compile(" ([a-z][\\w-]*)=(?:\"([^\"]*)\"|([^\\s\"]+))");
    /** A number in the JDK's format. A longer one may be a hexadecimal ID that happens to have only decimal digits. */
    private static final Pattern NUMBER = Pattern.compile("\\d{1,12}|\\d{1,3}(,\\d{3})+");

    static LogLine of(ILoggingEvent event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        String message = message(event, fields);
        List<KeyValuePair> pairs = event.getKeyValuePairs();
        if (pairs != null) {
            pairs.forEach(pair -> fields.put(pair.key, value(pair.value)));
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            fields.putIfAbsent("error", error(thrown));
        }
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (field.getValue() instanceof String text) {
                field.setValue(Secrets.hidden(text));
            }
        }
        return new LogLine(event.getLevel().toString().toLowerCase(Locale.ROOT),
                TIME.format(Instant.ofEpochMilli(event.getTimeStamp())),
                caller(event.getLoggerName()), Secrets.hidden(message), fields);
    }

    /* The message of a denial is only the file's name. */
    private static String error(IThrowableProxy thrown) {
        return thrown instanceof ThrowableProxy proxy
                && proxy.getThrowable() instanceof AccessDeniedException denied
                        ? FileErrors.message(denied)
                        : thrown.getClassName() + ": " + thrown.getMessage();
    }

    private static String message(ILoggingEvent event, Map<String, Object> fields) {
        Object[] arguments = event.getArgumentArray();
        if (arguments == null || !event.getMessage().contains("{}")) {
            return formatted(String.valueOf(event.getMessage()), fields);
        }
        StringBuilder text = new StringBuilder();
        Matcher places = PLACE.matcher(event.getMessage());
        for (int i = 0; i < arguments.length && places.find(); i++) {
            String name = places.group(1);
            String unit = places.group(2);
            if (name == null) {
                places.appendReplacement(text,
                        Matcher.quoteReplacement(arguments[i] + unit));
                continue;
            }
            places.appendReplacement(text, "");
            String bare = unit.startsWith("\"") ? unit.substring(1) : unit;
            fields.put(name, bare.isEmpty() ? value(arguments[i]) : arguments[i] + bare);
        }
        return places.appendTail(text).toString().strip();
    }

    private static String formatted(String message, Map<String, Object> fields) {
        Matcher details = DETAILS.matcher(message);
        if (!details.find()) {
            return message;
        }
        Matcher detail = DETAIL.matcher(details.group());
        while (detail.find()) {
            String bare = detail.group(3);
            if (bare == null) {
                fields.put(detail.group(1), detail.group(2));
            } else if (NUMBER.matcher(bare).matches()) {
                fields.put(detail.group(1), Long.parseLong(bare.replace(",", "")));
            } else {
                fields.put(detail.group(1), bare);
            }
        }
        return message.substring(0, details.start());
    }

    private static Object value(Object argument) {
        if (argument instanceof String[] texts) {
            return List.of(texts);
        }
        return argument instanceof Number || argument instanceof Boolean
                ? argument
                : String.valueOf(argument);
    }

    /** The last two parts of a logger's name, like etcd's package and file. */
    private static String caller(String logger) {
        int dot = logger.lastIndexOf('.');
        int before = dot < 0 ? -1 : logger.lastIndexOf('.', dot - 1);
        return logger.substring(before + 1).replace('.', '/');
    }
}
