// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.reader.UnicodeReader;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.ScannerException;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/**
 * Parses YAML like Go's parser, which etcd uses. Tabs may stand between tokens, except for indentation. If there are several documents, the
 * first one counts. Scalars stay texts: their meaning depends on the flag.
 */
final class GoYaml {
    /** The maximum number of places with tabs. For each, the file is parsed again from its beginning. */
    static final int TABS_MAX = 1_000;

    private GoYaml() {}

    /**
     * The first document of {@code input} as maps, lists and texts; null if it is empty.
     *
     * @throws IOException if the input cannot be read, or is neither UTF-8 nor UTF-16
     * @throws YAMLException if it is malformed
     */
    static @Nullable Object read(InputStream input) throws IOException {
        StringWriter all = new StringWriter();
        new UnicodeReader(input).transferTo(all);
        StringBuilder text = new StringBuilder(all.toString());
        for (int tabs = 0; tabs < TABS_MAX; tabs++) {
            try {
                return first(text.toString());
            } catch (ScannerException stopped) {
                if (!skipTabs(text, stopped)) {
                    throw stopped;
                }
            }
        }
        throw new YAMLException(
                "the file has tabs in more than " + TABS_MAX + " places: replace them with spaces");
    }

    private static @Nullable Object first(String text) {
        LoaderOptions limits = new LoaderOptions();
        limits.setMaxAliasesForCollections(Integer.MAX_VALUE); // YamlDocument limits what they expand to.
        DumperOptions unused = new DumperOptions();
        YamlDocument document = new YamlDocument(limits);
        Iterator<Node> roots = new Yaml(document, new Representer(unused), unused, limits,
                new AsWritten()).composeAll(new StringReader(text)).iterator();
        return roots.hasNext() ? document.build(roots.next()) : null;
    }

    /** The error in {@code malformed}, on one line. */
    static String reason(YAMLException malformed) {
        if (malformed instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem();
        }
        return String.valueOf(malformed.getMessage()).lines().findFirst().orElse("");
    }

    /**
     * Replaces the tabs at which the parser stopped by spaces: unlike Go's, this parser refuses tabs before a token (libyaml:
     * yaml_parser_scan_to_next_token). Returns false if there is no tab, or if it is indentation.
     */
    private static boolean skipTabs(StringBuilder text, ScannerException stopped) {
        int at = text.offsetByCodePoints(0, stopped.getProblemMark().getIndex());
        if (at >= text.length() || text.charAt(at) != '\t' || isIndentation(text, at)) {
            return false;
        }
        for (int i = at; i < text.length() && text.charAt(i) == '\t'; i++) {
            text.setCharAt(i, ' ');
        }
        return true;
    }

    /* Inside brackets, YAML has no indentation. */
    private static boolean isIndentation(StringBuilder text, int at) {
        String line = text.substring(text.lastIndexOf("\n", at - 1) + 1, at);
        return line.chars().allMatch(c -> c == ' ' || c == '-' || c == '?')
                && !isInBrackets(text.substring(0, at));
    }

    private static boolean isInBrackets(String begin) {
        ScannerImpl tokens = new ScannerImpl(new StreamReader(begin), new LoaderOptions());
        int open = 0;
        Token.ID[] end = {Token.ID.StreamEnd}; // SnakeYAML 2.3 has no method for a single one.
        while (!tokens.checkToken(end)) {
            Token.ID id = tokens.getToken().getTokenId();
            if (id == Token.ID.FlowMappingStart || id == Token.ID.FlowSequenceStart) {
                open++;
            } else if (id == Token.ID.FlowMappingEnd || id == Token.ID.FlowSequenceEnd) {
                open--;
            }
        }
        return open > 0;
    }

    /** Resolves only absent values and merge keys; all other scalars stay texts. */
    private static final class AsWritten extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }
}
