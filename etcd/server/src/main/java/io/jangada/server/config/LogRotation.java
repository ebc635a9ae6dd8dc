// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rotation of log files: {@code --log-rotation-config-json}. Immutable.
 *
 * @param megabytesMax the size of a full file in MiB, at least 1
 * @param ageDaysMax full files are deleted after this many days of 24 h; 0 for never
 * @param backupsMax the number of full files to keep; 0 for all
 * @param localTime whether file names have the local time instead of UTC
 * @param compress whether full files are compressed with gzip
 */
public record LogRotation(int megabytesMax, int ageDaysMax, int backupsMax, boolean localTime,
        boolean compress) {

    private static final int MEGABYTES_BY_DEFAULT = 100;
    private static final Set<String> NO_FILES = Set.of("default", "stderr", "stdout",
            "systemd/journal");
    private static final String FLAG = "--log-rotation-config-json";

    /**
     * The outputs in {@code --log-outputs}, at least one.
     *
     * @throws ConfigException if {@code default} is combined with others, as in etcd
     */
    public static List<String> outputs(FlagValues flags) throws ConfigException {
        List<String> outputs = Arrays.stream(flags.text("log-outputs").split(",", -1))
                .map(String::strip).distinct().toList();
        if (outputs.contains("")) {
            throw new ConfigException(
                    "--log-outputs has an empty name: each entry must be default, stderr, stdout"
                            + " or a file path");
        }
        if (outputs.size() > 1 && outputs.contains("default")) {
            throw new ConfigException(
                    "--log-outputs: default cannot be combined with other outputs");
        }
        return outputs;
    }

    /**
     * Parses {@code flags}; empty without rotation.
     *
     * @throws ConfigException if the log goes to several files, if neither it nor the audit log goes to a file, or if the JSON is malformed
     */
    public static Optional<LogRotation> of(FlagValues flags) throws ConfigException {
        if (!flags.bool("enable-log-rotation")) {
            return Optional.empty();
        }
        long files = outputs(flags).stream().filter(LogRotation::isFile).count();
        if (files > 1 || (files == 0 && !isFile(flags.text("audit-log")))) {
            throw new ConfigException("--enable-log-rotation: --log-outputs requires a single file"
                    + " path, but names " + files + " files");
        }
        return Optional.of(parse(flags.text("log-rotation-config-json")));
    }

    /** Whether {@code output} names a file. */
    static boolean isFile(String output) {
        return !output.isEmpty() && !NO_FILES.contains(output);
    }

    /* As in Go, names may be in upper or lower case, and unknown ones are ignored. */
    private static LogRotation parse(String text) throws ConfigException {
        JsonObject json;
        try {
            JsonElement read = new GsonBuilder().setStrictness(Strictness.STRICT).create()
                    .fromJson(text, JsonElement.class);
            if (read == null || !read.isJsonObject()) {
                throw new ConfigException(FLAG + ": \"" + text + "\" is not a JSON object");
            }
            json = read.getAsJsonObject();
        } catch (JsonParseException _) {
            throw new ConfigException(FLAG + ": \"" + text + "\" is not JSON");
        }
        int megabytes = number(json, "maxsize");
        return new LogRotation(megabytes == 0 ? MEGABYTES_BY_DEFAULT : megabytes,
                number(json, "maxage"), number(json, "maxbackups"), bool(json, "localtime"),
                bool(json, "compress"));
    }

    private static int number(JsonObject json, String name) throws ConfigException {
        JsonPrimitive value = value(json, name, new JsonPrimitive(0));
        try {
            int number = value.isNumber() ? Integer.parseInt(value.getAsString()) : -1;
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The number is out of range; the exception follows below.
        }
        throw new ConfigException(FLAG + ": " + name + " is " + value
                + ", must be a whole number from 0 to " + Integer.MAX_VALUE);
    }

    private static boolean bool(JsonObject json, String name) throws ConfigException {
        JsonPrimitive value = value(json, name, new JsonPrimitive(false));
        if (!value.isBoolean()) {
            throw new ConfigException(FLAG + ": " + name + " is " + value
                    + ", must be true or false");
        }
        return value.getAsBoolean();
    }

    private static JsonPrimitive value(JsonObject json, String name, JsonPrimitive byDefault)
            throws ConfigException {
        for (String key : json.keySet()) {
            JsonElement value = json.get(key);
            if (key.equalsIgnoreCase(name) && !value.isJsonNull()) {
                if (!value.isJsonPrimitive()) {
                    throw new ConfigException(
                            FLAG + ": " + name + " is " + value + ", must be a single value, not"
                                    + " a JSON array or object");
                }
                return value.getAsJsonPrimitive();
            }
        }
        return byDefault;
    }
}
