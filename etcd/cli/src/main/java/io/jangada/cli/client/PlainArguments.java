// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.server.config.ConfigException;
import io.jangada.server.config.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of a call, from which a command takes its flags one by one: first the global flags, then the words of the command, then
 * its own flags, and last the rest. Only global flags have variables in the environment. For one thread.
 *
 * <p>The arguments are not plain if one is left over, or if picocli might refuse a value or give it a special meaning. The caller must then
 * discard what it has taken.
 */
public final class PlainArguments {
    private final List<String> args;
    private final boolean[] isTaken;
    private FlagVariables variables;
    private boolean isUnusual;

    /** Arguments of which none is taken yet. */
    public PlainArguments(List<String> args, Map<String, String> environment) {
        this.args = List.copyOf(args);
        this.isTaken = new boolean[args.size()];
        this.variables = new FlagVariables(environment, FlagVariables.GLOBAL_PREFIXES);
    }

    /** Takes {@code word} if it is the first argument left, and returns whether it is. */
    public boolean takeCommand(String word) {
        variables = new FlagVariables(Map.of(), List.of());
        int first = firstLeft();
        if (first == args.size() || !args.get(first).equals(word)) {
            return false;
        }
        isTaken[first] = true;
        return true;
    }

    /** Takes a flag with a text, or returns {@code otherwise}. */
    public String text(String name, String otherwise) {
        return value(name).orElse(otherwise);
    }

    /** The same for a flag that also has a short name. */
    public String text(String name, String shortName, String otherwise) {
        int at = find(name);
        return at < 0 && find(shortName) >= 0 ? take(find(shortName)) : text(name, otherwise);
    }

    /** Takes a flag with a number of 64 bits. */
    public long number(String name, long otherwise) {
        try {
            return value(name).map(Long::parseLong).orElse(otherwise);
        } catch (NumberFormatException _) {
            isUnusual = true;
            return otherwise;
        }
    }

    /** Takes a flag with a number of 32 bits. */
    public int smallNumber(String name, int otherwise) {
        long number = number(name, otherwise);
        isUnusual |= number != (int) number;
        return (int) number;
    }

    /** Takes a flag with a duration in Go's syntax. */
    public Duration duration(String name, Duration otherwise) {
        Optional<String> text = value(name);
        try {
            return text.isPresent() ? GoDuration.parse(name, text.get()) : otherwise;
        } catch (ConfigException _) {
            isUnusual = true;
            return otherwise;
        }
    }

    /** Takes a flag that is off by default, and on if it stands alone. */
    public boolean isOn(String name) {
        int at = find(name);
        if (at >= 0 && args.get(at).equals(name)) {
            isTaken[at] = true;
            isUnusual |= variables.text(name).isPresent(); // picocli derives the value from the variable's.
            return true;
        }
        return bool(name, false);
    }

    /** Takes a boolean flag with its value after an equals sign. */
    public boolean bool(String name, boolean otherwise) {
        int at = find(name);
        isUnusual |= at >= 0 && args.get(at).equals(name);
        String text = at >= 0 ? take(at) : variables.bool(name).orElse(Boolean.toString(otherwise));
        isUnusual |= !text.equals("true") && !text.equals("false");
        return text.equals("true");
    }

    /** Takes all arguments that are left and are not flags. */
    public List<String> rest() {
        var rest = new ArrayList<String>();
        for (int i = 0; i < args.size(); i++) {
            if (!isTaken[i] && !args.get(i).startsWith("-")) {
                isTaken[i] = true;
                rest.add(args.get(i));
            }
        }
        return rest;
    }

    /** Whether all arguments are taken, and picocli would have read them alike. */
    public boolean arePlain() {
        return !isUnusual && firstLeft() == args.size();
    }

    private Optional<String> value(String name) {
        int at = find(name);
        if (at >= 0) {
            return Optional.of(take(at));
        }
        Optional<String> variable = variables.text(name);
        // In a default, picocli expands ${NAME}, and reads _NULL_ as null.
        isUnusual |= variable.filter(text -> text.contains("$") || text.equals("_NULL_")
                || !isPlain(text)).isPresent();
        return variable;
    }

    /* The value follows an equals sign, or is the next argument. */
    private String take(int at) {
        isTaken[at] = true;
        int equals = args.get(at).indexOf('=');
        String value = "";
        if (equals >= 0) {
            value = args.get(at).substring(equals + 1);
        } else if (at + 1 < args.size() && !isTaken[at + 1]) {
            isTaken[at + 1] = true;
            value = args.get(at + 1);
        }
        isUnusual |= !isPlain(value);
        return value;
    }

    /* picocli takes a leading dash for another flag, and does not split a list between quotes. */
    private static boolean isPlain(String value) {
        return !value.isEmpty() && !value.startsWith("-") && !value.contains("\"");
    }

    private int find(String name) {
        for (int i = 0; i < args.size(); i++) {
            if (!isTaken[i] && (args.get(i).equals(name) || args.get(i).startsWith(name + "="))) {
                return i;
            }
        }
        return -1;
    }

    private int firstLeft() {
        int first = 0;
        while (first < args.size() && isTaken[first]) {
            first++;
        }
        return first;
    }
}
