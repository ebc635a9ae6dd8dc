// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of OpenTelemetry's environment variables. An empty variable counts as not set. An invalid value causes a warning and has
 * no effect, so it keeps no member from starting. Immutable.
 */
record OtelVariables(Map<String, String> environment, Consumer<String> warnings) {
    private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();
    /** The text headers that gRPC can send. */
    private static final Pattern HEADER_NAME = Pattern.compile("(?i)[a-z0-9_.-]+(?<!-bin)");
    private static final Pattern HEADER_VALUE = Pattern.compile("\\p{Print}*");

    /** The name of the exporter's variable for {@code setting}. The variable for traces wins over the one for all signals. */
    String ofExporter(String setting) {
        return either("OTEL_EXPORTER_OTLP_TRACES_" + setting, "OTEL_EXPORTER_OTLP_" + setting);
    }

    /** The name {@code specific} if that variable is set, and otherwise {@code general}. */
    String either(String specific, String general) {
        return text(specific).isPresent() ? specific : general;
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip)
                .filter(value -> !value.isEmpty());
    }

    List<String> list(String name) {
        return COMMAS.splitToList(text(name).orElse(""));
    }

    Optional<String> choice(String name, String... choices) {
        return checked(name, String.join(" or ", choices), text(name)
                .flatMap(value -> Stream.of(choices).filter(value::equalsIgnoreCase).findFirst())
                .orElse(null));
    }

    Optional<Integer> number(String name, int min, int max) {
        return checked(name, "a number from " + min + " to " + max, text(name).map(Ints::tryParse)
                .filter(value -> min <= value && value <= max).orElse(null));
    }

    Optional<Duration> millis(String name) {
        return number(name, 1, Integer.MAX_VALUE).map(Duration::ofMillis);
    }

    private <T> Optional<T> checked(String name, String expected, @Nullable T parsed) {
        if (parsed == null) {
            text(name).ifPresent(value -> warnings.accept(
                    name + " is \"" + value + "\", must be " + expected
                            + "; ignoring this variable"));
        }
        return Optional.ofNullable(parsed);
    }

    Map<String, String> attributes(String name) {
        return pairs(name, "key=value", (_, _) -> true);
    }

    Map<String, String> headers(String name) {
        return pairs(name, "header=value in ASCII",
                (key, value) -> HEADER_NAME.matcher(key).matches()
                        && HEADER_VALUE.matcher(value).matches());
    }

    /** A warning names an item by its place, because a header may be a secret. */
    private Map<String, String> pairs(String name, String form,
            BiPredicate<String, String> isValid) {
        Map<String, String> pairs = new LinkedHashMap<>();
        int place = 0;
        for (String item : list(name)) {
            place++;
            int sign = item.indexOf('=');
            String key = item.substring(0, Math.max(sign, 0)).strip();
            String value = decoded(item.substring(sign + 1).strip());
            if (!key.isEmpty() && value != null && isValid.test(key, value)) {
                pairs.put(key, value);
            } else {
                warnings.accept("item " + place + " of " + name + " must have the form " + form
                        + " with a percent-encoded value; ignoring this item");
            }
        }
        return pairs;
    }

    private static @Nullable String decoded(String value) {
        try {
            // A plus sign, as in a key in Base64, is no space here.
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
