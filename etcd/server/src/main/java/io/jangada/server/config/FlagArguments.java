// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A command line in the syntax of Go's flags: {@code -x}, {@code --x}, {@code --x=v} or {@code --x v}. A switch takes a value only after
 * {@code =}. If a flag occurs several times, the last one counts; the lists of {@code --feature-gates} add up. Immutable.
 *
 * @param values by flag name
 * @param asksForHelp whether {@code -h} or {@code --help} was given
 */
public record FlagArguments(Map<String, String> values, boolean asksForHelp) {

    public FlagArguments {
        values = Map.copyOf(values);
    }

    /**
     * Parses {@code arguments}.
     *
     * @throws FlagSyntaxException if a flag is unknown, or its value is missing or has the wrong type
     * @throws ConfigException if an argument is not a flag
     */
    public static FlagArguments parse(List<String> arguments)
            throws FlagSyntaxException, ConfigException {
        Map<String, String> values = new LinkedHashMap<>();
        int next = 0;
        while (next < arguments.size() && isFlag(arguments.get(next))) {
            String argument = arguments.get(next++);
            if (argument.equals("--")) {
                break;
            }
            String body = argument.substring(argument.startsWith("--") ? 2 : 1);
            int equals = body.indexOf('=');
            String name = equals < 0 ? body : body.substring(0, equals);
            if (name.equals("h") || name.equals("help")) {
                return new FlagArguments(Map.of(), true);
            }
            Optional<Flag> removed = RemovedFlags.find(name);
            Flag flag = FlagTable.find(name).or(() -> removed).orElseThrow(
                    () -> new FlagSyntaxException("flag provided but not defined: -" + name));
            String value;
            if (equals >= 0) {
                value = body.substring(equals + 1);
            } else if (flag.isSwitch()) {
                value = "true";
            } else if (next < arguments.size()) {
                value = arguments.get(next++);
            } else {
                throw new FlagSyntaxException("flag needs an argument: -" + name);
            }
            if (removed.isPresent()) {
                RemovedFlags.requireOff(flag, checked(flag, value));
                continue;
            }
            boolean addsUp = flag.name().equals("feature-gates"); // etcd: featureGate.Set
            values.merge(flag.name(), checked(flag, value),
                    (earlier, later) -> addsUp ? earlier + "," + later : later);
        }
        if (next < arguments.size()) {
            throw new ConfigException('"' + arguments.get(next) + "\" is not a valid flag");
        }
        return new FlagArguments(values, false);
    }

    /* A single dash is not a flag, as in Go. */
    private static boolean isFlag(String argument) {
        return argument.length() > 1 && argument.charAt(0) == '-';
    }

    private static String checked(Flag flag, String value) throws FlagSyntaxException {
        try {
            flag.check(value);
            return value;
        } catch (ConfigException malformed) {
            throw new FlagSyntaxException("invalid value: " + malformed.getMessage());
        }
    }
}
