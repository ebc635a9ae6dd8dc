// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The values of all flags. For each flag, the first of these counts: the command line, {@code JANGADA_NAME}, {@code ETCD_NAME}, the
 * default. If there is a configuration file, only the file counts. An empty variable counts as not set. Immutable.
 *
 * @param given the values that differ from the default, by flag name
 * @param notes lines for the log about values that have no effect or were replaced
 */
public record FlagValues(Map<String, String> given, List<String> notes) {
    /** The beginning of the note that names the configuration file. */
    public static final String USING_FILE = "using the configuration in ";

    private static final List<String> PREFIXES = List.of("JANGADA_", "ETCD_");
    private static final String ETCD = "ETCD_";
    /** Before etcd 3.6, many flags had this prefix. */
    private static final String OLD = "EXPERIMENTAL_";
    /** Variables of container images and of etcd's client. They never stand for a flag, even if a flag has that name. */
    private static final Set<String> KNOWN = Set.of("ETCD_VERSION", "ETCD_UNSUPPORTED_ARCH");
    /** By flag, the words that etcd logs if the flag has no effect there either. Its tests wait for them. */
    private static final Map<String, String> LINES_OF_ETCD = Map
            .of("bootstrap-defrag-threshold-megabytes", "Skipping defragmentation: ");
    private static final List<String> V2_STAGES = List.of("write-only", "write-only-skip-check",
            "write-only-drop-data", "gone");

    public FlagValues {
        given = Map.copyOf(given);
        notes = List.copyOf(notes);
    }

    /**
     * Combines the command line, the environment and the configuration file that they may name.
     *
     * @throws ConfigException if a value has the wrong type, or a flag is refused
     */
    public static FlagValues of(FlagArguments arguments, Map<String, String> environment)
            throws ConfigException {
        List<String> notes = new ArrayList<>();
        String file = Optional.ofNullable(arguments.values().get("config-file"))
                .or(() -> variable("CONFIG_FILE", environment)).orElse("");
        Map<String, String> given;
        if (file.isEmpty()) {
            given = merged(arguments, environment);
            checkV2Stages(given.getOrDefault("v2-deprecation", ""));
            noteUnknown(environment, notes);
        } else {
            ConfigFile read = ConfigFile.read(Path.of(file));
            given = read.values();
            notes.add(USING_FILE + file + ": other flags and variables are ignored");
            read.unknown().forEach(
                    key -> notes.add(file + " has an unknown key, which is ignored: " + key));
        }
        Map<String, String> corrected = new LinkedHashMap<>();
        for (Map.Entry<String, String> value : given.entrySet()) {
            corrected.put(value.getKey(), corrected(flag(value.getKey()), value.getValue(), notes));
        }
        return new FlagValues(corrected, notes);
    }

    private static Map<String, String> merged(FlagArguments arguments,
            Map<String, String> environment) throws ConfigException {
        Map<String, String> given = new LinkedHashMap<>();
        for (Flag flag : FlagTable.all().values()) {
            String value = arguments.values().get(flag.name());
            if (value == null && !KNOWN.contains(ETCD + flag.variable())) {
                value = variable(flag.variable(), environment)
                        .or(() -> variable(OLD + flag.variable(), environment)).orElse(null);
                if (value != null) {
                    flag.check(value);
                }
            }
            if (value != null) {
                given.put(flag.name(), value);
            }
        }
        return given;
    }

    /* The former stage not-yet asks for a v2 store. etcd does not check this value in a file. */
    private static void checkV2Stages(String stages) throws ConfigException {
        if (!stages.isEmpty() && !V2_STAGES.containsAll(List.of(stages.split(",", -1)))) {
            throw new ConfigException("--v2-deprecation is \"" + stages + "\", must be one of "
                    + String.join(", ", V2_STAGES) + ": there is no v2 store. Remove the flag");
        }
    }

    /** Removes from {@code environment} all variables that stand for flags. Used before a server is started as a new process. */
    public static void removeFrom(Map<String, String> environment) {
        for (Flag flag : FlagTable.all().values()) {
            PREFIXES.forEach(prefix -> {
                environment.remove(prefix + flag.variable());
                environment.remove(prefix + OLD + flag.variable());
            });
        }
    }

    private static Optional<String> variable(String name, Map<String, String> environment) {
        for (String prefix : PREFIXES) {
            String value = environment.getOrDefault(prefix + name, "");
            if (!value.isEmpty()) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    private static void noteUnknown(Map<String, String> environment, List<String> notes) {
        Set<String> variables = new TreeSet<>();
        FlagTable.all().values().forEach(flag -> variables
                .addAll(List.of(ETCD + flag.variable(), ETCD + OLD + flag.variable())));
        for (String name : new TreeSet<>(environment.keySet())) {
            if (name.startsWith(ETCD) && !variables.contains(name) && !KNOWN.contains(name)) {
                notes.add("unrecognized environment variable: " + name);
            }
        }
    }

    /** The value to use for {@code flag}. Adds a note if {@code value} is replaced or has no effect. */
    private static String corrected(Flag flag, String value, List<String> notes)
            throws ConfigException {
        if (value.equals(flag.byDefault())) {
            return value;
        }
        switch (flag.use()) {
            case USED -> {
                Correction correction = Correction.of(flag, value);
                if (!correction.value().equals(value)) {
                    notes.add("--" + flag.name() + " is " + value + ", but is treated as "
                            + correction.value() + ": " + correction.why());
                }
                return correction.value();
            }
            case IGNORED -> notes.add(LINES_OF_ETCD.getOrDefault(flag.name(), "") + "--"
                    + flag.name() + " has no effect: " + flag.text());
            case REFUSED -> {
                boolean isOff = flag.kind() == Flag.Kind.BOOL
                        && !GoValues.bool("--" + flag.name(), value);
                if (!isOff && !value.isEmpty()) {
                    throw new ConfigException("--" + flag.name() + " is refused: " + flag.text());
                }
            }
        }
        return value;
    }

    /** Whether {@code name} was given a value. */
    public boolean has(String name) {
        return given.containsKey(name);
    }

    /** The value of {@code name} as text. As in etcd, an empty list of URLs stands for the default. */
    public String text(String name) {
        Flag flag = flag(name);
        return Optional.ofNullable(given.get(name))
                .filter(text -> flag.kind() != Flag.Kind.URLS || !text.isEmpty())
                .orElse(flag.byDefault());
    }

    /** The value of a {@link Flag.Kind#BOOL}. */
    public boolean bool(String name) throws ConfigException {
        return GoValues.bool("--" + name, text(name));
    }

    /** The value of a {@link Flag.Kind#NUMBER} or {@link Flag.Kind#UNSIGNED}. */
    public long number(String name) throws ConfigException {
        return flag(name).kind() == Flag.Kind.UNSIGNED
                ? GoValues.unsigned("--" + name, text(name))
                : GoValues.number("--" + name, text(name));
    }

    /** The value of a {@link Flag.Kind#NUMBER} as an int. Values that do not fit become the nearest int. */
    public int size(String name) throws ConfigException {
        return Math.clamp(number(name), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** The value of a {@link Flag.Kind#DURATION}. */
    public Duration duration(String name) throws ConfigException {
        return GoDuration.parse("--" + name, text(name));
    }

    private static Flag flag(String name) {
        return Optional.ofNullable(FlagTable.all().get(name))
                .orElseThrow(() -> new IllegalArgumentException("unknown server flag --" + name));
    }
}
