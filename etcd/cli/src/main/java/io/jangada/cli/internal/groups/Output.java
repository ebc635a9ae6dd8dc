// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.groups;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.cli.print.Table;
import io.jangada.raftnode.GroupProblem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows that a command prints, as a table or as a JSON array of objects. For one thread. */
final class Output {
    private final List<String> columns;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int exitCode;

    Output(String... columns) {
        this.columns = List.of(columns);
    }

    /** Each cell is a number, a flag, a text, a list of texts or of problems, or null if it is unknown. */
    Output row(@Nullable Object... cells) {
        rows.add(Arrays.asList(cells));
        return this;
    }

    /** Adds a line below the table. JSON has only the rows. */
    void note(String line) {
        notes.add(line);
    }

    /** Adds a line for standard error. */
    void warn(String line) {
        warnings.add(line);
    }

    /** Like {@link #warn}, and lets the command fail. */
    void fail(String line) {
        warn(line);
        exitCode = 1;
    }

    /** Returns the exit code. */
    int print(boolean isJson) {
        Printer printer = new Printer(Format.TABLE, false, System.out);
        if (isJson) {
            printer.say(json());
        } else {
            printer.print(new Table(columns,
                    rows.stream().map(row -> row.stream().map(Output::cell).toList()).toList()));
            notes.forEach(printer::say);
        }
        warnings.forEach(line -> StandardError.say("jangada: " + line));
        return exitCode;
    }

    private static String cell(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case List<?> list ->
                list.stream().map(Output::cell).distinct().collect(Collectors.joining(","));
            case GroupProblem problem -> problem.kind();
            default -> value.toString();
        };
    }

    /* The text is ASCII without control characters, so a terminal needs no further escapes, which would not be JSON's. */
    private String json() {
        JsonArray all = new JsonArray();
        for (List<@Nullable Object> row : rows) {
            JsonObject object = new JsonObject();
            for (int column = 0; column < columns.size(); column++) {
                object.add(columns.get(column), json(row.get(column)));
            }
            all.add(object);
        }
        StringBuilder ascii = new StringBuilder();
        all.toString().chars().forEach(unit -> ascii
                .append(unit <= '~' ? Character.toString(unit) : "\\u%04x".formatted(unit)));
        return ascii.toString();
    }

    private static JsonElement json(@Nullable Object value) {
        return switch (value) {
            case null -> JsonNull.INSTANCE;
            case Boolean flag -> new JsonPrimitive(flag);
            case Number number -> new JsonPrimitive(number);
            case List<?> list -> {
                JsonArray array = new JsonArray();
                list.forEach(one -> array.add(json(one)));
                yield array;
            }
            case GroupProblem problem -> {
                JsonObject object = new JsonObject();
                object.addProperty("kind", problem.kind());
                object.addProperty("explanation", problem.explanation());
                yield object;
            }
            default -> new JsonPrimitive(value.toString());
        };
    }
}
