// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import com.google.protobuf.ByteString;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The output of a program for a series of commands. The first character of a line shows its kind: {@code $} is a command, {@code <} a line
 * of its standard input, {@code >} of its output, {@code !} of its errors, and {@code =} its exit code if that is not 0. Output that is not
 * text is hexadecimal, after {@code #}. Names replace numbers that differ between runs.
 */
final class Transcript {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");
    private static final Pattern LEASE = Pattern
            .compile("lease ([0-9a-f]{16}) granted|\"ID\" ?: ?([0-9a-f]+)");
    private static final Pattern TOOK = Pattern
            .compile("(took(?: = |\":\"| )|\"Took\" : )[0-9.]+[nµm]?s");
    private static final Pattern FIGURES = Pattern.compile(
            "(\"(?:raftIndex|raftAppliedIndex|dbSize|dbSizeInUse|RaftIndex|RaftAppliedIndex|DBSize"
                    + "|DBSizeInUse)\" ?: ?)\\d+");
    /** The remaining time of leases that last ten minutes. A member that was stalled adds time to them. */
    private static final Pattern LEFT = Pattern
            .compile("(remaining\\(|keepalived with TTL\\(|\"ttl\":|\"TTL\" ?: ?)[56]\\d\\d");
    private static final Pattern ROW = Pattern.compile(
            "[0-9.]+ [kM]?B, [0-9.]+ [kM]?B, \\d+%(, .*?, (?:true|false), (?:true|false), \\d+), \\d+, \\d+,");

    /** Runs a command, with the server's endpoint added. */
    interface Runner {
        Ran run(String input, List<String> arguments) throws Exception;
    }

    /** The result of a command: exit code, output and errors. */
    record Ran(int exitCode, ByteString out, String error) {}

    private final String endpoint;
    private final Runner runner;
    /** The granted leases, in order. */
    private final List<Long> leases = new ArrayList<>();

    Transcript(String endpoint, Runner runner) {
        this.endpoint = endpoint;
        this.runner = runner;
    }

    /** Runs the commands in {@code recorded} with their input. Returns the new transcript. */
    String replayed(String recorded) throws Exception {
        var replayed = new StringBuilder();
        List<String> lines = recorded.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("$ ")) {
                var input = new StringBuilder();
                replayed.append(line).append('\n');
                for (; i + 1 < lines.size() && lines.get(i + 1).startsWith("<"); i++) {
                    replayed.append(lines.get(i + 1)).append('\n');
                    input.append(lines.get(i + 1).replaceFirst("< ?", "")).append('\n');
                }
                add(replayed, words(line.substring(2)), input.toString());
            } else if (line.isEmpty() || line.startsWith("//")) {
                replayed.append(line).append('\n');
            }
        }
        return replayed.toString();
    }

    private List<String> words(String line) {
        var words = new ArrayList<String>();
        Matcher matcher = WORD.matcher(line);
        while (matcher.find()) {
            String word = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
            for (int i = 0; i < leases.size(); i++) {
                word = word.replace("LEASE" + (i + 1), hex(leases.get(i)));
            }
            words.add(word);
        }
        return words;
    }

    private void add(StringBuilder replayed, List<String> words, String input) throws Exception {
        Ran ran = runner.run(input, words);
        String out = text(ran.out());
        if (words.contains("grant")) {
            Matcher matcher = LEASE.matcher(out);
            if (matcher.find()) {
                String id = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
                leases.add(Long.parseLong(id, matcher.group(1) != null || words.contains("--hex")
                        ? 16
                        : 10));
            }
        }
        normal(out).lines()
                .forEach(line -> replayed.append(("> " + line).stripTrailing()).append('\n'));
        normal(ran.error()).lines()
                .filter(line -> !line.startsWith("{\"level\":") && !line.isBlank())
                .forEach(line -> replayed.append("! ").append(line).append('\n'));
        if (ran.exitCode() != 0) {
            replayed.append("= ").append(ran.exitCode()).append('\n');
        }
    }

    private static String text(ByteString out) {
        try {
            String text = StandardCharsets.UTF_8.newDecoder()
                    .decode(out.asReadOnlyByteBuffer()).toString();
            if (text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\t')) {
                return text;
            }
        } catch (CharacterCodingException _) {
            // The output is not text; it is printed in hexadecimal below.
        }
        return "#" + HexFormat.of().formatHex(out.toByteArray());
    }

    private String normal(String text) {
        String normal = text.replace(endpoint, "ENDPOINT");
        for (int i = 0; i < leases.size(); i++) {
            normal = normal.replace(hex(leases.get(i)), "LEASE" + (i + 1))
                    .replace(Long.toString(leases.get(i)), "LEASE" + (i + 1));
        }
        normal = TOOK.matcher(normal).replaceAll("$1TIME");
        normal = LEFT.matcher(normal).replaceAll("$1N");
        normal = FIGURES.matcher(normal).replaceAll("$1N");
        return ROW.matcher(normal).replaceAll("SIZE, SIZE, N%$1, N, N,");
    }

    private static String hex(long lease) {
        return "%016x".formatted(lease);
    }
}
