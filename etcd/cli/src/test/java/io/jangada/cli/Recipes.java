// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The commands of a page, by section, and which of them a test has taken. For one thread.
 *
 * <p>Each line of a fenced block is a command. In a block that has a line with {@code $}, only such lines are, and the others show their
 * output. Code within a sentence or a table is a command if it has several words, and the first is the name of a program.
 */
final class Recipes {
    private static final List<String> OPERATING_PAGES = List.of("server/installing",
            "server/running", "server/sizing", "server/monitoring", "server/slow-requests",
            "server/backups", "server/undo", "server/disasters", "reference/ports");
    private static final Pattern HEADING = Pattern.compile("(?m)^(?=#+ )");
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMAND = Pattern.compile("(sudo |\\w+=\\S+ |\\S*/)*(jangada\\S*"
            + "|etcd(ctl|utl)?|snapshot|curl|mv|cp|rm|mkdir|chown|find|tar|kill|systemctl) .+");

    /** A command of the page, with the output that the page shows for it. */
    record Recipe(String section, String command, List<String> output) {}

    private final Map<String, String> sections = new LinkedHashMap<>();
    private final List<Recipe> recipes = new ArrayList<>();
    private final Set<Recipe> taken = new HashSet<>();

    Recipes(String page) {
        for (String text : HEADING.split(page, -1)) {
            String section = text.lines().findFirst().orElse("").replaceFirst("#+ ", "");
            sections.put(section, text);
            BLOCK.matcher(text).results().forEach(block -> readBlock(section, block.group(1)));
            CODE.matcher(BLOCK.matcher(text).replaceAll("")).results()
                    .map(code -> code.group(1).replaceAll("\\s+", " "))
                    .filter(COMMAND.asMatchPredicate())
                    .forEach(command -> recipes.add(new Recipe(section, command, List.of())));
        }
    }

    /** The blocks that are marked {@code sh} are left to MovingPageIT, BackupsPageIT and UndoKubernetesIT. */
    static Recipes ofOperatingPages() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String page : OPERATING_PAGES) {
            text.append(read(page));
        }
        text.append(chapter("server/moving", "Importing the data directories"))
                .append(chapter("server/moving", "By a snapshot"))
                .append(chapter("upgrading", "Upgrading a cluster"));
        return new Recipes(text.toString().replaceAll("(?s)```sh\n.*?```", ""));
    }

    private static String chapter(String page, String title) throws IOException {
        return Stream.of(read(page).split("(?m)^(?=## )", -1))
                .filter(chapter -> chapter.startsWith("## " + title + "\n")).findFirst()
                .orElseThrow();
    }

    private static String read(String page) throws IOException {
        return Files.readString(Path.of("../../docs", page + ".md"));
    }

    private void readBlock(String section, String block) {
        List<String> lines = block.replaceAll("\\\\\n\\s*", "").lines().map(String::strip)
                .filter(line -> !line.isEmpty()).toList();
        if (lines.stream().noneMatch(line -> line.startsWith("$ "))) {
            lines.forEach(line -> recipes.add(new Recipe(section, line, List.of())));
            return;
        }
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("$ ")) {
                recipes.add(new Recipe(section, lines.get(i).substring(2), lines.stream()
                        .skip(i + 1L).takeWhile(line -> !line.startsWith("$ ")).toList()));
            }
        }
    }

    /** The one command of {@code section} that is {@code beginning}, or else begins so. The caller must run it. */
    Recipe take(String section, String beginning) {
        List<Recipe> found = in(section).stream()
                .filter(recipe -> recipe.command().startsWith(beginning)).toList();
        List<Recipe> exact = found.stream().filter(recipe -> recipe.command().equals(beginning))
                .toList();
        List<Recipe> chosen = exact.isEmpty() ? found : exact;
        assertThat(chosen).as("commands of \"%s\" that begin with \"%s\"", section, beginning)
                .hasSize(1);
        taken.add(chosen.getFirst());
        return chosen.getFirst();
    }

    /** Returns {@code words}, which must be code in {@code section}: flags, or a line of the log. */
    String quoted(String section, String words) {
        assertThat(sections.getOrDefault(section, "").replaceAll("\\s+", " ")).as(section)
                .contains("`" + words + "`");
        return words;
    }

    /** The sections that have commands. */
    List<String> sections() {
        return recipes.stream().map(Recipe::section).distinct().toList();
    }

    /** The commands of {@code section} that no one has taken. */
    List<String> left(String section) {
        return in(section).stream().filter(recipe -> !taken.contains(recipe)).map(Recipe::command)
                .toList();
    }

    private List<Recipe> in(String section) {
        return recipes.stream().filter(recipe -> recipe.section().equals(section)).distinct()
                .toList();
    }
}
